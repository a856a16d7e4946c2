#include "tools/check/judge/deliveries.h"

#include <fmt/format.h>

#include "tools/check/judge/headers.h"
#include "tools/check/judge/wrong_values.h"

namespace fencepost::check {

Findings DeliveryJudge::judge(const Output& compared, const Output& topics,
                              bool has_read_aborted) const {
  Findings findings = compare(expected_, compared, has_read_aborted);
  apply_dead_letters(topics, findings);
  // Aborted input and further dead letters change which values are due.
  if (!has_read_aborted && count_dead_letters(topics) <= count_dead_letters(expected_.topics))
    restate_wrong_values(expected_, compared, provenance_, findings);
  if (!findings.empty()) locate_losses(topics, findings);
  name_overwritten(findings);
  if (options_.is_ordered && findings.empty())
    for (const auto& [topic, records] : expected_.output)
      if (allows_repeats(expected_.comparisons.at(topic)))
        check_order(records, compared.at(topic), findings);
  return findings.empty() ? compare_headers(expected_, compared) : findings;
}

bool DeliveryJudge::can_trace(const RecordList& records) const {
  return std::ranges::all_of(records, [this](const TopicRecord& it) {
    return provenance_.source_of(it.payload).record != nullptr;
  });
}

DeliveryJudge::DeadLetters DeliveryJudge::dead_letters_in(const Output& topics) const {
  DeadLetters letters;
  for (const auto& [topic, records] : topics) {
    if (!options_.is_dead_letter(topic)) continue;
    for (const TopicRecord& it : records)
      if (const Provenance::Source source = provenance_.source_of(it.payload); source.is_firm)
        letters.by_source[source.record] = &it;
      else
        letters.untraced.insert(it.payload);
  }
  return letters;
}

std::size_t DeliveryJudge::count_dead_letters(const Output& topics) const {
  const DeadLetters letters = dead_letters_in(topics);
  return letters.by_source.size() + letters.untraced.size();
}

bool DeliveryJudge::remove_uncertain(const Output& topics, Findings& findings) const {
  if (count_dead_letters(topics) <= count_dead_letters(expected_.topics)) return false;
  const DeadLetters letters = dead_letters_in(topics);
  return 0 < std::erase_if(findings, [&](const Finding& it) {
           if (it.harm != Harm::wrong_value) return false;
           const std::vector<const TopicRecord*> later = overwrites_.successors_of(it.record);
           return later.empty() || letters.by_source.contains(later.back()) ||
                  !letters.untraced.empty();
         });
}

std::optional<std::size_t> DeliveryJudge::first_to_hide(std::size_t fed, const Output& compared,
                                                        const Output& topics) const {
  Sources set_aside;
  for (const auto& [source, letter] : dead_letters_in(topics).by_source) set_aside.insert(source);
  return overwrites_.first_to_hide(fed, compared, set_aside);
}

// The cause of a stale value is in the history of the record that should have replaced it.
void DeliveryJudge::name_overwritten(Findings& findings) const {
  for (Finding& it : findings)
    if (it.harm == Harm::wrong_value)
      if (const auto later = overwrites_.successors_of(it.record); !later.empty())
        it.overtaken = later.back()->payload;
}

// Where a loss or a dead letter cannot be traced to its input, only their numbers are compared.
void DeliveryJudge::apply_dead_letters(const Output& topics, Findings& findings) const {
  if (options_.dead_letters.empty()) return;
  const DeadLetters usual = dead_letters_in(expected_.topics);
  const DeadLetters letters = dead_letters_in(topics);
  const std::ptrdiff_t untraced = std::ssize(letters.untraced) - std::ssize(usual.untraced);
  const std::ptrdiff_t added =
      untraced + std::ssize(letters.by_source) - std::ssize(usual.by_source);
  const std::ptrdiff_t inputs = std::ssize(provenance_.input());
  std::map<std::string, std::ptrdiff_t> counted;
  const auto is_set_aside = [&](const TopicRecord* it) { return letters.by_source.contains(it); };
  std::erase_if(findings, [&](const Finding& it) {
    if (it.harm == Harm::wrong_value || it.harm == Harm::unexpected) {
      const std::vector<const TopicRecord*> later = overwrites_.successors_of(it.record);
      return !later.empty() && std::ranges::all_of(later, is_set_aside);
    }
    if (it.harm != Harm::lost) return false;
    const Provenance::Source source = provenance_.source_of(it.record.payload);
    if (source.is_firm && is_set_aside(source.record)) return true;
    const std::string& topic = it.record.partition.topic;
    const std::ptrdiff_t per_input = (std::ssize(expected_.output.at(topic)) + inputs - 1) / inputs;
    return ++counted[topic] <= per_input * (source.is_firm ? untraced : added);
  });
  for (const auto& [source, letter] : usual.by_source)
    if (!letters.by_source.contains(source))
      findings.push_back({Harm::lost, {letter->partition, letter->payload}});
}

// A topic that has the record without faults too, such as an audit log, is not where it went.
void DeliveryJudge::locate_losses(const Output& topics, Findings& findings) const {
  for (const auto& [topic, records] : topics) {
    if (options_.is_input(topic)) continue;
    std::map<const TopicRecord*, const TopicRecord*> strays;
    for (const TopicRecord& it : records) strays[provenance_.source_of(it.payload).record] = &it;
    strays.erase(nullptr);
    if (expected_.topics.contains(topic))
      for (const TopicRecord& it : expected_.topics.at(topic))
        strays.erase(provenance_.source_of(it.payload).record);
    for (Finding& it : findings) {
      if (it.harm != Harm::lost || it.record.partition.topic == topic) continue;
      const auto found = strays.find(provenance_.source_of(it.record.payload).record);
      if (found == strays.end()) continue;
      it.detail += (it.detail.empty() ? "but is at " : " and ") + place_text(*found->second);
      it.found_in.insert(topic);
    }
  }
}

// The order is that of the input, or that of a fault-free run for records that cannot be traced.
// Kafka keeps no order between partitions.
void DeliveryJudge::check_order(const RecordList& expected, RecordList actual,
                                Findings& findings) const {
  const bool is_traced = can_trace(expected);
  std::map<Payload, const TopicRecord*> models;  // their addresses give the order
  for (const TopicRecord& it : expected)
    models.emplace(it.payload, is_traced ? provenance_.source_of(it.payload).record : &it);
  std::ranges::stable_sort(actual, {}, &TopicRecord::offset);
  std::set<const TopicRecord*> delivered;
  std::map<std::string, const TopicRecord*> furthest;  // by lane; null once it is reported
  for (const TopicRecord& it : actual) {
    const TopicRecord* model = models[it.payload];
    if (model == nullptr || !model->payload.key || !delivered.insert(model).second) continue;
    const std::string lane = fmt::format("{} {} {}", to_string(model->partition),
                                         it.partition.partition, model->payload.key.value_or(""));
    const TopicRecord*& ahead = furthest.emplace(lane, &it).first->second;
    if (ahead == nullptr) continue;
    const bool is_late = model < models[ahead->payload];
    if (is_late)
      findings.push_back({Harm::reordered, *ahead, "ahead of " + record_text(it), it.payload});
    ahead = is_late ? nullptr : &it;
  }
}

}  // namespace fencepost::check

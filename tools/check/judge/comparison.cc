#include "tools/check/judge/comparison.h"

#include <fmt/format.h>

#include "protocol/base/terminal_text.h"
#include "protocol/base/utf8.h"
#include "tools/check/judge/fields.h"

namespace fencepost::check {

namespace {

constexpr std::size_t shown_row_bytes = 200;

// Tabs and line breaks do not make a value binary. They are escaped like other control characters.
bool is_plain_text(std::string text) {
  std::erase_if(text, [](char it) { return it == '\t' || it == '\n' || it == '\r'; });
  return escape_controls(text) == text;
}

Finding loss_of(TopicRecord record) {
  record.offset = -1;
  return {Harm::lost, std::move(record)};
}

Findings compare_counts(const RecordList& expected, const RecordList& actual) {
  struct Tally {
    int missing = 0;
    const TopicRecord* first = nullptr;
  };
  std::map<Payload, Tally> tallies;
  for (const TopicRecord& record : expected) ++tallies[record.payload].missing;
  Findings findings;
  for (const TopicRecord& record : actual) {
    const auto found = tallies.find(record.payload);
    if (found == tallies.end()) {
      findings.push_back({Harm::unexpected, record});
      continue;
    }
    Tally& tally = found->second;
    if (tally.first == nullptr) tally.first = &record;
    if (--tally.missing < 0)
      findings.push_back({Harm::duplicated, record, "first at " + place_text(*tally.first)});
  }
  for (const TopicRecord& record : expected)
    if (tallies[record.payload].missing-- > 0) findings.push_back(loss_of(record));
  return findings;
}

// What may identify a row, the likeliest first: its leading words, or one word in its place.
std::vector<std::string> identities_of(const TopicRecord& row) {
  constexpr std::size_t words_max = 16;
  std::vector<std::string_view> words = words_in(*row.payload.value);
  words.resize(std::min(words.size(), words_max));
  std::vector<std::string> identities{""};
  for (const std::string_view word : words)
    identities.push_back(fmt::format("{}{} ", identities.back(), word));
  for (std::size_t index = 0; index < words.size(); ++index)
    identities.push_back(fmt::format("{}={}", index, words[index]));
  return identities;
}

// A missing and an unexpected row are one changed row if no other row shares their identity.
void pair_changed_rows(const RecordList& expected, const RecordList& actual, Findings& findings) {
  struct Holders {
    Finding* missing = nullptr;
    int expected = 0;
    int actual = 0;
  };
  if (std::ranges::count(findings, Harm::unexpected, &Finding::harm) == 0) return;
  std::map<std::string, Holders> holders;
  for (Finding& it : findings)
    if (it.harm == Harm::lost && concerns_row(it))
      for (const std::string& identity : identities_of(it.record)) holders[identity].missing = &it;
  if (holders.empty()) return;
  for (const RecordList* rows : {&expected, &actual})
    for (const TopicRecord& row : *rows)
      for (const std::string& identity : identities_of(row))
        if (const auto found = holders.find(identity); found != holders.end())
          ++(rows == &expected ? found->second.expected : found->second.actual);
  for (Finding& it : findings) {
    if (it.harm != Harm::unexpected) continue;
    for (const std::string& identity : identities_of(it.record)) {
      const Holders& seen = holders[identity];
      if (seen.expected != 1 || seen.actual != 1 || !seen.missing->record.payload.value) continue;
      it.harm = Harm::wrong_value;
      it.detail = "expected " + record_text(seen.missing->record);
      it.overtaken = std::exchange(seen.missing->record.payload, {});
      break;
    }
  }
  std::erase_if(findings, [](const Finding& it) { return !it.record.payload.value; });
}

// Both lists have the same records. Kafka keeps no order for a key in several partitions.
Findings compare_order(const RecordList& expected, const RecordList& actual) {
  const auto is_spread = [](const auto& it) {
    return it.front()->partition != it.back()->partition;
  };
  const RecordsByKey expected_groups = group_by_key(expected);
  Findings findings;
  for (const auto& [key, records] : group_by_key(actual)) {
    const auto& wanted = expected_groups.at(key);
    if (!key || is_spread(records) || is_spread(wanted)) continue;
    const auto [got, due] =
        std::ranges::mismatch(records, wanted, {}, &TopicRecord::payload, &TopicRecord::payload);
    if (got != records.end())
      findings.push_back(
          {Harm::reordered, **got, "ahead of " + payload_text((*due)->payload), (*due)->payload});
  }
  return findings;
}

// A key that ends in a tombstone equals a key that was never written.
Findings compare_last_values(const RecordList& expected, const RecordList& actual) {
  RecordsByKey unseen = group_by_key(expected);
  Findings findings;
  for (const auto& [key, records] : group_by_key(actual)) {
    const auto wanted = unseen.extract(key);
    const Nullable value = wanted ? wanted.mapped().back()->payload.value : std::nullopt;
    if (records.back()->payload.value != value)
      findings.push_back({Harm::wrong_value, *records.back(),
                          "expected " + shortened(value) + " as the last value"});
  }
  for (const auto& [key, records] : unseen)
    if (records.back()->payload.value) findings.push_back(loss_of(*records.back()));
  return findings;
}

}  // namespace

std::string shortened(const Nullable& bytes, std::size_t shown_bytes) {
  std::string text = !bytes ? "null" : is_plain_text(*bytes) ? *bytes : readable(as_bytes(*bytes));
  if (text.size() > shown_bytes)
    text = text.substr(0, utf8_size(text.substr(0, shown_bytes))) + "...";
  return escape_controls(text);
}

RecordsByKey group_by_key(const RecordList& records) {
  RecordsByKey groups;
  for (const TopicRecord& record : records) groups[record.payload.key].push_back(&record);
  return groups;
}

bool is_marker_copy(const TopicRecord& record) {
  const std::string key = record.payload.key.value_or("");
  const std::string value = record.payload.value.value_or("");
  // The value is a version and the coordinator's epoch. An integer key of 0 or 1 looks the same.
  return key.size() == 4 && key.starts_with(std::string(3, '\0')) &&
         static_cast<unsigned char>(key.back()) <= 1 && value.size() == 6 &&
         value.starts_with(std::string(4, '\0'));
}

bool is_irreparable(const Finding& finding) {
  // Unlike a record, a row can still be updated or deleted.
  if (concerns_row(finding)) return finding.harm == Harm::duplicated;
  if (finding.harm == Harm::wrong_value || finding.harm == Harm::wrong_header)
    return finding.is_final;
  return finding.harm != Harm::lost && finding.harm != Harm::rejected;
}

Findings compare_topic(const RecordList& expected, const RecordList& actual, Comparison comparison,
                       bool has_read_aborted) {
  if (comparison == Comparison::last_value) return compare_last_values(expected, actual);
  Findings findings = compare_counts(expected, actual);
  pair_changed_rows(expected, actual, findings);
  if (has_read_aborted) {
    for (Finding& it : findings)
      if (it.harm != Harm::lost) it.harm = Harm::aborted;
  } else if (allows_repeats(comparison)) {
    std::erase_if(findings, [comparison](const Finding& it) {
      return it.harm == Harm::duplicated ||
             (it.harm == Harm::unexpected && comparison == Comparison::no_loss);
    });
  }
  const bool needs_order = comparison == Comparison::exact || comparison == Comparison::copy;
  return findings.empty() && needs_order ? compare_order(expected, actual) : findings;
}

Findings compare(const Expectation& expected, const Output& actual, bool has_read_aborted) {
  Findings findings;
  for (const auto& [topic, comparison] : expected.comparisons)
    for (Finding& it :
         compare_topic(expected.output.at(topic), actual.at(topic), comparison, has_read_aborted))
      findings.push_back(std::move(it));
  std::ranges::stable_sort(findings, {}, &Finding::harm);
  return findings;
}

Surpluses accepted_surplus(const Expectation& expected, const Output& actual) {
  Surpluses surpluses;
  for (const auto& [topic, comparison] : expected.comparisons)
    if (allows_repeats(comparison) && actual.contains(topic))
      for (const Finding& it : compare_counts(expected.output.at(topic), actual.at(topic))) {
        if (it.harm == Harm::duplicated) ++surpluses[topic].repeats;
        if (it.harm == Harm::unexpected && comparison == Comparison::no_loss)
          ++surpluses[topic].new_values;
      }
  return surpluses;
}

std::string payload_text(const Payload& payload) {
  return shortened(payload.key) + "=" + shortened(payload.value);
}

std::string record_text(const TopicRecord& record) {
  return record.partition.topic == observed_topic ? shortened(record.payload.value, shown_row_bytes)
                                                  : payload_text(record.payload);
}

std::string place_text(const TopicRecord& record) {
  if (record.partition.topic == observed_topic)
    return record.offset < 0 ? "the observed state"
                             : fmt::format("line {} of the observed state", record.offset);
  if (record.offset < 0) return record.partition.topic;
  return fmt::format("{}@{}", to_string(record.partition), record.offset);
}

}  // namespace fencepost::check

#include "tools/check/judge/overwrites.h"

namespace fencepost::check {

// An aggregate can resemble the last record of a key by chance, but not that of one key in four.
Overwrites::Overwrites(const Provenance& provenance, const Expectation& expected)
    : provenance_(provenance) {
  Versions recurring;
  for (const TopicRecord& it : provenance.input())
    if (it.payload.key) recurring[{it.partition, it.payload.key}].push_back(&it);
  std::erase_if(recurring, [](const auto& it) { return it.second.size() < 2; });
  for (const auto& [topic, comparison] : expected.comparisons) {
    if (topic != observed_topic && comparison != Comparison::last_value) continue;
    const Sources shown = shown_in(topic, expected.output.at(topic));
    const auto is_shown = [&](const TopicRecord* it) { return shown.contains(it); };
    Versions table;
    for (const auto& [key, records] : recurring)
      if (std::ranges::find_if(records, is_shown) == records.end() - 1) table[key] = records;
    std::size_t explained = shown.size() - shown.count(nullptr);
    if (!table.empty() && 4 * table.size() >= recurring.size()) {
      for (const auto& [key, records] : table) explained += records.size() - 1;
      tables_[topic] = std::move(table);
    }
    const std::size_t rows = topic == observed_topic ? expected.output.at(topic).size() : 0;
    has_untraced_ |= std::max(explained, rows) < provenance.input().size();
  }
}

Sources Overwrites::shown_in(const std::string& topic, const RecordList& records) const {
  Sources shown;
  for (const auto& [key, values] : group_by_key(records))
    for (const TopicRecord* it : values)
      if (it->payload.value && (topic == observed_topic || it == values.back()))
        shown.insert(provenance_.source_of(it->payload).record);
  return shown;
}

std::optional<std::size_t> Overwrites::first_to_hide(std::size_t fed, const Output& output,
                                                     const Sources& set_aside) const {
  const auto index_of = [this](const TopicRecord* it) {
    return static_cast<std::size_t>(it - provenance_.input().data());
  };
  std::optional<std::size_t> first;
  for (const auto& [topic, table] : tables_) {
    const Sources shown = shown_in(topic, output.at(topic));
    const auto is_shown = [&](const TopicRecord* it) { return shown.contains(it); };
    for (const auto& [key, records] : table) {
      const auto unfed = std::ranges::lower_bound(records, fed, {}, index_of);
      auto due = unfed;  // the record before it must be the key's row
      while (due != records.begin() && set_aside.contains(due[-1]) && !is_shown(due[-1])) --due;
      if (unfed == records.end() || due == records.begin()) continue;
      const bool is_stored =
          due[-1]->payload.value ? is_shown(due[-1]) : std::none_of(records.begin(), due, is_shown);
      if (!is_stored) first = std::min(first.value_or(index_of(*unfed)), index_of(*unfed));
    }
  }
  return first;
}

std::vector<const TopicRecord*> Overwrites::successors_of(const TopicRecord& stale) const {
  const auto table = tables_.find(stale.partition.topic);
  const TopicRecord* source = provenance_.source_of(stale.payload).record;
  if (table == tables_.end() || source == nullptr) return {};
  const auto found = table->second.find({source->partition, source->payload.key});
  if (found == table->second.end()) return {};
  return {std::ranges::find(found->second, source) + 1, found->second.end()};
}

}  // namespace fencepost::check

#include "tools/check/judge/wrong_values.h"

namespace fencepost::check {

namespace {

using KeyRecords = std::vector<const TopicRecord*>;

Finding wrong_value_of(const TopicRecord& got, const TopicRecord& due) {
  return {Harm::wrong_value, got, "expected " + record_text(due), due.payload};
}

// For values such as running totals, which only their position identifies. Counters repeat their
// values, so a known value is taken for a duplicate unless the number of records is right.
bool is_series(const KeyRecords& expected, const KeyRecords& actual, const Provenance& provenance,
               const Findings& findings) {
  const auto is_untraced = [&](const Finding& it) {
    return !provenance.source_of(it.record.payload).is_firm;
  };
  return std::ranges::count(findings, Harm::lost, &Finding::harm) > 0 &&
         std::ranges::any_of(findings, is_untraced) &&
         expected.front()->partition == expected.back()->partition &&
         actual.front()->partition == actual.back()->partition &&
         (expected.size() == actual.size() ||
          std::ranges::count(findings, Harm::unexpected, &Finding::harm) > 0);
}

Findings compare_by_position(const KeyRecords& expected, const KeyRecords& actual) {
  Findings findings;
  for (std::size_t at = 0; at < std::max(expected.size(), actual.size()); ++at)
    if (at >= actual.size())
      findings.push_back({Harm::lost, {expected[at]->partition, expected[at]->payload}});
    else if (at >= expected.size())
      findings.push_back({Harm::unexpected, *actual[at]});
    else if (actual[at]->payload != expected[at]->payload)
      findings.push_back(wrong_value_of(*actual[at], *expected[at]));
  return findings;
}

// A missing record and an unknown one are the same if they come from the same input record.
void pair_by_source(const KeyRecords& expected, const KeyRecords& actual,
                    const Provenance& provenance, Findings& findings) {
  std::set<Payload> known;
  for (const TopicRecord* it : expected) known.insert(it->payload);
  std::map<const TopicRecord*, const TopicRecord*> unknown;  // by source
  for (const TopicRecord* it : actual)
    if (!known.contains(it->payload))
      if (const Provenance::Source source = provenance.source_of(it->payload); source.is_firm)
        unknown.emplace(source.record, it);
  std::set<std::string> places;
  for (Finding& it : findings) {
    if (it.harm != Harm::lost || unknown.empty()) continue;
    const Provenance::Source source = provenance.source_of(it.record.payload);
    if (!source.is_firm || !unknown.contains(source.record)) continue;
    it = wrong_value_of(*unknown.extract(source.record).mapped(), it.record);
    places.insert(place_text(it.record));
  }
  std::erase_if(findings, [&](const Finding& it) {
    return it.harm == Harm::unexpected && places.contains(place_text(it.record));
  });
}

void restate_topic(const std::string& topic, const Expectation& expected, const Output& actual,
                   const Provenance& provenance, Findings& findings) {
  const Comparison comparison = expected.comparisons.at(topic);
  const RecordsByKey due = group_by_key(expected.output.at(topic));
  const RecordsByKey got = group_by_key(actual.at(topic));
  std::map<Nullable, Findings> by_key;
  for (const Finding& it : findings)
    if (it.record.partition.topic == topic) by_key[it.record.payload.key].push_back(it);
  std::set<Nullable> restated;
  Findings added;
  for (auto& [key, own] : by_key) {
    if (!due.contains(key) || !got.contains(key)) continue;
    if (key && comparison == Comparison::exact &&
        is_series(due.at(key), got.at(key), provenance, own))
      own = compare_by_position(due.at(key), got.at(key));
    else
      pair_by_source(due.at(key), got.at(key), provenance, own);
    if (std::ranges::count(own, Harm::wrong_value, &Finding::harm) == 0) continue;
    restated.insert(key);
    for (Finding& it : own) {
      it.is_final = it.harm == Harm::wrong_value && comparison != Comparison::no_loss;
      added.push_back(std::move(it));
    }
  }
  std::erase_if(findings, [&](const Finding& it) {
    return it.record.partition.topic == topic && restated.contains(it.record.payload.key);
  });
  findings.insert(findings.end(), added.begin(), added.end());
}

}  // namespace

void restate_wrong_values(const Expectation& expected, const Output& actual,
                          const Provenance& provenance, Findings& findings) {
  if (findings.empty()) return;
  for (const auto& [topic, comparison] : expected.comparisons)
    if (comparison != Comparison::last_value)
      restate_topic(topic, expected, actual, provenance, findings);
  std::ranges::stable_sort(findings, {}, &Finding::harm);
}

}  // namespace fencepost::check

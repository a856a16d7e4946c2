// Output that keeps only the newest record of each key, as a table with upserts does. A later
// record overwrites the damage to an earlier one there, so the final state alone proves little.
#pragma once

#include "tools/check/judge/comparison.h"
#include "tools/check/judge/provenance.h"

namespace fencepost::check {

using Sources = std::set<const TopicRecord*>;

class Overwrites {
 public:
  // Finds those keys in the expected output. `provenance` must outlive it.
  Overwrites(const Provenance& provenance, const Expectation& expected);

  [[nodiscard]] bool is_empty() const { return tables_.empty(); }
  // Whether a table also lacks input records whose successors are unknown: they have no key, or its
  // rows do not resemble them. An aggregate and a filter look the same.
  [[nodiscard]] bool has_untraced() const { return has_untraced_; }
  // After the first `fed` input records: the index of the first further one that would overwrite a
  // key whose newest record is neither in the output nor set aside.
  [[nodiscard]] std::optional<std::size_t> first_to_hide(std::size_t fed, const Output& output,
                                                         const Sources& set_aside) const;
  // The input records that should have overwritten this row or record, in their order. Empty if
  // there are none, or if it is not known to stand for an input record.
  [[nodiscard]] std::vector<const TopicRecord*> successors_of(const TopicRecord& stale) const;

 private:
  using Key = std::pair<TopicPartition, Nullable>;
  using Versions = std::map<Key, std::vector<const TopicRecord*>>;

  [[nodiscard]] Sources shown_in(const std::string& topic, const RecordList& records) const;

  const Provenance& provenance_;
  std::map<std::string, Versions> tables_;  // by output topic: the input of its overwritten keys
  bool has_untraced_ = false;
};

}  // namespace fencepost::check

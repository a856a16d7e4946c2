// The partitioners that cannot have placed the input, because they put one of its keys elsewhere.
// The partitions of an instance share this object, and instances meet in the group's offsets.
#pragma once

#include <atomic>
#include <map>
#include <mutex>
#include <optional>
#include <string>

#include "fencing/task_options.h"

namespace fencepost::fencing {

inline constexpr const char* placement_advice =
    ". A key with records in two partitions would get a partial result in each. "
    "Either the topic has got more partitions, or its producers use "
    "different partitioners. For exact results, give all producers one partitioner, copy the input "
    "to a new topic with it, and fold that with a new group.id and snapshot topic, or under a new "
    "name of the topology. If your producers place keys in their own way, or you accept partial "
    "results, set input.partitioner=any";

// It has one bit for each of options.input_partitioners.
class RuledOutPartitioners {
 public:
  explicit RuledOutPartitioners(const PartitionTaskOptions& options);

  [[nodiscard]] unsigned bits() const { return bits_; }
  // `witness` is "key 'a' in partition 2". If no partitioner would be left, it changes nothing and
  // returns false.
  bool add(unsigned bits, const std::string& witness);
  [[nodiscard]] std::string witness_of(unsigned bit) const;

  // For CommittedState. Instances that are told their partitioner have nothing to agree on.
  [[nodiscard]] unsigned to_commit() const { return is_shared_ ? bits() : 0; }
  // Whether the offsets have to be read again. Of two instances that disagree, the later one to
  // find its own bits there finds the other's too.
  [[nodiscard]] bool has_unseen() const { return (to_commit() & ~seen_) != 0; }
  // Call it with all that one OffsetFetch has shown.
  void note_seen(unsigned committed) { seen_ |= committed; }
  // Adds what is committed with a partition's offset. Returns why the Processor must stop, if so.
  std::optional<ProcessorEvent> adopt(std::int32_t partition, unsigned committed);

 private:
  unsigned all_;
  bool is_shared_;
  unsigned seen_ = 0;
  std::atomic<unsigned> bits_ = 0;
  mutable std::mutex mutex_;
  std::map<unsigned, std::string> witnesses_;  // by bit
};

}  // namespace fencepost::fencing

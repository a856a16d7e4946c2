// A key with records in two input partitions gets two partial states. No partition sees the others,
// so each checks that a key without state is where the input's partitioner puts it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "fencing/state/partition_state.h"
#include "fencing/task_options.h"

namespace fencepost::fencing {

struct MisplacedKey {
  ProcessorEvent event;
  std::int32_t partitions = 0;  // the input's count that it was checked for
};

// All keys must fit the same one of options.input_partitioners. The options and the state must
// outlive it.
class KeyPlacement {
 public:
  KeyPlacement(const PartitionTaskOptions& options, const PartitionState& state)
      : options_(options), state_(state) {}

  // After a takeover.
  void begin();
  // Nothing is checked before the partition has state.
  void note_state() { has_state_ = true; }
  // For a record whose key had no state, and an input with that many partitions.
  std::optional<MisplacedKey> check(const InputRecord& record, std::int32_t partitions) {
    // librdkafka treats an empty key as none, and sends it anywhere.
    if (!has_state_ || partitions < 2 || record.key.empty() || !is_on_) return std::nullopt;
    return narrow(record, partitions);
  }

 private:
  std::optional<MisplacedKey> narrow(const InputRecord& record, std::int32_t partitions);
  void start_from_stored_keys(std::string_view new_key);
  // Returns false, and removes none, if none of the partitioners puts the key here.
  bool keep_fitting(std::string_view key);
  [[nodiscard]] std::string describe(const InputRecord& record) const;

  const PartitionTaskOptions& options_;
  const PartitionState& state_;
  bool is_on_ = false;
  bool has_state_ = false;
  std::int32_t partitions_ = 0;  // that `fitting_` is for
  std::vector<InputPartitioner> fitting_;
};

}  // namespace fencepost::fencing

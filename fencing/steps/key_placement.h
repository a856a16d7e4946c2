// A key with records in two input partitions gets two partial states. It cannot have them if one
// partitioner has placed all keys, so each key without state is checked for that.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "fencing/state/partition_state.h"
#include "fencing/steps/ruled_out_partitioners.h"

namespace fencepost::fencing {

struct MisplacedKey {
  ProcessorEvent event;
  std::int32_t partitions = 0;  // the input's count that it was checked for
};

// The arguments must outlive it.
class KeyPlacement {
 public:
  KeyPlacement(const PartitionTaskOptions& options, const PartitionState& state,
               RuledOutPartitioners& ruled_out)
      : options_(options), state_(state), ruled_out_(ruled_out) {}

  // After a takeover.
  void begin();
  // Nothing is checked before the input's count is known, and the partition has state.
  void note_partitions(std::int32_t count);
  void note_state() { has_state_ = true; }
  // For a record whose key had no state.
  std::optional<MisplacedKey> check(std::string_view key, std::int64_t offset) {
    if (!has_state_ || partitions_ < 2) return std::nullopt;
    return narrow(key, offset);
  }

 private:
  std::optional<MisplacedKey> narrow(std::string_view key, std::int64_t offset);
  // The partitioners that put the key elsewhere, without trying the `known` ones.
  [[nodiscard]] unsigned rule_out(unsigned known, std::string_view key) const;
  // Shares what the key rules out. False if that is every partitioner that was left.
  bool admit(std::string_view key);
  [[nodiscard]] unsigned all() const { return (1U << options_.input_partitioners.size()) - 1; }
  [[nodiscard]] std::string describe(std::string_view key) const;

  const PartitionTaskOptions& options_;
  const PartitionState& state_;
  RuledOutPartitioners& ruled_out_;
  bool has_state_ = false;
  std::int32_t partitions_ = 0;  // stays 0 if the check is off
};

}  // namespace fencepost::fencing

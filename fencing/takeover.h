// The reading half of a takeover: the group's offset, the snapshot topic's configuration, the
// snapshots, and from these the position at which the input resumes. Fencing comes before it.
#pragma once

#include <optional>
#include <string>

#include "fencing/partition_owner.h"

namespace fencepost::fencing {

// Errors: refused by the safety policy; those of recover_snapshots() and of a call.
client::Task<TakenOver> read_partition_state(client::ClusterClient& cluster,
                                             const PartitionOwnerOptions& options);

// The position behind the newest record that the snapshots' headers name; 0 without one.
InputPosition folded_position(const TakenOver& taken);

// A condition under which the state may be inexact.
struct UnsafeCondition {
  struct Refusal {
    InputPosition position = 0;
    std::int32_t leader_epoch = -1;  // of the broker that has found the position out of range
  };

  [[no_unique_address]] std::string text;  // what was found
  EventCause cause = EventCause::none;     // any but missing_offset is a loss of data
  InputPosition folded = 0;                // input below it is known to be in the snapshots
  bool may_be_beyond_end = false;          // `folded` may; the input then resumes at its end
  std::optional<Refusal> refusal = std::nullopt;
  std::optional<InputPosition> end = std::nullopt;  // for `latest`, if it was looked up earlier
};

// The condition of a verdict that starts by the policy.
UnsafeCondition condition_of(const TakeoverVerdict& verdict);

// Applies the safety policy: warns and returns where the input resumes. If only an earlier leader
// has refused a position, it returns that position instead. Errors: refused by the policy; those of
// a call.
client::Task<InputPosition> reset_position(client::ClusterClient& cluster,
                                           const PartitionOwnerOptions& options,
                                           UnsafeCondition condition);

}  // namespace fencepost::fencing

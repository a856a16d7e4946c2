// Decides whether a recovered state can be trusted, and where its input resumes. Operators reset,
// delete and rename groups, so the group's offset is only a request, and the snapshots are the
// witness. There is no I/O here; REFERENCE.md has the rule as a table.
#pragma once

#include <optional>
#include <string>

#include "fencing/events.h"
#include "fencing/offset_ledger.h"
#include "fencing/safety_policy.h"
#include "fencing/stored_positions.h"
#include "protocol/topic_partition.h"

namespace fencepost::fencing {

// The state that a Processor has built from the snapshots.
struct RestoredState {
  StateDigest digest = {};
  std::int64_t flush_number = 0;     // the highest in the snapshots
  std::int64_t reserved_keys = 0;    // how many keys of a digest may be the Processor's own
  bool has_headerless = false;       // a value lacks the source header
  bool ends_in_format_1 = false;     // the newest values name their source only inside
  bool is_kept = false;              // only the snapshots since an earlier takeover were read
  bool has_stray_tombstone = false;  // one without the source header follows the newest copy
};

struct TakeoverFacts {
  // As in PartitionOwnerOptions.
  std::string group_id = {};
  TopicPartition input = {};
  TopicPartition snapshots = {};
  OffsetReset on_missing_offset = OffsetReset::refuse;
  bool starts_at_end = false;
  bool verifies_state = false;
  std::uint32_t adoption = 0;
  Uuid last_input_id = {};
  // From the brokers.
  TopicIds topic_ids = {};
  InputPosition offset = -1;  // of the group
  std::string metadata = {};
  // From the snapshots.
  bool had_owner = false;  // the log has something before this takeover, if only aborted records
  bool has_snapshots = false;  // a flush has written state or output
  std::optional<SnapshotSource> newest_source = {};
  std::optional<PositionCopy> copy = {};
  std::optional<RestoredState> state = {};
};

struct TakeoverVerdict {
  enum class Check { fresh, verified, unverified, mismatch, adopted };
  enum class Start {
    at_position,  // even below the start of the log, so that the first Fetch reports the loss
    as_new,       // by auto.offset.reset
    again,        // at the start of the log, unless that is above `position`
    by_policy,    // the safety policy for `cause` decides; `earliest` means `position`
    never,
  };

  Check check = Check::fresh;
  Start start = Start::at_position;
  InputPosition position = 0;
  // Why the state is neither fresh nor verified, or why it needs a policy.
  EventCause cause = EventCause::none;
  std::string reason = {};
  std::optional<ProcessorEvent> warning = {};  // the group and the snapshots name other offsets
  std::optional<CommittedState> witness = {};  // what the state was compared with
  bool uses_copy = false;                      // the witness is the copy, and is for this input
  bool is_rewound = false;                     // the witness's time includes input that comes again
  bool moves_source = false;  // the state includes all input below `position`, and does not say so
  // As in TakenOver.
  bool is_input_recreated = false;
  bool is_offset_behind = false;
  bool may_adopt = false;
  bool starts_over = false;
};

TakeoverVerdict judge_takeover(const TakeoverFacts& facts);

// The position after that record; 0 without one, or if it belongs to another input.
InputPosition folded_position(const std::optional<SnapshotSource>& source, const Uuid& input_id);

}  // namespace fencepost::fencing

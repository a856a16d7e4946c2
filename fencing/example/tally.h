// The state that the example folds: how many events a key has had, their sum, and which was the
// last one. Pure: no I/O, no time.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "fencing/context.h"
#include "fencing/stored_positions.h"

namespace fencepost::fencing::example {

struct InputEvent {
  std::int64_t offset = 0;
  std::string_view value;          // a number in text; what is none counts as 0
  std::int32_t leader_epoch = -1;  // of the leader that appended it
};

struct Tally {
  std::int64_t count = 0;
  std::int64_t sum = 0;
  // Of the last event that is in it.
  std::int64_t last_offset = -1;
  std::int32_t leader_epoch = -1;
  bool operator==(const Tally&) const = default;
};

// An event that is in the tally already changes nothing. One that a later leader has appended is
// not, whatever its offset: it came in the place of a lost one, which stays in the tally.
Tally fold(Tally tally, const InputEvent& event);

// "count=3 sum=12 last_offset=17 leader_epoch=0"
std::string to_string(const Tally& tally);
std::optional<Tally> parse_tally(std::string_view text);

// The fold of `fencepost worker`. Throws std::invalid_argument for a state that is no tally.
NewState fold_tally(KeyState state, const InputRecord& record);
// The same, and it emits "count=3 sum=12" with the record's key for every record.
ContextFold fold_tally_with_output(std::string topic);
// For ProcessorOptions::source_in_value: tallies of format 1 have no header.
std::optional<SnapshotSource> source_in_tally(std::string_view value);

}  // namespace fencepost::fencing::example

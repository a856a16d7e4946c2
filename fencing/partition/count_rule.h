// Decides whether the keys in the snapshot topic were committed for the input's partition count. A
// partition without keys cannot tell by itself, and would fold moved keys from an empty state.
// There is no I/O here; REFERENCE.md has the rule as a table.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "fencing/stored_positions.h"

namespace fencepost::fencing {

struct CountFacts {
  std::string input = {};
  Uuid input_id = {};
  std::int32_t partitions = 0;               // of the input
  std::vector<CommittedState> offsets = {};  // the group's, on this input
  // By snapshot partition, the metadata in its last copy of the offset; empty without one.
  std::map<std::int32_t, std::string> copies = {};
  bool is_used = false;     // one of these partitions has been written to, if only by a takeover
  std::string unread = {};  // why another partition could not be read; empty if all were
  std::vector<std::string> all_offsets = {};  // their metadata, on any topic; only with `unread`
};

enum class CountCheck {
  fits,
  accepted,    // on_added_partitions=warn has overruled `moves_keys` for this input
  assumed,     // a partition is unread, and the group's offsets do not show the count yet
  moves_keys,  // with a reason
  unknown,     // likewise
};

struct CountVerdict {
  CountCheck check = CountCheck::unknown;
  std::string reason = {};
};

// Without any copies, only the offsets can give another verdict than `unknown`.
CountVerdict judge_count(const CountFacts& facts);

std::string describe_moved_keys(const std::string& input, std::int32_t partitions,
                                std::int32_t earlier);

}  // namespace fencepost::fencing

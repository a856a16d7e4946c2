// What must be true of the output topic after a torture: each result appears exactly once, in the
// order of its key's events, and in its key's partition. Pure, like claims.h.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "tools/torture/claims.h"

namespace fencepost::tools {

// As in fencing/example/sessions.cc.
inline constexpr std::chrono::milliseconds session_gap(10'000);

struct SeenOutput {
  int partition = 0;
  std::int64_t offset = 0;
  std::string key;
  std::string value;
  std::int64_t timestamp = 0;
};

// Both return one sentence for each of the first few keys with wrong output. All events of a key
// must be in one partition, and the output topic has as many partitions as the input.

// `fencepost worker --output` writes the key's count and sum for every committed event.
std::vector<std::string> broken_tally_output(const std::vector<SeenPartition>& partitions,
                                             const std::vector<SeenOutput>& output);
// The sessions example writes one summary for each run of a key's events. No run spans a gap, and
// none is closed before its timer is due. When settled, every event is in a summary.
std::vector<std::string> broken_session_output(const std::vector<SeenPartition>& partitions,
                                               const std::vector<SeenOutput>& output);

}  // namespace fencepost::tools

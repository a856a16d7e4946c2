// What must be true of the input topic after a torture. The other claims take that topic as the
// truth, so only these notice a broker that loses what it has acknowledged. Pure, like claims.h.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "protocol/base/time.h"
#include "tools/torture/claims.h"

namespace fencepost::tools {

struct SentEvent {
  std::uint64_t digest = 0;
  bool is_acknowledged = false;  // if not, it may be in the log or not
  std::int64_t offset = -1;      // -1 also if a broker acknowledged a retry without its offset
  Instant sent_at{};
};

// `sent` has the partition's events by their number. Returns one sentence, with a count and the
// first example, for each claim that does not hold:
//   every acknowledged event is in the log, at the offset of its acknowledgement
//   acknowledged events are in the order in which they were sent
//   no event is in the log twice
//   every record is an event as it was sent
std::vector<std::string> broken_input(const SeenPartition& partition,
                                      std::span<const SentEvent> sent);

}  // namespace fencepost::tools

// Describes a change of one replica: its positions, its new batches and a sentence about them.
#pragma once

#include "tools/scenario/report/timeline/event.h"
#include "tools/scenario/report/timeline/log_scanner.h"

namespace fencepost::scenario {

// The event has a bounded size: it holds the newest batches, and the first records of each.
// `is_leader` is false for a follower, whose appends get no label.
TimelineEvent log_change(const ChangedReplica& changed, bool is_leader);

}  // namespace fencepost::scenario

// Judges the producer behind a run of aborts. A healthy one can roll back on a quiet partition
// again and again, while its commits go elsewhere.
#pragma once

#include "tools/probe/group_check.h"

namespace fencepost::tools::txn {

// Names the producer of each suspect tail, and lets the tail start after that producer's last
// commit. The evidence is the coordinator's state, or a marker on any partition that the user may
// read. A request that fails proves nothing, and leaves the tail as it is. Without a recent suspect
// tail, it sends no request.
asio::awaitable<void> judge_aborting_producers(client::ClusterClient& cluster,
                                               const GroupChecks* checks, AbortedTails* tails,
                                               client::ReadBudget* budget);

}  // namespace fencepost::tools::txn

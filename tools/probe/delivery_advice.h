// Advice for the states in which a group's offsets say little about what its consumer receives.
#pragma once

#include "tools/cli/cluster_command.h"
#include "tools/probe/group_check.h"

namespace fencepost::tools::txn {

// Adds rows to `check.advice` for a producer that only aborts, and for a stuck consumer. It does no
// I/O.
void add_delivery_advice(const ClusterOptions& connection, GroupCheck& check);

}  // namespace fencepost::tools::txn

// The part of `fencepost probe --group` that names the transactions which block the group, and says
// what to do about each.
#pragma once

#include "client/admin/group_lag.h"
#include "tools/cli/cluster_command.h"
#include "tools/cli/table.h"

namespace fencepost::tools::txn {

// Adds rows of subject, fact and value to `table`. It reads the logs for the decisions of hanging
// transactions.
client::Task<void> report_blockers(client::ClusterClient& cluster, const ClusterOptions* connection,
                                   const client::GroupLag* lag, Table* table);

}  // namespace fencepost::tools::txn

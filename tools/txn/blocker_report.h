// The part of `fencepost probe --group` that explains why a group is stuck and what to run.
#pragma once

#include <set>
#include <string>

#include "tools/cli/cluster_command.h"
#include "tools/cli/table.h"

namespace fencepost::tools::txn {

// Adds rows of subject, fact and value to `table`, and returns the exit code: 1 when a partition is
// blocked, else 3 when a broker was unavailable. Suggested commands repeat the connection options
// except -X, which may hold passwords.
client::Task<int> report_blockers(client::ClusterClient& cluster, const ClusterOptions* connection,
                                  std::string group, std::set<TopicPartition> assigned,
                                  Table* table);

}  // namespace fencepost::tools::txn

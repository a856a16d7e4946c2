// One-line summaries that `txn` and `probe` share. Their length does not grow with the cluster.
#pragma once

#include <string>
#include <vector>

#include "client/admin/decision.h"

namespace fencepost::tools::txn {

std::vector<std::string> partition_names(const std::vector<TopicPartition>& partitions);
// "a-0, a-1, a-2, a-3, a-4 and 95 more"
std::string abbreviated(const std::vector<TopicPartition>& partitions);

// Sums up failed partitions in at most two errors: one retriable, one not.
std::vector<Error> summarize_failures(const std::vector<client::PartitionProducers>& partitions);

// "committed (the coordinator logged a commit for this epoch)"
std::string decision_text(const client::DecisionFinding& finding);
// "3", or "at least 3 (why the count is incomplete)"
std::string record_count_text(const client::OpenRecords& records);

}  // namespace fencepost::tools::txn

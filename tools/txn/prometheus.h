// The result of `txn find-hanging` in the Prometheus text format.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "client/admin/hanging_transactions.h"

namespace fencepost::tools::txn {

// Measured for each partition that has an open transaction.
struct PartitionBacklog {
  std::int64_t oldest_age_ms = 0;
  std::int64_t unstable_offsets = 0;  // high watermark minus last stable offset
};
using Backlogs = std::map<TopicPartition, PartitionBacklog>;

// Fetches one batch from each such partition, and adds those that fail to `could_not_ask`.
client::Task<Backlogs> measure_backlogs(client::ClusterClient& cluster,
                                        client::HangingSearch* search, std::int64_t now_ms);

std::string to_prometheus(const client::HangingSearch& search, const Backlogs& backlogs);

}  // namespace fencepost::tools::txn

// Finds the transactions that block a consumer group: those with pending offsets of the group
// (KIP-447), and those that it has reached in a partition. group_lag.h also explains the lag.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "client/admin/hanging_transactions.h"

namespace fencepost::client {

struct GroupBlocker {
  // Empty if the transaction could not be identified. Its `reason` is empty when the coordinator
  // will end it.
  std::optional<HangingTransaction> transaction;
  std::set<TopicPartition> blocked;
  bool holds_offsets = false;  // false: it holds back the last stable offset
};

struct GroupBlockers {
  std::vector<GroupBlocker> blockers;
  std::vector<PartitionProducers> unchecked;  // each with its failure
};

// Whether it is certain that no coordinator will end the transaction.
bool is_hanging(const HangingTransaction& transaction);

// Checks `assigned` and every partition with a committed or pending offset. A transaction counts
// only if it stays open for a second, so a healthy stream of short ones blocks nothing. Identifying
// the transaction behind unstable offsets needs READ on __consumer_offsets.
Task<GroupBlockers> find_group_blockers(ClusterClient& cluster, std::string group,
                                        std::set<TopicPartition> assigned);

}  // namespace fencepost::client

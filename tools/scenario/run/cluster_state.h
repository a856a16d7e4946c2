// The simulated cluster as one value, taken after each step.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "minibroker/cluster.h"

namespace fencepost::scenario {

struct ClusterState {
  std::vector<minibroker::BrokerState> brokers;
  std::vector<minibroker::PartitionState> partitions;
  std::vector<minibroker::TransactionState> transactions;
  std::vector<minibroker::GroupState> groups;
};

ClusterState state_of(const minibroker::Cluster& cluster);

// What is new or different, by kind and name: {"partitions": {"state-0": {...}}}, each as the
// control API shows it, or null when it is gone (a JSON merge patch).
nlohmann::ordered_json changes_between(const ClusterState& before, const ClusterState& after);

}  // namespace fencepost::scenario

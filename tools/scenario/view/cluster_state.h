// The simulated cluster as one value, taken after each step.
#pragma once

#include <map>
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

// Longer logs are not repeated in full after every step: in text, and in incremental JSON.
constexpr std::size_t line_batches_max = 12;

struct ReplicaTail {
  int broker_id = 0;
  std::vector<minibroker::BatchSummary> batches;
};

struct LogDetails {
  std::size_t batch_count = 0;
  std::int64_t changed_from = 0;      // the batches before this offset are as they were
  std::vector<ReplicaTail> replicas;  // only if they differ, or none of them leads
};

// What one step changed. A long log comes with its changed and its newest batches only.
struct StateChanges {
  ClusterState changed, gone;
  std::map<std::string, LogDetails> logs;  // for each changed partition
};

// As changes_between(). A log of more than `batches_max` batches has `batches_from`, and its
// `batches` replace only those from that offset on.
nlohmann::ordered_json changes_json(const StateChanges& changes, std::size_t batches_max);

}  // namespace fencepost::scenario

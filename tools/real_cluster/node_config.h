// The server.properties of each node of a throw-away cluster.
#pragma once

#include <filesystem>
#include <string>
#include "tools/faults/fault_proxy.h"
#include "tools/real_cluster/distribution.h"
#include "tools/real_cluster/plan.h"

namespace fencepost::kafka {

// Brokers count from 1.
inline constexpr int controller_id = 0;

struct NodeLayout {
  int id = controller_id;
  std::filesystem::path folder;
  ListenerPorts client, internal;  // of a broker
  ListenerPorts controller;        // of the cluster's controller, or of ZooKeeper

  [[nodiscard]] std::filesystem::path data() const { return folder / "data"; }
};

// The host that a broker advertises to clients. It is the simulation's name, and is never resolved.
std::string broker_host(int id);

Properties node_properties(const ClusterPlan& plan, const Distribution& distribution,
                           const NodeLayout& node);

// Creates the folder if needed. Error io.
Result<void> write_properties(const std::filesystem::path& file, const Properties& properties);

}  // namespace fencepost::kafka

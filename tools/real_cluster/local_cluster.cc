#include "tools/real_cluster/local_cluster.h"
#include <fmt/format.h>
#include <csignal>

namespace fencepost::kafka {

using minibroker::sim::Party;

LocalCluster::~LocalCluster() {
  nodes_.clear();
  if (failure_.empty()) launcher_.save_class_list(folder_);
  std::error_code ignored;
  remove_all(folder_, ignored);
}

Result<void> LocalCluster::start(const ClusterPlan& plan) {
  shape_ = plan.shape;
  launcher_.build_archive();
  const Result<ListenerPorts> controller = proxy_.add_route({Party::controller(), true});
  if (!controller) return controller.error();
  const bool is_separate = shape_.has_separate_controller || distribution().needs_zookeeper();
  for (int id = is_separate ? controller_id : 1; id <= shape_.brokers; ++id) {
    const NodeLayout layout{id, folder_ / ("node-" + std::to_string(id)), {}, {}, *controller};
    if (Result<void> added = add_node(plan, layout); !added) return added;
    set_state(id, ProcessState::running);
  }
  return {};
}

// Only the controller, which comes first, needs bootstrap metadata. For a broker, formatting
// amounts to writing meta.properties.
Result<void> LocalCluster::add_node(const ClusterPlan& plan, NodeLayout layout) {
  if (layout.id != controller_id)
    for (ListenerPorts* ports : {&layout.client, &layout.internal}) {
      const auto added = proxy_.add_route({Party::broker(layout.id), ports == &layout.internal});
      if (!added) return added.error();
      *ports = *added;
    }
  nodes_[layout.id].layout = layout;
  Result<void> result = write_properties(layout.folder / "server.properties",
                                         node_properties(plan, distribution(), layout));
  if (distribution().needs_zookeeper()) return result;
  if (result && nodes_.size() == 1) result = launcher_.format(layout.folder, shape_.features);
  if (!result) return result;
  return write_properties(layout.data() / "meta.properties",
                          {{"version", "1"},
                           {"cluster.id", std::string(cluster_id)},
                           {"node.id", std::to_string(layout.id)}});
}

bool LocalCluster::is(int broker, ProcessState state) const {
  return nodes_.contains(broker) && nodes_.at(broker).state == state;
}

void LocalCluster::set_state(int id, ProcessState state) {
  Node& node = nodes_.at(id);
  node.state = state;
  if (state == ProcessState::down) return node.process.reset();
  if (node.process) return node.process->send(state == ProcessState::paused ? SIGSTOP : SIGCONT);
  const bool is_zookeeper = id == controller_id && distribution().needs_zookeeper();
  const char* main_class =
      is_zookeeper ? "org.apache.zookeeper.server.ZooKeeperServerMain" : "kafka.Kafka";
  node.process = std::make_unique<ChildProcess>(
      launcher_.server_command(main_class, node.layout.folder), node.layout.folder / "output.log");
}

std::unique_ptr<ChildProcess> LocalCluster::terminate(int broker) {
  Node& node = nodes_.at(broker);
  node.state = ProcessState::down;
  node.process->send(SIGTERM);
  return std::move(node.process);
}

void LocalCluster::fail(const std::string& cause) {
  if (failure_.empty()) failure_ = "Kafka " + distribution().version + ": " + cause;
}

const std::string& LocalCluster::failure() {
  for (auto& [id, node] : nodes_) {
    if (!node.process) continue;
    const std::optional<int> code = node.process->exit_code();
    if (!code || !failure_.empty()) continue;
    std::string cause = failure_in(node.layout.folder / "output.log");
    if (cause.empty() && *code == 1) cause = launcher_.settings_error(node.layout.folder);
    fail(fmt::format("{} exited with code {}{}{}",
                     to_string(id == controller_id ? Party::controller() : Party::broker(id)),
                     *code, cause.empty() ? "" : ": ", cause));
  }
  return failure_;
}

}  // namespace fencepost::kafka

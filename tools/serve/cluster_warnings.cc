#include "tools/serve/cluster_warnings.h"

#include <fmt/format.h>

#include "minibroker/config/adjusted_settings.h"
#include "protocol/base/text.h"

namespace fencepost::tools {

namespace {

// The key by which these are the settings of one node among several; empty if there is none.
std::string key_of_other_nodes(const BrokerProperties& properties) {
  for (const char* key : {"controller.quorum.voters", "controller.quorum.bootstrap.servers"})
    if (properties.peek(key).find(',') != std::string::npos) return key;
  const std::string roles = properties.peek("process.roles");
  if (!roles.empty() && roles.find(',') == std::string::npos) return "process.roles";
  // A broker under ZooKeeper does not name the others.
  const bool is_further_broker = !properties.peek("zookeeper.connect").empty() &&
                                 parse_number<int>(properties.peek("broker.id")).value_or(0) > 1;
  return is_further_broker ? "broker.id" : "";
}

}  // namespace

std::vector<std::string> cluster_warnings(const BrokerProperties& properties,
                                          const minibroker::ClusterSettings& settings) {
  std::vector<std::string> lines = later_release_warnings(settings);
  const auto warn = [&](const std::string& key, const std::string& text) {
    lines.push_back(properties.problem(key, key + " " + text).text);
  };
  if (const std::string key = key_of_other_nodes(properties);
      !key.empty() && settings.broker_count == 1)
    warn(key,
         "suggests a cluster of several nodes, but this process is a cluster of its own and joins "
         "no other; replace all nodes with one process and --brokers N");
  for (const minibroker::ReplicationKey& key : minibroker::internal_replication_keys) {
    const int wanted = settings.*key.value;
    if (settings.lowers_internal_replication && wanted > settings.broker_count &&
        settings.broker_config.contains(key.name))
      warn(key.name, fmt::format("is lowered from {} to {}, which Kafka would not do; --brokers "
                                 "adds brokers, and --exact-replication keeps the value",
                                 wanted, settings.broker_count));
  }

  if (const auto ignored = ignored_topic_settings(settings); !ignored.empty())
    lines.push_back("these topic settings have no effect here: " + join(ignored, ", "));
  return lines;
}

}  // namespace fencepost::tools

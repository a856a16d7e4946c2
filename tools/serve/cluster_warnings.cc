#include "tools/serve/cluster_warnings.h"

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
  std::vector<std::string> lines =
      adjustment_warnings(settings, [&](const char* key, const std::string& text) {
        return properties.problem(key, text).text +
               "; --brokers adds brokers, and --exact-replication keeps the value";
      });
  if (const std::string key = key_of_other_nodes(properties);
      !key.empty() && settings.broker_count == 1) {
    const std::string text =
        key +
        " suggests a cluster of several nodes, but this process is a cluster of its own and joins "
        "no other; replace all nodes with one process and --brokers N";
    lines.insert(lines.begin(), properties.problem(key, text).text);
  }
  return lines;
}

}  // namespace fencepost::tools

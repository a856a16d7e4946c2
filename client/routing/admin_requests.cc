#include "client/routing/admin_requests.h"

namespace fencepost::client {

void add_new_topic(protocol::CreateTopicsRequest& request, std::string name, int partitions,
                   int replication_factor, const std::map<std::string, std::string>& config) {
  auto& topic = request.topics.emplace_back();
  topic.name = std::move(name);
  topic.num_partitions = partitions;
  topic.replication_factor = static_cast<std::int16_t>(replication_factor);
  for (const auto& [key, value] : config) topic.configs.push_back({key, value, {}});
}

protocol::DescribeConfigsRequest configs_request(ConfigResource type, std::string name,
                                                 std::vector<std::string> keys) {
  protocol::DescribeConfigsRequest request;
  request.resources.push_back({static_cast<std::int8_t>(type), std::move(name), std::nullopt, {}});
  if (!keys.empty()) request.resources.back().configuration_keys = std::move(keys);
  return request;
}

}  // namespace fencepost::client

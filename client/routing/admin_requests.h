// Builds CreateTopics and DescribeConfigs requests. The caller chooses the broker, and decides what
// an error in the response means.
#pragma once

#include <map>

#include "protocol/messages/create_topics.h"
#include "protocol/messages/describe_configs.h"

namespace fencepost::client {

// Adds a topic to the request. A count of -1 leaves it to the brokers or to a replica assignment.
void add_new_topic(protocol::CreateTopicsRequest& request, std::string name, int partitions,
                   int replication_factor, const std::map<std::string, std::string>& config = {});

enum class ConfigResource : std::int8_t { topic = 2, broker = 4, group = 32 };

// Asks for these keys of one resource, or for all if `keys` is empty. A broker's name is its id.
protocol::DescribeConfigsRequest configs_request(ConfigResource type, std::string name,
                                                 std::vector<std::string> keys = {});

}  // namespace fencepost::client

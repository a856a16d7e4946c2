// What a topic is created with.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace fencepost::client {

struct NewTopic {
  std::string name;
  std::int32_t partitions = -1;  // -1: the brokers' default
  std::int16_t replication_factor = -1;
  std::map<std::string, std::string> config = {};
  // The brokers of each partition, its leader first. If given, they replace the two counts.
  std::vector<std::vector<std::int32_t>> assignments = {};
};

}  // namespace fencepost::client

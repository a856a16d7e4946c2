// When two topics cannot be beside each other in one cluster; controller.h has the rule for one.
#pragma once

#include <algorithm>
#include <string>

namespace fencepost::minibroker {

// Kafka's metrics write a dot as an underscore, so topics with the same such name collide.
inline std::string metric_name(std::string topic) {
  std::ranges::replace(topic, '.', '_');
  return topic;
}

}  // namespace fencepost::minibroker

// Says where the served cluster is not the one that its settings describe. Without that, a test
// passes here with a configuration that fails on Kafka.
#pragma once

#include "tools/serve/broker_properties.h"

namespace fencepost::tools {

// One line for each difference. `settings` are complete, with their topics.
std::vector<std::string> cluster_warnings(const BrokerProperties& properties,
                                          const minibroker::ClusterSettings& settings);

}  // namespace fencepost::tools

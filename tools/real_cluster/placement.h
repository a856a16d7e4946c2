// Puts replicas and leaders where the simulation has them, so that `crash: 1` hits the same
// partitions and coordinators in both. Kafka itself starts at a random broker.
#pragma once

#include <vector>
#include "tools/real_cluster/settler.h"

namespace fencepost::kafka {

// Creates the topics and waits until they are served. Errors name the topic and Kafka's reason.
Result<void> create_placed_topics(AdminChannel& admin, Settler& settler,
                                  const std::vector<minibroker::TopicSettings>& topics);

// As FaultTarget::elect. `broker` is -1 for the first replica that may lead.
Result<protocol::ErrorCode> elect_leader(AdminChannel& admin, Settler& settler,
                                         const TopicPartition& partition, minibroker::Election kind,
                                         int broker);

}  // namespace fencepost::kafka

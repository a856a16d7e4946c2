// The clusters of one test run. FENCEPOST_SEED is the first seed, and CLUSTERS their number.
#pragma once

#include <cstdlib>
#include <string>
#include <vector>

#include "minibroker/base/internal_topics.h"
#include "tests/generated_cluster.h"

namespace fencepost::tests {

inline std::vector<DrawnCluster> drawn_clusters(std::uint64_t usual_count) {
  const auto number = [](const char* name, std::uint64_t otherwise) -> std::uint64_t {
    const char* text = std::getenv(name);
    return text == nullptr ? otherwise : std::stoull(text);
  };
  std::vector<DrawnCluster> clusters;
  while (clusters.size() < number("CLUSTERS", usual_count))
    clusters.push_back(draw_shared_cluster(number("FENCEPOST_SEED", 1) + clusters.size()));
  return clusters;
}

// The partitions, groups and open transactions in the brokers' own state.
inline std::vector<std::string> contents_of(scenario::World& world) {
  std::vector<std::string> names;
  for (const minibroker::PartitionState& it : world.cluster()->partitions(0))
    if (!minibroker::is_internal_topic(it.topic)) names.push_back("topic " + it.topic);
  for (const minibroker::GroupState& it : world.cluster()->groups())
    names.push_back("group " + it.group_id);
  for (const minibroker::TransactionState& it : world.cluster()->transactions())
    if (it.state == "Ongoing") names.push_back("transaction " + it.transactional_id);
  return names;
}

}  // namespace fencepost::tests

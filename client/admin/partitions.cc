#include "client/admin/partitions.h"

#include <algorithm>
#include <set>

#include "client/routing/explained.h"

namespace fencepost::client {

std::vector<std::string> topic_names(const std::set<TopicPartition>& partitions) {
  std::vector<std::string> names;
  for (const TopicPartition& it : partitions)
    if (names.empty() || names.back() != it.topic) names.push_back(it.topic);
  return names;
}

Task<std::vector<TopicPartition>> list_partitions(ClusterClient& cluster, std::string topic) {
  std::vector<std::string> names(1, topic);
  Result<protocol::MetadataResponse> metadata = co_await cluster.refresh_metadata(std::move(names));
  if (!metadata) co_return metadata.error();
  std::vector<TopicPartition> partitions;
  for (const auto& it : metadata->topics) {
    if (it.error_code != protocol::ErrorCode::none)
      co_return error_of("Metadata of " + topic, it.error_code);
    for (const auto& partition : it.partitions)
      partitions.push_back({topic, partition.partition_index});
  }
  if (partitions.empty()) co_return malformed("the metadata has no partition of " + topic);
  std::ranges::sort(partitions);
  co_return partitions;
}

Task<std::vector<TopicPartition>> find_leaderless(ClusterClient& cluster,
                                                  std::vector<TopicPartition> partitions) {
  const std::set<TopicPartition> wanted(partitions.begin(), partitions.end());
  std::vector<std::string> names = topic_names(wanted);
  Result<protocol::MetadataResponse> metadata = co_await cluster.refresh_metadata(std::move(names));
  if (!metadata) co_return metadata.error();
  std::vector<TopicPartition> leaderless;
  for (const auto& topic : metadata->topics)
    for (const auto& it : topic.partitions) {
      const TopicPartition partition{topic.name.value_or(""), it.partition_index};
      if (!cluster.brokers().contains(it.leader_id) && wanted.contains(partition))
        leaderless.push_back(partition);
    }
  std::ranges::sort(leaderless);
  co_return leaderless;
}

}  // namespace fencepost::client

#include "client/group/offset_topics.h"

namespace fencepost::client {

Task<void> confirm_topic_ids(ClusterClient& cluster, const std::vector<TopicPartition>& partitions,
                             const PartitionSource& upcoming) {
  const Instant oldest = cluster.clock().now() - topic_id_age_max;
  std::vector<std::string> topics;
  bool is_any_old = false;
  for (const TopicPartition& it : partitions) {
    if (!topics.empty() && topics.back() == it.topic) continue;
    topics.push_back(it.topic);
    is_any_old = is_any_old || cluster.metadata().asked_at(it.topic) < oldest;
  }
  if (!is_any_old) co_return Result<void>();
  if (upcoming)
    for (TopicPartition& it : upcoming()) topics.push_back(std::move(it.topic));
  co_return co_await cluster.look_up(std::move(topics));
}

Task<void> prepare_commit(ClusterClient& cluster, const std::string& group_id,
                          const std::vector<CommittedOffset>& offsets, CallOptions call,
                          const PartitionSource& upcoming) {
  const auto coordinator = co_await cluster.coordinator_of(CoordinatorType::group, group_id, call);
  if (!coordinator) co_return coordinator.error();
  std::vector<TopicPartition> partitions;
  for (const CommittedOffset& it : offsets)
    if (!it.topic_id.is_zero()) partitions.push_back(it.partition);
  co_return co_await confirm_topic_ids(cluster, partitions, upcoming);
}

protocol::ErrorCode topic_error_of(const MetadataCache& metadata, const CommittedOffset& offset) {
  const Uuid current = metadata.topic_id(offset.partition.topic);
  if (offset.topic_id.is_zero() || offset.topic_id == current) return protocol::ErrorCode::none;
  return current.is_zero() ? metadata.why_leaderless(offset.partition)
                           : protocol::ErrorCode::unknown_topic_id;
}

}  // namespace fencepost::client

#include "client/group/consumer_member.h"

#include <algorithm>

namespace fencepost::client {

protocol::ConsumerGroupHeartbeatRequest ConsumerMember::heartbeat(
    const ClusterClient& cluster, const std::string& group_id,
    const std::vector<TopicPartition>& owned) const {
  protocol::ConsumerGroupHeartbeatRequest request;
  request.group_id = group_id;
  request.member_id = member_id;
  request.member_epoch = epoch;
  request.instance_id = instance_id;
  // A leaving member may have lost the ACL for its topics.
  if (epoch < joining_epoch) return request;
  request.rebalance_timeout_ms = static_cast<std::int32_t>(to_milliseconds(rebalance_timeout));
  request.subscribed_topic_names = topics;
  auto& reported = request.topic_partitions.emplace();
  for (const TopicPartition& it : owned) {
    const Uuid id =
        topic_ids.contains(it.topic) ? topic_ids.at(it.topic) : cluster.topic_id(it.topic);
    if (reported.empty() || reported.back().topic_id != id) reported.emplace_back().topic_id = id;
    reported.back().partitions.push_back(it.partition);
  }
  return request;
}

bool ConsumerMember::apply(const ClusterClient& cluster,
                           const protocol::ConsumerGroupHeartbeatResponse& response) {
  epoch = response.member_epoch;
  if (response.member_id && !response.member_id->empty()) member_id = *response.member_id;
  if (!response.assignment) return true;
  std::vector<TopicPartition> partitions;
  bool is_complete = true;
  for (const auto& topic : response.assignment->topic_partitions) {
    const std::string name = cluster.topic_name(topic.topic_id);
    is_complete = is_complete && !name.empty();
    if (name.empty()) continue;
    topic_ids[name] = topic.topic_id;
    for (const std::int32_t partition : topic.partitions) partitions.push_back({name, partition});
  }
  std::ranges::sort(partitions);
  partitions.erase(std::unique(partitions.begin(), partitions.end()), partitions.end());
  assignment = std::move(partitions);
  return is_complete;
}

// To a joining member, GROUP_ID_NOT_FOUND means that the group uses the classic protocol.
bool ConsumerMember::is_evicted_by(protocol::ErrorCode code) const {
  using protocol::ErrorCode;
  return epoch > joining_epoch &&
         (code == ErrorCode::unknown_member_id || code == ErrorCode::fenced_member_epoch ||
          code == ErrorCode::group_id_not_found);
}

void ConsumerMember::reset() {
  epoch = joining_epoch;
  assignment.clear();
}

}  // namespace fencepost::client

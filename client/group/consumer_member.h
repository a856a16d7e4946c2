// A member of a consumer group (KIP-848) as a plain value: it builds heartbeat requests and applies
// their responses. Every request carries all fields, so a lost response needs no special handling.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "client/routing/cluster_client.h"
#include "protocol/messages/consumer_group_heartbeat.h"

namespace fencepost::client {

struct ConsumerMember {
  static constexpr std::int32_t joining_epoch = 0;
  static constexpr std::int32_t leaving_epoch = -1;
  static constexpr std::int32_t leaving_static_epoch = -2;

  std::vector<std::string> topics;
  Duration rebalance_timeout{};
  std::string member_id;
  std::optional<std::string> instance_id;
  std::int32_t epoch = joining_epoch;
  std::vector<TopicPartition> assignment;  // the coordinator's latest, sorted
  std::map<std::string, Uuid> topic_ids;   // as the coordinator has named them

  // The next heartbeat. `owned` lists the partitions that the member has not released, sorted.
  [[nodiscard]] protocol::ConsumerGroupHeartbeatRequest heartbeat(
      const ClusterClient& cluster, const std::string& group_id,
      const std::vector<TopicPartition>& owned) const;
  // Applies a successful response. Returns false if the assignment names a topic id that the
  // client's metadata lacks; that topic is left out.
  bool apply(const ClusterClient& cluster,
             const protocol::ConsumerGroupHeartbeatResponse& response);
  // Whether that error means that the group has removed this member.
  [[nodiscard]] bool is_evicted_by(protocol::ErrorCode code) const;
  // Prepares to join again after an eviction.
  void reset();
};

}  // namespace fencepost::client

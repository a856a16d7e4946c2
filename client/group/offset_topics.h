// Keeps the offset of a deleted topic from being committed for a new topic of the same name, whose
// first records the group would then skip. Only the newest brokers take topic ids with a commit.
#pragma once

#include "client/group/group_metadata.h"
#include "client/routing/cluster_client.h"

namespace fencepost::client {

// On older brokers, a topic that is deleted and recreated within this time can go unnoticed.
constexpr Duration topic_id_age_max = std::chrono::seconds(1);

using PartitionSource = std::function<std::vector<TopicPartition>()>;

// Looks the topics up if one of their ids may be older than topic_id_age_max. That request also
// covers the topics of `upcoming`, so that calls for many topics do not need one request each.
Task<void> confirm_topic_ids(ClusterClient& cluster, const std::vector<TopicPartition>& partitions,
                             const PartitionSource& upcoming = nullptr);
// The same for the offsets that have an id, once their coordinator has been reached.
Task<void> prepare_commit(ClusterClient& cluster, const std::string& group_id,
                          const std::vector<CommittedOffset>& offsets, CallOptions call,
                          const PartitionSource& upcoming = nullptr);
// The error that a coordinator with topic ids would give this offset, by the cached metadata.
protocol::ErrorCode topic_error_of(const MetadataCache& metadata, const CommittedOffset& offset);

}  // namespace fencepost::client

// Finds out which partitions lack replicas, and which brokers they wait for. The ISR alone is not
// enough: a failed follower stays in it for some time, and holds the high watermark back meanwhile.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "client/routing/cluster_client.h"

namespace fencepost::client {

// From the best to the worst.
enum class ReplicaState {
  in_sync,
  under_replicated,  // replicas are missing, and enough are left
  unknown,           // replicas are missing or silent, and it is not known whether enough are left
  not_replicating,   // the high watermark stands still below the end of the leader's log
  under_min_isr,
  no_leader,
};

struct PartitionReplicas {
  TopicPartition partition;
  std::optional<std::int32_t> leader_id = {};
  std::int32_t leader_epoch = -1;
  // Each replica is in one of these four lists.
  std::vector<std::int32_t> in_sync = {};
  std::vector<std::int32_t> silent = {};       // in the ISR, but it does not respond to this client
  std::vector<std::int32_t> out_of_sync = {};  // its broker is up
  std::vector<std::int32_t> down = {};         // its broker or its log directory is offline
  std::optional<std::int64_t> min_in_sync = {};  // read only if it can matter
  // The offsets above a high watermark that stands still; 0 if it moves. Empty if it is not known.
  std::optional<std::int64_t> unreplicated = {};
  // The replication factor is below `min_in_sync`, on brokers that refuse writes for that.
  bool has_too_few_replicas = false;

  [[nodiscard]] ReplicaState state() const;
  // Whether it is certain that a write with acks=all cannot succeed now.
  [[nodiscard]] bool blocks_writes() const { return state() > ReplicaState::unknown; }
  // The brokers that the partition waits for. If the ISR names none, any follower may be the one.
  [[nodiscard]] std::vector<std::int32_t> missing() const;
};

struct ReplicaSurvey {
  std::set<std::int32_t> silent_brokers = {};
  std::map<TopicPartition, PartitionReplicas> partitions = {};
  std::set<std::string> hidden_topics = {};  // that the user may not describe

  // Null if the partition does not exist, is hidden, or was not surveyed.
  [[nodiscard]] const PartitionReplicas* find(const TopicPartition& partition) const;
  // The same for the partition of a coordinator's topic that holds this key.
  [[nodiscard]] const PartitionReplicas* log_of(const std::string& topic,
                                                const std::string& key) const;
  // The partitions of a topic that are in this state or a worse one.
  [[nodiscard]] std::vector<PartitionReplicas> at_least(ReplicaState state,
                                                        const std::string& topic) const;
};

// Waits until every broker responds or has been fenced, for a little longer than Kafka's default
// session timeout, and returns those that are still silent. It interrupts the client, so no other
// call may be running. Errors: those of a Metadata request.
Task<std::set<std::int32_t>> find_silent_brokers(ClusterClient& cluster);

// Surveys these topics, or all if there is no list. It takes three seconds longer when replication
// has stopped although the ISR is large enough. Errors: those of a Metadata request.
Task<ReplicaSurvey> survey_replicas(ClusterClient& cluster,
                                    std::optional<std::vector<std::string>> topics,
                                    std::set<std::int32_t> silent_brokers);

}  // namespace fencepost::client

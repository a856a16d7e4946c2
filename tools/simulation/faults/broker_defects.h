// Recognizes harm that Kafka itself does, so that a simulation does not blame the client for it.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "minibroker/cluster.h"
#include "tools/simulation/search/kafka_defects.h"

namespace fencepost::simulation {

inline constexpr const char* dropped_marker_harm =
    "the marker of a partition without a leader is dropped (KAFKA-20734)";

// A transaction that a partition holds open although its coordinator has ended it.
struct HangingTransaction {
  TopicPartition partition;
  std::int64_t producer_id = -1;
};

std::vector<HangingTransaction> hanging_transactions(const minibroker::Cluster& cluster);

// The transactional id of each producer id that a process has got. A coordinator forgets them.
using TransactionalIds = std::map<std::int64_t, std::string>;

// Notices a coordinator that finishes with a partition while that partition has no leader.
class DroppedMarkerWatch {
 public:
  // Compares the cluster with how it was at the previous call.
  void note_dropped_markers(const minibroker::Cluster& cluster, TransactionalIds& ids,
                            KafkaDefects& defects);
  // Call it after each event. A partition can lack its leader for only a few milliseconds.
  void watch_leaders(const minibroker::Cluster& cluster);
  // A coordinator that is cut off goes on dropping markers after the partition has a leader again.
  [[nodiscard]] bool was_leaderless(const TopicPartition& partition) const {
    return ever_leaderless_.contains(to_string(partition));
  }

 private:
  void add_leaderless(const minibroker::Cluster& cluster);

  std::vector<minibroker::BrokerState> brokers_;
  std::set<std::string> ever_leaderless_;
  std::set<std::string> leaderless_;
  std::map<std::string, minibroker::TransactionState> transactions_;
};

}  // namespace fencepost::simulation

#include "tools/simulation/faults/broker_defects.h"

#include <algorithm>
#include <utility>

namespace fencepost::simulation {

std::vector<HangingTransaction> hanging_transactions(const minibroker::Cluster& cluster) {
  std::vector<HangingTransaction> hanging;
  std::set<std::int64_t> active;
  for (const minibroker::TransactionState& it : cluster.transactions())
    if (it.state == "Ongoing" || it.state.starts_with("Prepare")) active.insert(it.producer_id);
  for (const minibroker::PartitionState& partition : cluster.partitions(0)) {
    for (const minibroker::ProducerState& it : cluster.producers(partition.topic, partition.index))
      if (it.transaction_start_offset && !active.contains(it.producer_id))
        hanging.push_back({{partition.topic, partition.index}, it.producer_id});
  }
  return hanging;
}

void DroppedMarkerWatch::add_leaderless(const minibroker::Cluster& cluster) {
  for (const minibroker::PartitionState& it : cluster.partitions(0))
    if (it.leader_id < 0) leaderless_.insert(to_string(TopicPartition{it.topic, it.index}));
  ever_leaderless_.insert(leaderless_.begin(), leaderless_.end());
}

void DroppedMarkerWatch::watch_leaders(const minibroker::Cluster& cluster) {
  const std::vector<minibroker::BrokerState> before = std::exchange(brokers_, cluster.brokers());
  if (before != brokers_) add_leaderless(cluster);
}

void DroppedMarkerWatch::note_dropped_markers(const minibroker::Cluster& cluster,
                                              TransactionalIds& ids, KafkaDefects& defects) {
  std::set<std::string> leaderless = std::exchange(leaderless_, {});
  add_leaderless(cluster);
  leaderless.insert(leaderless_.begin(), leaderless_.end());
  for (const minibroker::TransactionState& now : cluster.transactions()) {
    const auto before = std::exchange(transactions_[now.transactional_id], now);
    for (const std::string& partition : before.partitions)
      if (leaderless.contains(partition) &&
          (now.started != before.started || std::ranges::count(now.partitions, partition) == 0))
        defects.note(dropped_marker_harm, partition, now.transactional_id);
  }
  // A transaction can begin and complete between two calls. It then shows when the leader is
  // back.
  if (leaderless != leaderless_)
    for (const HangingTransaction& it : hanging_transactions(cluster))
      if (leaderless.contains(to_string(it.partition)))
        defects.note(dropped_marker_harm, to_string(it.partition), ids[it.producer_id]);
}

}  // namespace fencepost::simulation

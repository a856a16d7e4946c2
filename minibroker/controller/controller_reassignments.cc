// Partition reassignment (KIP-455). The replica list first grows to the union of the old and the
// new brokers; ordinary replication brings the new ones in sync, and then the old ones are dropped.
#include <algorithm>
#include <utility>

#include "minibroker/behaviours.h"
#include "minibroker/controller/controller.h"

namespace fencepost::minibroker {

using protocol::ErrorCode;

namespace {

std::vector<int> brokers_except(std::vector<int> brokers, const std::vector<int>& excluded) {
  std::erase_if(brokers, [&](int id) { return std::ranges::count(excluded, id) > 0; });
  return brokers;
}

bool waits_for_every_target(const PartitionImage& partition, const Era& era) {
  if (era.has(behaviour::uses_zookeeper) || era.has(behaviour::reassignment_awaits_all_replicas))
    return true;
  return era.has(behaviour::shrinking_reassignment_awaits_all_replicas) &&
         partition.adding_replicas.size() < partition.removing_replicas.size();
}

}  // namespace

ControllerAnswer Controller::reassign(const TopicPartition& partition,
                                      const std::vector<int>& target, bool may_change_factor) {
  if (ControllerAnswer answer = check_replicas(target); answer.error != ErrorCode::none)
    return answer;
  TopicImage& topic = image_.topics[partition.topic];
  PartitionImage& image = topic.partitions.at(static_cast<std::size_t>(partition.partition));
  const std::size_t factor = image.replicas.size() - image.removing_replicas.size();
  if (!may_change_factor && factor != target.size())
    return {ErrorCode::invalid_replication_factor, "The replication factor would change from " +
                                                       std::to_string(factor) + " to " +
                                                       std::to_string(target.size()) + "."};
  std::vector<int> adding = brokers_except(target, image.replicas);
  std::vector<int> removing = brokers_except(image.replicas, target);
  std::ranges::sort(adding);
  std::ranges::sort(removing);
  image.replicas = target;
  image.replicas.insert(image.replicas.end(), removing.begin(), removing.end());
  // As in Kafka, an empty list leaves that of a running reassignment in place.
  if (!adding.empty()) image.adding_replicas = std::move(adding);
  if (!removing.empty()) image.removing_replicas = std::move(removing);
  complete_reassignment(topic, image);
  changed();
  return {};
}

ControllerAnswer Controller::cancel_reassignment(const TopicPartition& partition) {
  TopicImage& topic = image_.topics[partition.topic];
  PartitionImage& image = topic.partitions.at(static_cast<std::size_t>(partition.partition));
  if (!image.is_reassigning()) return {ErrorCode::no_reassignment_in_progress, ""};
  std::vector<int> replicas = brokers_except(image.replicas, image.adding_replicas);
  std::vector<int> in_sync = brokers_except(image.in_sync_replicas, image.adding_replicas);
  if (in_sync.empty()) {
    if (replicas.empty() || !elects_unclean(topic))
      return {ErrorCode::invalid_replica_assignment, "Cancelling the reassignment of " +
                                                         to_string(partition) +
                                                         " needs an unclean leader election."};
    in_sync = {replicas.front()};
  }
  end_reassignment(topic, image, std::move(replicas), std::move(in_sync));
  changed();
  return {};
}

void Controller::complete_reassignment(const TopicImage& topic, PartitionImage& partition) {
  if (!partition.is_reassigning()) return;
  std::vector<int> target = brokers_except(partition.replicas, partition.removing_replicas);
  std::vector<int> in_sync =
      brokers_except(partition.in_sync_replicas, partition.removing_replicas);
  const std::vector<int>& awaited =
      waits_for_every_target(partition, settings_.era) ? target : partition.adding_replicas;
  if (in_sync.empty() || !brokers_except(awaited, in_sync).empty()) return;
  end_reassignment(topic, partition, std::move(target), std::move(in_sync));
}

void Controller::end_reassignment(const TopicImage& topic, PartitionImage& partition,
                                  std::vector<int> replicas, std::vector<int> in_sync_replicas) {
  const bool drops_replicas = replicas.size() < partition.replicas.size();
  const bool keeps_leader = std::ranges::count(in_sync_replicas, partition.leader_id) > 0;
  partition.replicas = std::move(replicas);
  partition.adding_replicas.clear();
  partition.removing_replicas.clear();
  if (std::ranges::count(partition.replicas, partition.last_known_leader) == 0)
    partition.last_known_leader = -1;
  set_in_sync_replicas(topic, partition, std::move(in_sync_replicas));
  if (!keeps_leader)
    set_leader(partition, first_eligible(partition, elects_unclean(topic)));
  else if (drops_replicas)  // a new leader epoch fences their fetches
    set_leader(partition, partition.leader_id);
}

}  // namespace fencepost::minibroker

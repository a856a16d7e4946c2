#include "client/admin/replicas.h"

#include <algorithm>
#include <asio/this_coro.hpp>
#include <limits>
#include <utility>

#include "client/admin/concurrently.h"
#include "client/admin/configs.h"
#include "client/admin/log_bounds.h"
#include "client/network/event.h"
#include "protocol/base/text.h"
#include "protocol/coordinator_partition.h"
#include "protocol/messages/offset_for_leader_epoch.h"

namespace fencepost::client {

namespace {

constexpr Duration broker_fencing_time = std::chrono::seconds(12);
constexpr Duration roll_call_time = std::chrono::seconds(4);
constexpr Duration replication_time_max = std::chrono::seconds(3);

// One attempt to reach every broker.
struct RollCall {
  std::set<std::int32_t> silent;
  std::size_t pending;
  Event done;
};

asio::awaitable<void> call_broker_once(ClusterClient& cluster, std::int32_t id, RollCall* call) {
  if (call->done.is_set()) co_return;
  const protocol::MetadataRequest request;
  const auto response = co_await cluster.call_broker(id, request);
  if (response.ok() || !is_retriable(response.error())) call->silent.erase(id);
  if (--call->pending == 0) call->done.set();
}

asio::awaitable<void> end_roll_call(ClusterClient& cluster, RollCall* call) {
  const Instant deadline = cluster.clock().now() + roll_call_time;
  const bool is_done = co_await wait_until(call->done, cluster.clock(), deadline);
  call->done.set();
  if (!is_done) cluster.interrupt();
}

PartitionReplicas listed_replicas(const std::string& topic,
                                  const protocol::MetadataResponse::MetadataResponsePartition& it,
                                  const ClusterClient& cluster, const ReplicaSurvey& survey) {
  PartitionReplicas replicas{{topic, it.partition_index}};
  if (cluster.brokers().contains(it.leader_id)) replicas.leader_id = it.leader_id;
  replicas.leader_epoch = it.leader_epoch;
  for (const std::int32_t id : it.replica_nodes) {
    if (!cluster.brokers().contains(id) || std::ranges::count(it.offline_replicas, id) > 0)
      replicas.down.push_back(id);
    else if (std::ranges::count(it.isr_nodes, id) == 0)
      replicas.out_of_sync.push_back(id);
    else
      (survey.silent_brokers.contains(id) ? replicas.silent : replicas.in_sync).push_back(id);
  }
  return replicas;
}

// From Kafka 3.7 on, a partition with fewer replicas than the minimum needs only all that it has
// (KAFKA-15583). No request tells the release, but that one also introduced Produce v10.
asio::awaitable<bool> insists_on_min_in_sync(ClusterClient& cluster) {
  const auto connection = co_await cluster.any_connection();
  co_return connection.ok() && (*connection)->versions_of(protocol::ApiKey::produce).last < 10;
}

asio::awaitable<void> read_min_in_sync(ClusterClient& cluster, ReplicaSurvey* survey) {
  const bool insists = co_await insists_on_min_in_sync(cluster);
  std::set<std::string> topics;
  for (const auto& entry : survey->partitions)
    if (insists || entry.second.state() == ReplicaState::unknown) topics.insert(entry.first.topic);
  const std::vector<std::string> keys(1, "min.insync.replicas");
  ConfigsByName configs = co_await read_configs(cluster, ConfigResource::topic, topics, keys);
  for (auto& entry : survey->partitions) {
    PartitionReplicas& it = entry.second;
    it.min_in_sync = parse_number<std::int64_t>(configs[entry.first.topic][keys.front()]);
    it.has_too_few_replicas =
        insists && std::ssize(it.in_sync) + std::ssize(it.missing()) < it.min_in_sync.value_or(0);
  }
}

using LogEnds = std::map<TopicPartition, std::int64_t>;

// The current leader epoch ends where the leader's log ends, which ListOffsets hides from clients.
asio::awaitable<void> list_log_ends(ClusterClient& cluster, std::int32_t leader_id,
                                    const std::vector<const PartitionReplicas*>* led,
                                    LogEnds* ends) {
  protocol::OffsetForLeaderEpochRequest request;
  request.replica_id = -1;
  for (const PartitionReplicas* it : *led) {
    if (request.topics.empty() || request.topics.back().topic != it->partition.topic)
      request.topics.emplace_back().topic = it->partition.topic;
    auto& wanted = request.topics.back().partitions.emplace_back();
    wanted.partition = it->partition.partition;
    wanted.leader_epoch = it->leader_epoch;
  }
  const auto response = co_await cluster.call_broker(leader_id, std::move(request));
  if (!response) co_return;
  for (const auto& topic : response->topics)
    for (const auto& it : topic.partitions)
      if (it.error_code == protocol::ErrorCode::none && it.end_offset >= 0)
        (*ends)[{topic.topic, it.partition}] = it.end_offset;
}

// Samples the high watermarks until each has reached the end of its log or has moved.
asio::awaitable<void> watch_high_watermarks(ClusterClient& cluster, const LogEnds* ends,
                                            ReplicaSurvey* survey) {
  std::set<TopicPartition> waiting;
  for (const auto& entry : *ends)
    if (survey->partitions.contains(entry.first)) waiting.insert(entry.first);
  Duration waited{};
  while (!waiting.empty()) {
    const auto bounds = co_await list_log_bounds(cluster, waiting, WantedBounds::high_watermark);
    std::erase_if(waiting, [&](const TopicPartition& partition) {
      PartitionReplicas& it = survey->partitions.at(partition);
      const std::optional<std::int64_t> before = std::exchange(it.unreplicated, std::nullopt);
      if (!bounds || !bounds->contains(partition) || !bounds->at(partition)) return true;
      const std::int64_t left = ends->at(partition) - bounds->at(partition)->high_watermark;
      it.unreplicated = left > 0 && left == before.value_or(left) ? left : 0;
      return it.state() != ReplicaState::not_replicating;
    });
    if (waiting.empty() || waited >= replication_time_max) break;
    const Duration pause = waited + milliseconds(100);
    waited += pause;
    co_await cluster.clock().sleep_until(cluster.clock().now() + pause);
  }
}

asio::awaitable<void> count_unreplicated(ClusterClient& cluster, ReplicaSurvey* survey) {
  std::map<std::int32_t, std::vector<const PartitionReplicas*>> by_leader;
  std::vector<std::int32_t> leaders;
  for (auto& entry : survey->partitions) {
    PartitionReplicas& it = entry.second;
    const bool is_alone = it.in_sync.size() == 1 && it.missing().empty();
    if (is_alone) it.unreplicated = 0;
    if (!it.leader_id || is_alone || survey->silent_brokers.contains(*it.leader_id)) continue;
    if (!by_leader.contains(*it.leader_id)) leaders.push_back(*it.leader_id);
    by_leader[*it.leader_id].push_back(&it);
  }
  LogEnds ends;
  const IndexedJob job = [&](std::size_t i) {
    return list_log_ends(cluster, leaders[i], &by_leader.at(leaders[i]), &ends);
  };
  co_await run_concurrently(leaders.size(), job);
  co_await watch_high_watermarks(cluster, &ends, survey);
}

}  // namespace

ReplicaState PartitionReplicas::state() const {
  if (!leader_id) return ReplicaState::no_leader;
  if (has_too_few_replicas) return ReplicaState::under_min_isr;
  const bool has_shrunk = !down.empty() || !out_of_sync.empty();
  if (has_shrunk && std::ssize(in_sync) + std::ssize(silent) < min_in_sync.value_or(0))
    return ReplicaState::under_min_isr;
  if (unreplicated.value_or(0) > 0) return ReplicaState::not_replicating;
  if (!has_shrunk && silent.empty()) return ReplicaState::in_sync;
  return min_in_sync && std::ssize(in_sync) >= *min_in_sync ? ReplicaState::under_replicated
                                                            : ReplicaState::unknown;
}

std::vector<std::int32_t> PartitionReplicas::missing() const {
  std::vector<std::int32_t> ids = down;
  ids.insert(ids.end(), out_of_sync.begin(), out_of_sync.end());
  ids.insert(ids.end(), silent.begin(), silent.end());
  if (ids.empty() && blocks_writes() && !has_too_few_replicas)
    for (const std::int32_t id : in_sync)
      if (id != leader_id) ids.push_back(id);
  std::ranges::sort(ids);
  return ids;
}

const PartitionReplicas* ReplicaSurvey::find(const TopicPartition& partition) const {
  const auto found = partitions.find(partition);
  return found == partitions.end() ? nullptr : &found->second;
}

const PartitionReplicas* ReplicaSurvey::log_of(const std::string& topic,
                                               const std::string& key) const {
  if (find({topic, 0}) == nullptr) return nullptr;
  const auto end = partitions.upper_bound({topic, std::numeric_limits<std::int32_t>::max() - 1});
  return find({topic, protocol::partition_for_key(key, std::prev(end)->first.partition + 1)});
}

std::vector<PartitionReplicas> ReplicaSurvey::at_least(ReplicaState state,
                                                       const std::string& topic) const {
  std::vector<PartitionReplicas> found;
  for (auto it = partitions.lower_bound({topic, 0});
       it != partitions.end() && it->first.topic == topic; ++it)
    if (it->second.state() >= state) found.push_back(it->second);
  return found;
}

Task<std::set<std::int32_t>> find_silent_brokers(ClusterClient& cluster) {
  const asio::any_io_executor executor = co_await asio::this_coro::executor;
  const Instant deadline =
      cluster.clock().now() +
      std::min(broker_fencing_time, cluster.options().connection.request_timeout);
  const std::vector<std::string> no_topics;
  std::optional<std::set<std::int32_t>> silent;
  while (true) {
    const auto metadata = co_await cluster.refresh_metadata(no_topics);
    if (!metadata) co_return metadata.error();
    std::vector<std::int32_t> ids;
    // If the only broker is silent, nobody is left to say that it was fenced.
    for (const auto& it : metadata->brokers)
      if (metadata->brokers.size() > 1 && (!silent || silent->contains(it.node_id)))
        ids.push_back(it.node_id);
    RollCall call{{ids.begin(), ids.end()}, ids.size(), Event(executor)};
    if (ids.empty() || (silent && cluster.clock().now() >= deadline)) co_return call.silent;
    const IndexedJob job = [&](std::size_t i) {
      if (i == 0) return end_roll_call(cluster, &call);
      return call_broker_once(cluster, ids[i - 1], &call);
    };
    co_await run_concurrently(ids.size() + 1, job);
    if (call.silent.empty()) co_return call.silent;
    silent = call.silent;
    co_await cluster.clock().sleep_until(cluster.clock().now() + slow_response);
  }
}

Task<ReplicaSurvey> survey_replicas(ClusterClient& cluster,
                                    std::optional<std::vector<std::string>> topics,
                                    std::set<std::int32_t> silent_brokers) {
  const auto metadata = co_await cluster.refresh_metadata(std::move(topics));
  if (!metadata) co_return metadata.error();
  ReplicaSurvey survey{std::move(silent_brokers)};
  for (const auto& topic : metadata->topics) {
    const std::string name = topic.name.value_or("");
    if (topic.error_code == protocol::ErrorCode::topic_authorization_failed)
      survey.hidden_topics.insert(name);
    for (const auto& it : topic.partitions)
      survey.partitions[{name, it.partition_index}] = listed_replicas(name, it, cluster, survey);
  }
  co_await read_min_in_sync(cluster, &survey);
  co_await count_unreplicated(cluster, &survey);
  co_return survey;
}

}  // namespace fencepost::client

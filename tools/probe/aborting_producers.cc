#include "tools/probe/aborting_producers.h"

#include <algorithm>
#include <functional>
#include <limits>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "client/admin/batched_scan.h"
#include "client/admin/transaction_admin.h"

namespace fencepost::tools::txn {

namespace {

constexpr std::size_t commit_places_max = 8;  // partitions to read for each producer

struct AbortingProducer {
  std::string transactional_id;
  std::int64_t since_ms = std::numeric_limits<std::int64_t>::max();  // the oldest of its tails
  std::int64_t committed_ms = -1;                                    // its last known commit
};
using AbortingProducers = std::map<std::int64_t, AbortingProducer>;  // by producer id

asio::awaitable<void> ask_coordinators(client::ClusterClient& cluster,
                                       AbortingProducers* producers) {
  client::TransactionFilter filter;
  for (const auto& entry : *producers) filter.producer_ids.push_back(entry.first);
  const auto listed = co_await client::list_transactions(cluster, filter);
  if (!listed) co_return;
  for (const client::CoordinatorTransactions& coordinator : *listed)
    for (const auto& it : coordinator.transactions) {
      const auto producer = producers->find(it.producer_id);
      if (producer == producers->end()) continue;
      producer->second.transactional_id = it.transactional_id;
      if (it.transaction_state.ends_with("Commit"))
        producer->second.committed_ms = std::numeric_limits<std::int64_t>::max();
    }
}

// Where the producer's last marker on a partition lies, if it is recent: just before `end`.
struct CommitPlace {
  TopicPartition partition;
  std::int64_t log_start = 0;
  std::int64_t end = 0;
};
using CommitPlaces = std::multimap<std::int64_t, CommitPlace, std::greater<>>;  // by last write

asio::awaitable<std::map<std::int64_t, CommitPlaces>> find_commit_places(
    client::ClusterClient& cluster, const AbortingProducers* producers,
    std::set<TopicPartition> partitions) {
  std::map<std::int64_t, CommitPlaces> places;
  const auto described = co_await client::describe_producers(
      cluster, std::vector(partitions.begin(), partitions.end()));
  if (!described) co_return places;
  partitions.clear();
  for (const client::PartitionProducers& partition : *described)
    for (const client::ActiveProducer& it : partition.producers) {
      const auto producer = producers->find(it.producer_id);
      // In an open transaction, the timestamp is a record's, which can be of any age.
      if (producer == producers->end() ||
          (it.current_txn_start_offset < 0 && it.last_timestamp < producer->second.since_ms))
        continue;
      places[it.producer_id].emplace(
          it.last_timestamp, CommitPlace{partition.partition, 0, it.current_txn_start_offset});
      partitions.insert(partition.partition);
    }
  if (places.empty()) co_return places;
  const auto bounds = co_await client::list_log_bounds(cluster, partitions);
  for (auto& entry : places) {
    CommitPlaces& own = entry.second;
    std::erase_if(own, [&bounds](const auto& it) {
      return !bounds || !bounds->contains(it.second.partition) || !bounds->at(it.second.partition);
    });
    while (own.size() > commit_places_max) own.erase(std::prev(own.end()));
    for (auto& [written_ms, it] : own) {
      it.log_start = bounds->at(it.partition)->log_start_offset;
      if (it.end < 0) it.end = bounds->at(it.partition)->high_watermark;
    }
  }
  co_return places;
}

client::LogScan commit_scan(const CommitPlace& place, std::int64_t reach, std::int64_t producer_id,
                            AbortingProducer* producer) {
  return {
      place.partition, std::max(place.end - reach, place.log_start),
      [=, end = place.end](const protocol::RecordBatchView& batch) {
        const protocol::RecordBatchHeader& header = batch.header();
        if (header.producer_id == producer_id && is_marker(batch, protocol::ControlType::commit))
          producer->committed_ms = std::max(producer->committed_ms, header.max_timestamp);
        return header.last_offset() + 1 < end;
      }};
}

// The partitions of all visible topics, without those that a request would wait for.
asio::awaitable<std::set<TopicPartition>> served_partitions(client::ClusterClient& cluster,
                                                            const client::ReplicaSurvey* survey) {
  std::set<TopicPartition> partitions;
  const auto metadata = co_await cluster.refresh_metadata(std::nullopt);
  if (!metadata) co_return partitions;
  for (const auto& topic : metadata->topics)
    for (const auto& it : topic.partitions)
      if (!topic.is_internal && it.leader_id >= 0 &&
          !std::ranges::contains(survey->silent_brokers, it.leader_id))
        partitions.insert({topic.name.value_or(""), it.partition_index});
  co_return partitions;
}

asio::awaitable<void> read_commits(client::ClusterClient& cluster, AbortingProducers* producers,
                                   std::set<TopicPartition> partitions,
                                   client::ReadBudget* budget) {
  const auto places = co_await find_commit_places(cluster, producers, std::move(partitions));
  for (const std::int64_t reach : {4, 256}) {  // in offsets; the first is cheap with large records
    std::vector<client::LogScan> scans;
    for (const auto& [id, own] : places)
      if (AbortingProducer& producer = producers->at(id); producer.committed_ms < producer.since_ms)
        for (const auto& entry : own)
          scans.push_back(commit_scan(entry.second, reach, id, &producer));
    co_await client::scan_logs(cluster, &scans, budget);
  }
}

}  // namespace

asio::awaitable<void> judge_aborting_producers(client::ClusterClient& cluster,
                                               const GroupChecks* checks, AbortedTails* tails,
                                               client::ReadBudget* budget) {
  AbortingProducers producers;
  std::set<TopicPartition> suspects;
  for (const GroupCheck& check : checks->groups)
    for (const client::PartitionLag& it : check.lag.partitions)
      if (const auto tail = tails->find(it.partition);
          tail != tails->end() && tail->second.is_suspect() &&
          (it.has_recent_marker || it.behind_transaction > 0))
        suspects.insert(it.partition);
  if (suspects.empty()) co_return;
  for (const TopicPartition& it : suspects) {
    std::int64_t& since_ms = producers[tails->at(it).aborts.back().producer_id].since_ms;
    since_ms = std::min(since_ms, tails->at(it).aborts.front().time_ms);
  }
  co_await ask_coordinators(cluster, &producers);
  if (std::ranges::any_of(producers, [](const auto& it) { return it.second.committed_ms < 0; })) {
    std::set<TopicPartition> others = co_await served_partitions(cluster, &checks->survey);
    for (const TopicPartition& it : suspects) others.erase(it);
    co_await read_commits(cluster, &producers, std::move(others), budget);
  }
  for (const TopicPartition& it : suspects) {
    AbortedTail& tail = tails->at(it);
    const AbortingProducer& producer = producers.at(tail.aborts.back().producer_id);
    tail.transactional_id = producer.transactional_id;
    tail.start_after(producer.committed_ms);
  }
}

}  // namespace fencepost::tools::txn

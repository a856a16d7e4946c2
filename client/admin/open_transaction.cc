#include "client/admin/open_transaction.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "client/admin/batched_scan.h"
#include "client/admin/coordinator_log.h"
#include "client/admin/open_records.h"
#include "client/admin/partitions.h"
#include "protocol/coordinator_partition.h"

namespace fencepost::client {

namespace {

HangingTransaction left_unchecked(HangingTransaction transaction, const Error& error) {
  transaction.is_certain = false;
  transaction.is_coordinator_unavailable = is_retriable(error);
  transaction.reason = error.text;
  return transaction;
}

struct OpenPartition {
  TopicPartition partition;
  ActiveProducer producer;
  std::int32_t first_epoch = producer.producer_epoch;
};

// A leader reports only a producer's newest epoch. After a lost marker, older records are open too.
LogScan first_epoch_scan(OpenPartition& open) {
  return {open.partition, open.producer.current_txn_start_offset,
          [&open](const protocol::RecordBatchView& batch) {
            if (batch.header().producer_id == open.producer.producer_id)
              open.first_epoch = batch.header().producer_epoch;
            return false;
          }};
}

asio::awaitable<std::int32_t> read_writing_epoch(ClusterClient& cluster,
                                                 const DescribedTransaction* ongoing,
                                                 ReadBudget* budget) {
  const auto& state = ongoing->state;
  const Result<std::vector<TopicPartition>> logs =
      co_await list_partitions(cluster, transaction_log_topic);
  if (!logs) co_return state.producer_epoch;
  const TopicPartition log{
      transaction_log_topic,
      protocol::partition_for_key(state.transactional_id, static_cast<std::int32_t>(logs->size()))};
  WantedHistories wanted;
  wanted.try_emplace(state.producer_id);
  Result<ProducerHistories> read = co_await read_coordinator_log(cluster, log, wanted, budget);
  if (!read) co_return state.producer_epoch;
  co_return writing_epoch(*ongoing, (*read)[state.producer_id]);
}

asio::awaitable<void> add_epoch_risks(ClusterClient& cluster, const DescribedTransaction* ongoing,
                                      const std::vector<OpenPartition>* open, ReadBudget* budget,
                                      FenceRisks* risks) {
  const auto is_earlier = [risks](std::int32_t epoch) { return epoch < risks->producer_epoch; };
  if (std::ranges::any_of(*open, is_earlier, &OpenPartition::first_epoch))
    risks->producer_epoch = co_await read_writing_epoch(cluster, ongoing, budget);
  for (const OpenPartition& it : *open) {
    if (is_earlier(it.first_epoch)) risks->with_earlier_records.push_back(it.partition);
    if (!is_earlier(it.producer.producer_epoch) &&
        it.producer.last_timestamp > risks->last_activity_ms)
      risks->last_activity_ms = it.producer.last_timestamp;
  }
}

}  // namespace

Task<std::vector<ActiveProducer>> open_producers(ClusterClient& cluster, TopicPartition partition,
                                                 ReadBudget* budget) {
  const std::vector<TopicPartition> partitions(1, partition);
  Result<std::vector<PartitionProducers>> described =
      co_await describe_producers(cluster, partitions);
  if (!described && described.error().kind == ErrorKind::unsupported_version)
    co_return co_await read_open_producers(cluster, partition, budget);
  if (!described) co_return described.error();
  PartitionProducers& only = described->front();
  if (only.failure) co_return *only.failure;
  std::erase_if(only.producers,
                [](const ActiveProducer& it) { return it.current_txn_start_offset < 0; });
  co_return std::move(only.producers);
}

Task<HangingTransaction> check_hanging(ClusterClient& cluster, TopicPartition partition,
                                       ActiveProducer producer, Duration age_min,
                                       std::int64_t now_ms, ReadBudget* budget) {
  HangingTransaction transaction{partition, producer, std::nullopt, ""};
  HangingScope scope;
  scope.partitions.insert(partition);
  scope.age_min = age_min;
  scope.includes_younger = true;
  const Result<HangingSearch> search = co_await find_hanging_transactions(cluster, scope, now_ms);
  if (search.ok()) {
    if (!search->could_not_ask.empty())
      co_return left_unchecked(transaction, *search->could_not_ask.front().failure);
    for (const HangingTransaction& it : all_open(*search))
      if (it.producer.current_txn_start_offset == producer.current_txn_start_offset) co_return it;
    co_return transaction;
  }
  if (search.error().kind != ErrorKind::unsupported_version)
    co_return left_unchecked(transaction, search.error());
  const Result<std::optional<DescribedTransaction>> logged =
      co_await find_in_coordinator_logs(cluster, producer.producer_id, budget);
  if (!logged) {
    if (logged.error().kind == ErrorKind::refused && logged.error() != read_limit_reached())
      transaction.missing_acl = "READ on Topic __transaction_state";
    co_return left_unchecked(transaction, logged.error());
  }
  transaction.described = *logged;
  transaction.reason = "no coordinator's log has the producer id";
  if (transaction.described) {
    transaction.transactional_id = transaction.described->state.transactional_id;
    transaction.reason = why_hanging(partition, producer, *transaction.described);
  }
  co_return transaction;
}

Task<FenceRisks> find_fence_risks(ClusterClient& cluster, const DescribedTransaction& transaction,
                                  ReadBudget* budget) {
  std::vector<DescribedTransaction> one(1, transaction);
  const auto risks = co_await find_all_fence_risks(cluster, std::move(one), budget);
  if (!risks) co_return risks.error();
  co_return risks->front();
}

Task<std::vector<FenceRisks>> find_all_fence_risks(ClusterClient& cluster,
                                                   std::vector<DescribedTransaction> transactions,
                                                   ReadBudget* budget) {
  std::vector<FenceRisks> risks(transactions.size());
  std::map<std::int64_t, std::set<TopicPartition>> held;  // by producer id
  HangingScope scope;
  scope.age_min = Duration::max();  // Only the leaders' view is needed.
  for (std::size_t i = 0; i < risks.size(); ++i) {
    const auto& state = transactions[i].state;
    risks[i].producer_epoch = state.producer_epoch;
    const std::vector<TopicPartition> partitions = transaction_partitions(transactions[i]);
    if (state.transaction_state != "Ongoing" || partitions.empty()) continue;
    risks[i].last_activity_ms = state.transaction_start_time_ms;
    held[state.producer_id].insert(partitions.begin(), partitions.end());
    scope.partitions.insert(partitions.begin(), partitions.end());
  }
  if (held.empty()) co_return risks;
  const Result<HangingSearch> search = co_await find_hanging_transactions(cluster, scope, 0);
  if (!search) co_return search.error();
  std::set<TopicPartition> leaderless;
  for (const PartitionProducers& it : search->could_not_ask)
    if (it.failure && is_retriable(*it.failure)) leaderless.insert(it.partition);
  std::map<std::int64_t, std::vector<OpenPartition>> open;
  for (const HangingTransaction& it : all_open(*search))
    if (held[it.producer.producer_id].contains(it.partition))
      open[it.producer.producer_id].push_back({it.partition, it.producer});
  std::vector<LogScan> scans;
  for (auto& entry : open)
    for (OpenPartition& it : entry.second) scans.push_back(first_epoch_scan(it));
  co_await scan_logs(cluster, &scans, budget);
  for (std::size_t i = 0; i < risks.size(); ++i) {
    const std::int64_t id = transactions[i].state.producer_id;
    for (const TopicPartition& it : held[id])
      if (leaderless.contains(it)) risks[i].leaderless.push_back(it);
    co_await add_epoch_risks(cluster, &transactions[i], &open[id], budget, &risks[i]);
  }
  co_return risks;
}

}  // namespace fencepost::client

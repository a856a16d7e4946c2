#include "client/admin/transaction_admin.h"

#include <algorithm>
#include <iterator>
#include <map>

#include "client/admin/markers.h"
#include "client/routing/explained.h"
#include "client/routing/retry.h"

namespace fencepost::client {

using protocol::ErrorCode;

namespace {

Error lacks(std::string what) {
  return {ErrorKind::malformed, "the response lacks " + std::move(what)};
}

void add_partition(std::vector<protocol::DescribeProducersRequest::TopicRequest>& topics,
                   const TopicPartition& partition) {
  auto topic = std::ranges::find(topics, partition.topic,
                                 &protocol::DescribeProducersRequest::TopicRequest::name);
  if (topic == topics.end()) {
    topic = topics.emplace(topics.end());
    topic->name = partition.topic;
  }
  topic->partition_indexes.push_back(partition.partition);
}

Task<void> learn_brokers(ClusterClient& cluster) {
  std::optional<std::vector<std::string>> no_topics(std::in_place);
  Result<protocol::MetadataResponse> metadata = co_await cluster.refresh_metadata(no_topics);
  if (!metadata) co_return metadata.error();
  co_return Result<void>();
}

Task<std::shared_ptr<Connection>> replica_of(ClusterClient& cluster, TopicPartition partition,
                                             std::optional<std::int32_t> broker_id) {
  if (broker_id.has_value()) co_return co_await cluster.broker(*broker_id);
  co_return co_await cluster.leader_of(partition);
}

// Of partitions that have one leader, or of one broker's replicas.
Task<std::vector<PartitionProducers>> describe_at_once(ClusterClient& cluster,
                                                       std::vector<TopicPartition> partitions,
                                                       std::optional<std::int32_t> broker_id) {
  Result<std::shared_ptr<Connection>> broker =
      co_await replica_of(cluster, partitions.front(), broker_id);
  if (!broker) co_return broker.error();
  protocol::DescribeProducersRequest request;
  for (const TopicPartition& partition : partitions) add_partition(request.topics, partition);
  Result<protocol::DescribeProducersResponse> response =
      co_await broker.value()->call(std::move(request));
  if (!response) co_return response.error();
  std::vector<PartitionProducers> all;
  for (auto& topic : response->topics)
    for (auto& answer : topic.partitions) {
      PartitionProducers& one = all.emplace_back();
      one.partition = TopicPartition{topic.name, answer.partition_index};
      one.producers = std::move(answer.active_producers);
      if (answer.error_code != ErrorCode::none)
        one.failure =
            error_of("DescribeProducers of " + to_string(one.partition), answer.error_code);
    }
  if (all.size() != partitions.size()) co_return lacks("a requested partition");
  co_return all;
}

protocol::ErrorCode state_error(const DescribedTransaction& described) {
  return described.state.error_code;
}

Task<DescribedTransaction> describe_once(ClusterClient& cluster, std::string transactional_id,
                                         CallOptions options) {
  protocol::DescribeTransactionsRequest request;
  request.transactional_ids.push_back(transactional_id);
  Result<std::shared_ptr<Connection>> coordinator =
      co_await cluster.coordinator_of(CoordinatorType::transaction, transactional_id, options);
  if (!coordinator) co_return coordinator.error();
  Result<protocol::DescribeTransactionsResponse> response =
      co_await coordinator.value()->call(std::move(request));
  if (!response) co_return response.error();
  if (response->transaction_states.empty()) co_return lacks("transaction " + transactional_id);
  DescribedTransaction described;
  described.state = std::move(response->transaction_states.front());
  for (const auto& [id, address] : cluster.brokers())
    if (to_string(address) == coordinator.value()->address()) described.coordinator_id = id;
  co_return described;
}

}  // namespace

Task<std::vector<CoordinatorTransactions>> list_transactions(ClusterClient& cluster,
                                                             TransactionFilter filter) {
  Result<void> known = co_await learn_brokers(cluster);
  if (!known) co_return known.error();
  protocol::ListTransactionsRequest request;
  request.state_filters = std::move(filter.states);
  request.producer_id_filters = std::move(filter.producer_ids);
  request.duration_filter = filter.duration_ms;
  request.transactional_id_pattern = std::move(filter.transactional_id_pattern);
  std::vector<std::int32_t> broker_ids;
  for (const auto& [id, address] : cluster.brokers()) broker_ids.push_back(id);
  std::vector<CoordinatorTransactions> all;
  for (const std::int32_t id : broker_ids) {
    Result<protocol::ListTransactionsResponse> response =
        co_await call_once_loaded(cluster, id, request);
    if (!response && !is_retriable(response.error())) co_return response.error();
    CoordinatorTransactions& one = all.emplace_back();
    one.broker_id = id;
    if (!response) {
      one.failure = response.error();
      continue;
    }
    if (response->error_code != ErrorCode::none)
      one.failure =
          error_of("ListTransactions of broker " + std::to_string(id), response->error_code);
    one.unknown_states = std::move(response->unknown_state_filters);
    one.transactions = std::move(response->transaction_states);
  }
  co_return all;
}

std::vector<TopicPartition> transaction_partitions(const DescribedTransaction& transaction) {
  std::vector<TopicPartition> partitions;
  for (const auto& topic : transaction.state.topics)
    for (const std::int32_t index : topic.partitions) partitions.push_back({topic.topic, index});
  return partitions;
}

Task<DescribedTransaction> describe_transaction(ClusterClient& cluster,
                                                std::string transactional_id) {
  if (cluster.brokers().empty()) {  // they name the coordinator
    Result<void> known = co_await learn_brokers(cluster);
    if (!known) co_return known.error();
  }
  RetryPolicy policy = within_request_timeout(cluster);
  const Attempt<DescribedTransaction> attempt = [&](bool fresh_lookup) {
    CallOptions options;
    options.fresh_lookup = fresh_lookup;
    return describe_once(cluster, transactional_id, options);
  };
  co_return co_await run_with_retries(cluster.clock(), policy, cluster.seed(), attempt,
                                      state_error);
}

Task<std::vector<PartitionProducers>> describe_producers(ClusterClient& cluster,
                                                         std::vector<TopicPartition> partitions,
                                                         std::optional<std::int32_t> broker_id) {
  std::vector<PartitionProducers> all;
  // By leader: a broker that cannot be reached is waited for once. One that is named is asked for
  // all, whoever leads them.
  std::map<Address, std::vector<TopicPartition>> groups;
  for (const TopicPartition& partition : partitions) {
    Result<Leader> leader = Leader();
    if (!broker_id.has_value()) leader = co_await cluster.find_leader(partition);
    if (!leader && !is_retriable(leader.error())) co_return leader.error();
    if (leader.ok())
      groups[leader->address].push_back(partition);
    else
      all.push_back({partition, leader.error(), {}});
  }
  for (const auto& [address, group] : groups) {
    Result<std::vector<PartitionProducers>> described =
        co_await describe_at_once(cluster, group, broker_id);
    if (!described && !is_retriable(described.error())) co_return described.error();
    if (described.ok())
      std::ranges::move(*described, std::back_inserter(all));
    else
      for (const TopicPartition& partition : group)
        all.push_back({partition, described.error(), {}});
  }
  co_return all;
}

Task<ErrorCode> write_abort_marker(ClusterClient& cluster, AbortMarker marker) {
  return write_marker(cluster, std::move(marker), MarkerType::abort);
}

}  // namespace fencepost::client

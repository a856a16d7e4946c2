#include "tools/txn/tables.h"

#include "protocol/base/text.h"

namespace fencepost::tools {

namespace {

// A value that only sometimes exists.
Cell none_if(bool is_absent, std::int64_t value) {
  return is_absent ? Cell() : Cell(value);
}

std::vector<std::string> partitions_of(
    const protocol::DescribeTransactionsResponse::TransactionState& state) {
  std::vector<std::string> partitions;
  for (const auto& topic : state.topics)
    for (const std::int32_t partition : topic.partitions)
      partitions.push_back(topic.topic + "-" + std::to_string(partition));
  return partitions;
}

}  // namespace

Table list_table(const std::vector<client::CoordinatorTransactions>& coordinators) {
  Table table{{"TransactionalId", "Coordinator", "ProducerId", "TransactionState"}, {}};
  for (const auto& coordinator : coordinators)
    for (const auto& transaction : coordinator.transactions)
      table.rows.push_back({transaction.transactional_id, coordinator.broker_id,
                            transaction.producer_id, transaction.transaction_state});
  return table;
}

Table describe_table(const std::vector<client::DescribedTransaction>& transactions,
                     std::int64_t now_ms) {
  Table table{{"CoordinatorId", "TransactionalId", "ProducerId", "ProducerEpoch",
               "TransactionState", "TransactionTimeoutMs", "CurrentTransactionStartTimeMs",
               "TransactionDurationMs", "TopicPartitions"},
              {}};
  for (const auto& [coordinator_id, state] : transactions) {
    const std::int64_t start = state.transaction_start_time_ms;
    table.rows.push_back({coordinator_id, state.transactional_id, state.producer_id,
                          state.producer_epoch, state.transaction_state,
                          state.transaction_timeout_ms, none_if(start < 0, start),
                          none_if(start < 0, now_ms - start), partitions_of(state)});
  }
  return table;
}

Table producers_table(const client::PartitionProducers& partition) {
  Table table{{"ProducerId", "ProducerEpoch", "LatestCoordinatorEpoch", "LastSequence",
               "LastTimestamp", "CurrentTransactionStartOffset"},
              {}};
  for (const auto& producer : partition.producers)
    table.rows.push_back(
        {producer.producer_id, producer.producer_epoch,
         none_if(producer.coordinator_epoch < 0, producer.coordinator_epoch),
         producer.last_sequence, producer.last_timestamp,
         none_if(producer.current_txn_start_offset < 0, producer.current_txn_start_offset)});
  return table;
}

Table hanging_table(const std::vector<client::HangingTransaction>& transactions,
                    std::int64_t now_ms) {
  Table table{
      {"Topic", "Partition", "ProducerId", "ProducerEpoch", "CoordinatorEpoch", "StartOffset",
       "LastTimestamp", "DurationMinutes", "TransactionalId", "IsCertain", "Reason"},
      {}};
  for (const auto& hanging : transactions) {
    const auto& producer = hanging.producer;
    table.rows.push_back({hanging.partition.topic, hanging.partition.partition,
                          producer.producer_id, producer.producer_epoch, producer.coordinator_epoch,
                          producer.current_txn_start_offset, producer.last_timestamp,
                          (now_ms - producer.last_timestamp) / 60000,
                          hanging.transactional_id ? Cell(*hanging.transactional_id) : Cell(),
                          hanging.is_certain, hanging.reason});
  }
  return table;
}

Table with_assessments(Table table, const std::vector<client::Assessment>& assessments) {
  table.columns.insert(table.columns.end(), {"Decision", "Records", "IsCountExact", "Evidence"});
  for (std::size_t i = 0; i < table.rows.size(); ++i) {
    const auto& [finding, records] = assessments.at(i);
    table.rows[i].insert(table.rows[i].end(), {std::string(to_string(finding.decision)),
                                               records.count, !records.failure, finding.evidence});
  }
  return table;
}

std::string why_not_open(const client::DescribedTransaction& transaction) {
  const auto& state = transaction.state;
  const std::string what = state.transactional_id + " is " + state.transaction_state + ": ";
  if (state.transaction_state != "PrepareCommit" && state.transaction_state != "PrepareAbort")
    return what + "it has no open transaction";
  const std::vector<std::string> partitions = partitions_of(state);
  const std::string missing = partitions.empty() ? "" : " to " + join(partitions, ", ");
  return what + "already decided; its coordinator " + std::to_string(transaction.coordinator_id) +
         " still has to write markers" + missing + "; check their leaders";
}

}  // namespace fencepost::tools

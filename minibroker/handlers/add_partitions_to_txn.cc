// AddPartitionsToTxn: looks at the partitions; the coordinator decides about the transaction, see
// transaction/add_partitions.cc.
#include <algorithm>

#include "minibroker/base/partition_map.h"
#include "minibroker/handlers/authorization.h"
#include "minibroker/handlers/error_answers.h"
#include "minibroker/handlers/handlers.h"

namespace fencepost::minibroker::handlers {

using namespace protocol;

namespace {

using Topics = std::vector<AddPartitionsToTxnRequest::AddPartitionsToTxnTopic>;
using TopicResults = std::vector<AddPartitionsToTxnResponse::AddPartitionsToTxnTopicResult>;

// A client reaches the offsets partition of a group only through AddOffsetsToTxn.
ErrorCode check(const Turn& turn, const RequestContext& context, const TopicPartition& partition,
                bool is_from_client) {
  const bool is_denied = is_internal_topic(partition.topic) ||
                         !allows_topic(turn, context, Operation::write, partition.topic);
  if (is_from_client && is_denied) return ErrorCode::topic_authorization_failed;
  return turn.controller.find_partition(partition) == nullptr
             ? ErrorCode::unknown_topic_or_partition
             : ErrorCode::none;
}

TopicResults not_attempted(const Topics& topics) {
  TopicResults results;
  for (const auto& topic : topics) {
    auto& answered = results.emplace_back();
    answered.name = topic.name;
    for (const std::int32_t index : topic.partitions)
      answered.results_by_partition.push_back({index, ErrorCode::operation_not_attempted, {}});
  }
  return results;
}

// The answer when any partition is bad: nothing is added, and the good ones are told that they were
// not attempted. Nothing when all are good.
std::optional<TopicResults> refuse_bad(const Turn& turn, const RequestContext& context,
                                       const Topics& topics, bool is_from_client) {
  std::optional<TopicResults> results;
  for (std::size_t i = 0; i < topics.size(); ++i)
    for (std::size_t j = 0; j < topics[i].partitions.size(); ++j) {
      const TopicPartition partition{topics[i].name, topics[i].partitions[j]};
      const ErrorCode error = check(turn, context, partition, is_from_client);
      if (error == ErrorCode::none) continue;
      if (!results) results = not_attempted(topics);
      (*results)[i].results_by_partition[j].partition_error_code = error;
    }
  if (results)
    make_map(*results,
             &AddPartitionsToTxnResponse::AddPartitionsToTxnTopicResult::results_by_partition,
             &AddPartitionsToTxnResponse::AddPartitionsToTxnPartitionResult::partition_index);
  return results;
}

}  // namespace

void add_partitions_to_txn(Broker& broker, Turn& turn, const RequestContext& context,
                           const AddPartitionsToTxnRequest& request) {
  if (context.api_version < 4) {
    if (!allows_transactional_id(turn, context, Operation::write,
                                 request.v3_and_below_transactional_id))
      return broker.reply(context,
                          error_response(request, context.api_version,
                                         ErrorCode::transactional_id_authorization_failed));
    if (auto refused = refuse_bad(turn, context, request.v3_and_below_topics, true)) {
      AddPartitionsToTxnResponse response;
      response.results_by_topic_v3_and_below = std::move(*refused);
      return broker.reply(context, response);
    }
    return broker.transactions().add_partitions_to_txn(context, request, turn.now);
  }
  // Only brokers ask for many transactions.
  if (!allows_cluster(turn, context, Operation::cluster_action))
    return broker.reply(context, error_response(request, context.api_version,
                                                ErrorCode::cluster_authorization_failed));
  // Kafka answers when the last of them has its result: here never.
  if (request.transactions.empty()) return broker.leave_unanswered(context);
  AddPartitionsToTxnRequest good;
  std::vector<AddPartitionsToTxnResponse::AddPartitionsToTxnResult> refused;
  for (const auto& transaction : request.transactions) {
    if (auto results = refuse_bad(turn, context, transaction.topics, false))
      refused.push_back({transaction.transactional_id, std::move(*results), {}});
    else
      good.transactions.push_back(transaction);
  }
  broker.transactions().add_partitions_to_txn(context, std::move(good), turn.now,
                                              std::move(refused));
}

}  // namespace fencepost::minibroker::handlers

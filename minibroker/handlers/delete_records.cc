// DeleteRecords: moves the log start. The leader's own log decides; followers hear of it with their
// next fetch, and tell where they begin with the one after that, which is waited for.
#include <algorithm>

#include "minibroker/base/partition_map.h"
#include "minibroker/handlers/authorization.h"
#include "minibroker/handlers/handlers.h"
#include "minibroker/handlers/partition_checks.h"

namespace fencepost::minibroker::handlers {

using namespace protocol;

namespace {

constexpr std::int64_t up_to_high_watermark = -1;

// Where the log begins that begins first, the leader's or that of a follower that is alive.
std::int64_t low_watermark(const Turn& turn, const Replica& replica) {
  std::int64_t lowest = replica.log.log_start_offset();
  for (const BrokerAddress& address : turn.controller.brokers())
    if (const auto follower = replica.followers.find(address.id);
        follower != replica.followers.end())
      lowest = std::min(lowest, follower->second.log_start_offset);
  return lowest;
}

// `offset` becomes the one that was meant.
ErrorCode delete_before(Broker& broker, const Turn& turn, const TopicPartition& partition,
                        std::int64_t& offset) {
  if (turn.controller.find_partition(partition) == nullptr)
    return ErrorCode::unknown_topic_or_partition;
  if (is_internal_topic(partition.topic)) return ErrorCode::invalid_topic_exception;
  ErrorCode error = ErrorCode::none;
  Replica* replica = find_leader(broker, turn, partition, -1, error);
  if (replica == nullptr) return error;
  if (!replica->log.settings().cleanup.deletes) return ErrorCode::policy_violation;
  if (offset == up_to_high_watermark) offset = replica->log.high_watermark();
  if (offset < 0) return ErrorCode::offset_out_of_range;
  error = replica->log.delete_records_before(offset);
  if (error != ErrorCode::none) return error;
  broker.on_start_moved(partition, replica->log, turn.now);
  return error;
}

// Takes note of the partitions of which no replica has the records any more; true when all are.
bool is_done(Broker& broker, const Turn& turn, DeletionOperation& operation) {
  std::erase_if(operation.tasks, [&](const DeletionOperation::Task& task) {
    auto& answer = operation.response.topics[task.slot.first].partitions[task.slot.second];
    ErrorCode error = ErrorCode::none;
    const Replica* replica = find_leader(broker, turn, task.partition, -1, error);
    answer.low_watermark = replica == nullptr ? -1 : low_watermark(turn, *replica);
    if (replica != nullptr && answer.low_watermark < task.offset) return false;
    answer.error_code = error;
    return true;
  });
  return operation.tasks.empty();
}

}  // namespace

// The answers are those of a request whose time has run out, until something else is known.
void delete_records(Broker& broker, Turn& turn, const RequestContext& context,
                    const DeleteRecordsRequest& request) {
  DeletionOperation& operation = broker.deletions()[broker.next_operation()];
  operation.request = context;
  operation.deadline = turn.now + milliseconds(request.timeout_ms);
  auto topics = request.topics;
  make_map(topics, &DeleteRecordsRequest::DeleteRecordsTopic::partitions,
           &DeleteRecordsRequest::DeleteRecordsPartition::partition_index);
  for (const auto& topic : topics) {
    auto& answered = operation.response.topics.emplace_back();
    answered.name = topic.name;
    const bool is_allowed = allows_topic(turn, context, Operation::delete_, topic.name);
    for (const auto& wanted : topic.partitions) {
      const AnswerSlot slot{operation.response.topics.size() - 1, answered.partitions.size()};
      auto& answer = answered.partitions.emplace_back();
      answer.partition_index = wanted.partition_index;
      answer.low_watermark = -1;
      const TopicPartition partition{topic.name, wanted.partition_index};
      std::int64_t offset = wanted.offset;
      answer.error_code = is_allowed ? delete_before(broker, turn, partition, offset)
                                     : ErrorCode::topic_authorization_failed;
      if (answer.error_code != ErrorCode::none) continue;
      answer.error_code = ErrorCode::request_timed_out;
      operation.tasks.push_back({slot, partition, offset});
    }
  }
}

void answer_deletions(Broker& broker, const Turn& turn) {
  std::vector<OperationId> answered;
  for (auto& [id, operation] : broker.deletions())
    if (is_done(broker, turn, operation) || operation.deadline <= turn.now) answered.push_back(id);
  for (const OperationId id : answered) {
    const auto deletion = broker.deletions().extract(id);
    broker.reply(deletion.mapped().request, deletion.mapped().response);
  }
}

}  // namespace fencepost::minibroker::handlers

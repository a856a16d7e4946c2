// WriteTxnMarkers: from the transaction coordinator, or from an operator who ends a hanging
// transaction. A marker is answered when it is replicated, and on an offsets partition when the
// group's offsets are decided.
#include <algorithm>

#include "minibroker/base/partition_map.h"
#include "minibroker/behaviours.h"
#include "minibroker/handlers/authorization.h"
#include "minibroker/handlers/error_answers.h"
#include "minibroker/handlers/handlers.h"

namespace fencepost::minibroker::handlers {

using namespace protocol;

namespace {

using Marker = WriteTxnMarkersRequest::WritableTxnMarker;

WriteTxnMarkersResponse::WritableTxnMarkerPartitionResult& answer_at(MarkerOperation& operation,
                                                                     const AnswerSlot& slot) {
  return operation.response.markers[slot.first].topics[slot.second].partitions[slot.third];
}

// By producer: markers of the same one are answered together.
void reply(Broker& broker, const RequestContext& context, WriteTxnMarkersResponse each) {
  WriteTxnMarkersResponse response;
  for (auto& marker : each.markers) {
    auto same = std::ranges::find(response.markers, marker.producer_id,
                                  &WriteTxnMarkersResponse::WritableTxnMarkerResult::producer_id);
    if (same == response.markers.end())
      response.markers.push_back(std::move(marker));
    else
      std::ranges::move(marker.topics, std::back_inserter(same->topics));
  }
  for (auto& marker : response.markers)
    make_map(marker.topics, &WriteTxnMarkersResponse::WritableTxnMarkerTopicResult::partitions,
             &WriteTxnMarkersResponse::WritableTxnMarkerPartitionResult::partition_index);
  std::erase_if(response.markers, [](const auto& marker) { return marker.topics.empty(); });
  broker.reply(context, response);
}

void finish_if_answered(Broker& broker, OperationId id) {
  const auto found = broker.markers().find(id);
  if (found == broker.markers().end() || found->second.unanswered > 0) return;
  MarkerOperation operation = std::move(found->second);
  broker.markers().erase(found);
  reply(broker, operation.request, std::move(operation.response));
}

ErrorCode append(Broker& broker, Turn& turn, OperationId id, const Marker& marker,
                 const TopicPartition& partition, const AnswerSlot& slot) {
  ErrorCode error = ErrorCode::none;
  Replica* replica = broker.replicas().leader(partition, error);
  if (replica == nullptr) return error;
  // The coordinator of Kafka 4 writes these markers itself, and not before it has read its log.
  const bool is_coordinated =
      broker.era().has_new_group_coordinator && partition.topic == consumer_offsets_topic;
  if (is_coordinated && !broker.groups().has_loaded(partition.partition))
    return ErrorCode::not_leader_or_follower;
  if (!is_coordinated) error = Replicas::check_in_sync(*replica);
  if (error != ErrorCode::none) return error;
  if (marker.producer_epoch < no_producer_epoch) return ErrorCode::invalid_producer_epoch;
  const MarkerRequest request{marker.transaction_result ? ControlType::commit : ControlType::abort,
                              marker.producer_id, marker.producer_epoch, marker.coordinator_epoch,
                              marker.transaction_version};
  broker.reach(turn, "before", "marker", to_string(partition));
  const AppendOutcome outcome =
      replica->log.append_marker(request, replica->leader_epoch, broker.time_of_day(turn.now));
  if (!outcome.ok()) return outcome.error;
  broker.replicas().note_for_observers(partition);
  broker.reach(turn, "after", "marker", to_string(partition));
  broker.replicas().on_appended(partition, *replica);
  ReplicationWait wait{partition,
                       replica->leader_epoch,
                       outcome.base_offset,
                       outcome.last_offset + 1,
                       turn.now + broker.settings().request_timeout,
                       MarkerWait{id, slot}};
  if (is_coordinated && broker.era().has(behaviour::times_markers_like_commits))
    wait.deadline = turn.now + broker.settings().offsets_commit_timeout;
  if (partition.topic == consumer_offsets_topic) {
    // The coordinator of Kafka 4 decides even when the answer could not wait for it.
    ReplicationWait decision = wait;
    if (is_coordinated) decision.deadline.reset();
    decision.owner = OffsetsDecisionWait{marker.producer_id, marker.transaction_result};
    broker.replicas().wait(std::move(decision), *replica);
    if (is_coordinated)
      broker.replicas().wait_for_group_log(partition,
                                           broker.groups().note_marker(partition.partition));
  }
  broker.replicas().wait(std::move(wait), *replica);
  return ErrorCode::none;
}

// Kafka stumbles over a marker that it cannot write, when it comes to it.
bool cannot_be_written(Broker& broker, const Marker& marker) {
  const bool is_for_nobody = marker.producer_id <= no_producer_id ||
                             marker.producer_epoch == no_producer_epoch ||
                             marker.transaction_version < 0;
  const auto is_here = [&](const auto& topic) {
    return std::ranges::any_of(topic.partition_indexes, [&](std::int32_t index) {
      return broker.replicas().find({topic.name, index}) != nullptr;
    });
  };
  return is_for_nobody && std::ranges::any_of(marker.topics, is_here);
}

}  // namespace

void write_txn_markers(Broker& broker, Turn& turn, const RequestContext& context,
                       const WriteTxnMarkersRequest& request) {
  const bool is_allowed = allows_cluster(turn, context, Operation::cluster_action) ||
                          (broker.era().takes_markers_from_operators &&
                           allows_cluster(turn, context, Operation::alter));
  if (!is_allowed)
    return reply(
        broker, context,
        error_response(request, context.api_version, ErrorCode::cluster_authorization_failed));
  const OperationId id = broker.next_operation();
  MarkerOperation& operation = broker.markers()[id];
  operation.request = context;
  for (const Marker& marker : request.markers) {
    if (cannot_be_written(broker, marker)) {
      broker.markers().erase(id);
      return reply(broker, context,
                   error_response(request, context.api_version, ErrorCode::unknown_server_error));
    }
    auto& marker_answer = operation.response.markers.emplace_back();
    marker_answer.producer_id = marker.producer_id;
    for (const auto& topic : marker.topics) {
      auto& topic_answer = marker_answer.topics.emplace_back();
      topic_answer.name = topic.name;
      for (std::int32_t index : topic.partition_indexes) {
        if (operation.unanswered > 0)
          broker.reach(turn, "between", "markers", to_string(TopicPartition{topic.name, index}));
        const AnswerSlot slot{operation.response.markers.size() - 1,
                              marker_answer.topics.size() - 1, topic_answer.partitions.size()};
        topic_answer.partitions.emplace_back().partition_index = index;
        const ErrorCode error = append(broker, turn, id, marker, {topic.name, index}, slot);
        if (error == ErrorCode::none)
          ++operation.unanswered;
        else
          answer_at(operation, slot).error_code = error;
      }
    }
  }
  finish_if_answered(broker, id);
}

void on_offsets_decided(Broker& broker, Turn& turn, const OffsetsDecisionWait& wait,
                        const TopicPartition& partition) {
  broker.reach(turn, "before", "offsets_visible", to_string(partition));
  broker.groups().on_marker(partition.partition, wait.producer_id, wait.is_commit);
  broker.reach(turn, "after", "offsets_visible", to_string(partition));
}

void on_marker_replicated(Broker& broker, const MarkerWait& wait, ErrorCode error) {
  const auto found = broker.markers().find(wait.operation);
  if (found == broker.markers().end()) return;
  if (error != ErrorCode::none) answer_at(found->second, wait.slot).error_code = error;
  --found->second.unanswered;
  finish_if_answered(broker, wait.operation);
}

}  // namespace fencepost::minibroker::handlers

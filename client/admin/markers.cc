#include "client/admin/markers.h"

#include "protocol/messages/write_txn_markers.h"
#include "protocol/reader.h"
#include "protocol/writer.h"

namespace fencepost::client {

namespace {

Error marker_response_lacks(const TopicPartition& partition) {
  return malformed("the WriteTxnMarkers response lacks " + to_string(partition));
}

// Kafka 4.0 removed version 0 from the schema that the codec follows.
Task<protocol::ErrorCode> write_marker_v0(Connection& leader, AbortMarker target, MarkerType type) {
  protocol::Writer writer;
  writer.array_length(1, false);
  writer.int64(target.producer_id);
  writer.int16(target.producer_epoch);
  writer.boolean(type == MarkerType::commit);
  writer.array_length(1, false);
  writer.string_length(static_cast<std::int32_t>(target.partition.topic.size()), false);
  writer.raw(target.partition.topic);
  writer.array_length(1, false);
  writer.int32(target.partition.partition);
  writer.int32(target.coordinator_epoch);
  const Frame body = writer.finish();
  const Result<SharedBytes> response =
      co_await leader.exchange(protocol::ApiKey::write_txn_markers, 0, body);
  if (!response) co_return response.error();
  protocol::Reader reader(*response);
  const bool is_expected = reader.int32() == 1 && reader.int64() == target.producer_id &&
                           reader.int32() == 1 &&
                           reader.text(reader.uint16()) == target.partition.topic &&
                           reader.int32() == 1 && reader.int32() == target.partition.partition;
  const auto code = static_cast<protocol::ErrorCode>(reader.int16());
  if (!is_expected || reader.failed()) co_return marker_response_lacks(target.partition);
  co_return code;
}

}  // namespace

Task<protocol::ErrorCode> write_marker(ClusterClient& cluster, AbortMarker target,
                                       MarkerType type) {
  const Result<std::shared_ptr<Connection>> leader = co_await cluster.leader_of(target.partition);
  if (!leader) co_return leader.error();
  const protocol::Versions offered = (*leader)->versions_of(protocol::ApiKey::write_txn_markers);
  if (!offered.is_empty() && offered.last == 0)
    co_return co_await write_marker_v0(**leader, target, type);
  protocol::WriteTxnMarkersRequest request;
  auto& marker = request.markers.emplace_back();
  marker.producer_id = target.producer_id;
  marker.producer_epoch = target.producer_epoch;
  marker.coordinator_epoch = target.coordinator_epoch;
  marker.transaction_result = type == MarkerType::commit;
  auto& topic = marker.topics.emplace_back();
  topic.name = target.partition.topic;
  topic.partition_indexes.push_back(target.partition.partition);
  const Result<protocol::WriteTxnMarkersResponse> response =
      co_await (*leader)->call(std::move(request));
  if (!response) co_return response.error();
  if (response->markers.empty() || response->markers.front().topics.empty() ||
      response->markers.front().topics.front().partitions.empty())
    co_return marker_response_lacks(target.partition);
  co_return response->markers.front().topics.front().partitions.front().error_code;
}

}  // namespace fencepost::client

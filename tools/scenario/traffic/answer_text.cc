// One overload an answer: its error name first, then what it gave.
#include <fmt/format.h>

#include "client/routing/response_error.h"
#include "protocol/base/utf8.h"
#include "protocol/codec.h"
#include "protocol/records/record_batch.h"
#include "tools/scenario/language/request/response_fields.h"
#include "tools/scenario/traffic/shown_apis.h"
#include "tools/scenario/traffic/wire_text.h"

namespace fencepost::scenario {

namespace {

using namespace protocol;  // the messages
using client::first_error;

// Messages of which only the error matters.
template <class Message>
std::string line_of(const Message& it, const TopicNames&) {
  return to_string(first_error(it));
}

std::string line_of(const InitProducerIdResponse& it, const TopicNames&) {
  if (it.error_code != ErrorCode::none) return to_string(it.error_code);
  return fmt::format("NONE producer {}/{}", it.producer_id, it.producer_epoch);
}

std::string line_of(const EndTxnResponse& it, const TopicNames&) {
  if (it.error_code != ErrorCode::none || it.producer_id < 0) return to_string(it.error_code);
  return fmt::format("NONE next producer {}/{}", it.producer_id, it.producer_epoch);
}

std::string line_of(const ProduceResponse& it, const TopicNames&) {
  std::string line = to_string(first_error(it));
  for (const auto& topic : it.responses)
    for (const auto& one : topic.partition_responses)
      if (one.error_code == ErrorCode::none) line += fmt::format(" offset {}", one.base_offset);
  return line;
}

std::string line_of(const FindCoordinatorResponse& it, const TopicNames&) {
  std::string line;
  if (it.coordinators.empty())
    line = fmt::format("{} node {}", to_string(it.error_code), it.node_id);
  for (const auto& one : it.coordinators)
    line += fmt::format("{} node {}", to_string(one.error_code), one.node_id);
  return line;
}

std::string line_of(const JoinGroupResponse& it, const TopicNames&) {
  if (it.error_code == ErrorCode::member_id_required)
    return fmt::format("{} member {}", to_string(it.error_code), short_member(it.member_id));
  if (it.error_code != ErrorCode::none) return to_string(it.error_code);
  return fmt::format("NONE generation {} member {}{}", it.generation_id, short_member(it.member_id),
                     it.leader == it.member_id ? " leader" : "");
}

template <class Response>
std::string heartbeat_line(const Response& it, const TopicNames& names) {
  if (it.error_code != ErrorCode::none) return to_string(it.error_code);
  std::string line = fmt::format("NONE epoch {}", it.member_epoch);
  if (!it.assignment) return line;
  line += " assigns";
  for (const auto& topic : it.assignment->topic_partitions)
    for (const std::int32_t index : topic.partitions)
      line += fmt::format(" {}-{}", names.name("", topic.topic_id), index);
  return line + (it.assignment->topic_partitions.empty() ? " nothing" : "");
}

std::string line_of(const ConsumerGroupHeartbeatResponse& it, const TopicNames& names) {
  return heartbeat_line(it, names);
}

std::string line_of(const ShareGroupHeartbeatResponse& it, const TopicNames& names) {
  return heartbeat_line(it, names);
}

std::string line_of(const ShareFetchResponse& it, const TopicNames& names) {
  std::string line = to_string(first_error(it));
  for (const auto& topic : it.responses)
    for (const auto& one : topic.partitions)
      for (const auto& range : one.acquired_records)
        line += fmt::format(" {}-{} acquires {}-{} (delivery {})", names.name("", topic.topic_id),
                            one.partition_index, range.first_offset, range.last_offset,
                            range.delivery_count);
  return line;
}

std::string line_of(const OffsetFetchResponse& it, const TopicNames& names) {
  std::string line = to_string(first_error(it));
  for (const auto& topic : it.topics)
    for (const auto& one : topic.partitions)
      line += fmt::format(" {}-{}={}", topic.name, one.partition_index, one.committed_offset);
  for (const auto& group : it.groups)
    for (const auto& topic : group.topics)
      for (const auto& one : topic.partitions)
        line += fmt::format(" {}-{}={}", names.name(topic.name, topic.topic_id),
                            one.partition_index, one.committed_offset);
  return line;
}

std::string line_of(const ListOffsetsResponse& it, const TopicNames&) {
  std::string line = to_string(first_error(it));
  for (const auto& topic : it.topics)
    for (const auto& one : topic.partitions)
      if (one.error_code == ErrorCode::none) line += fmt::format(" offset {}", one.offset);
  return line;
}

std::string line_of(const FetchResponse& it, const TopicNames&) {
  std::string line = to_string(first_error(it));
  for (const auto& topic : it.responses)
    for (const auto& one : topic.partitions) {
      if (one.error_code != ErrorCode::none) continue;
      line += " " + records_text(one.records.value_or(Records{}).bytes);
      if (one.aborted_transactions && !one.aborted_transactions->empty()) {
        line += " aborted";
        for (const auto& aborted : *one.aborted_transactions)
          line += fmt::format(" (producer {} from offset {})", aborted.producer_id,
                              aborted.first_offset);
      }
      line += fmt::format(" LSO {} HW {}", one.last_stable_offset, one.high_watermark);
    }
  return line;
}

std::string line_of(const OffsetForLeaderEpochResponse& it, const TopicNames&) {
  std::string line;
  for (const auto& topic : it.topics)
    for (const auto& one : topic.partitions)
      line += fmt::format("{}{} epoch {} ends at {}", line.empty() ? "" : " ",
                          to_string(one.error_code), one.leader_epoch, one.end_offset);
  return line;
}

std::string line_of(const DescribeTransactionsResponse& it, const TopicNames&) {
  std::string line;
  for (const auto& one : it.transaction_states) {
    line += to_string(one.error_code);
    if (one.error_code != ErrorCode::none) continue;
    line += fmt::format(" {} producer {}/{}", one.transaction_state, one.producer_id,
                        one.producer_epoch);
  }
  return line;
}

std::string line_of(const DescribeProducersResponse& it, const TopicNames&) {
  std::string line;
  for (const auto& topic : it.topics)
    for (const auto& one : topic.partitions) {
      line += to_string(one.error_code);
      for (const auto& producer : one.active_producers) {
        line += fmt::format(" {}/{}", producer.producer_id, producer.producer_epoch);
        if (producer.current_txn_start_offset >= 0)
          line += fmt::format(" open from {}", producer.current_txn_start_offset);
      }
    }
  return line;
}

std::string line_of(const WriteTxnMarkersResponse& it, const TopicNames&) {
  std::string line;
  for (const auto& marker : it.markers)
    for (const auto& topic : marker.topics)
      for (const auto& one : topic.partitions)
        line += (line.empty() ? "" : " ") + to_string(one.error_code);
  return line;
}

std::string line_of(const CreateTopicsResponse& it, const TopicNames&) {
  std::string line;
  for (const auto& topic : it.topics)
    line += (line.empty() ? "" : " ") + to_string(topic.error_code);
  return line;
}

std::string line_of(const DeleteRecordsResponse& it, const TopicNames&) {
  std::string line;
  for (const auto& topic : it.topics)
    for (const auto& one : topic.partitions)
      line += fmt::format("{} low watermark {}", to_string(one.error_code), one.low_watermark);
  return line;
}

std::string line_of(const DescribeGroupsResponse& it, const TopicNames&) {
  std::string line;
  for (const auto& group : it.groups)
    line += fmt::format("{} {} {} members", to_string(group.error_code), group.group_state,
                        group.members.size());
  return line;
}

std::string line_of(const OffsetDeleteResponse& it, const TopicNames&) {
  std::string line;
  for (const auto& topic : it.topics)
    for (const auto& one : topic.partitions)
      line += (line.empty() ? "" : " ") + to_string(one.error_code);
  return line.empty() ? to_string(it.error_code) : line;
}

std::string line_of(const MetadataResponse& it, const TopicNames&) {
  std::string line = fmt::format("{} brokers", it.brokers.size());
  for (const auto& topic : it.topics)
    line +=
        fmt::format(" {}:{}", topic.name.value_or("?"),
                    topic.error_code == ErrorCode::none ? std::to_string(topic.partitions.size())
                                                        : to_string(topic.error_code));
  return line;
}

std::string line_of(const ApiVersionsResponse& it, const TopicNames&) {
  std::string line = fmt::format("{} {} APIs", to_string(it.error_code), it.api_keys.size());
  for (const auto& feature : it.finalized_features)
    line += fmt::format(" {}={}", feature.name, feature.max_version_level);
  return line;
}

template <class Message>
ShownAnswer decoded_answer(const SharedBytes& body, int version, const TopicNames& names) {
  const Result<Message> message = Codec<Message>::decode(body, version);
  if (!message) return {"(not readable: " + to_string(message.error()) + ")"};
  return {line_of(*message, names), first_error(*message)};
}

// A broker that does not know the version of an ApiVersions request answers in version 0. The error
// code comes first in every version.
bool is_refused_version(ApiKey key, const SharedBytes& body) {
  Reader reader(body);
  return key == ApiKey::api_versions &&
         static_cast<ErrorCode>(reader.int16()) == ErrorCode::unsupported_version;
}

}  // namespace

std::string short_member(const std::string& member_id) {
  constexpr std::size_t uuid_size = 36;
  constexpr std::size_t kept = 8;
  if (member_id.empty()) return "''";
  const bool ends_in_uuid =
      member_id.size() > uuid_size && member_id[member_id.size() - uuid_size - 1] == '-';
  return ends_in_uuid ? member_id.substr(0, member_id.size() - uuid_size + kept) : member_id;
}

std::string records_text(const SharedBytes& bytes) {
  const Result<std::vector<RecordBatchView>> batches = open_batches(bytes);
  if (!batches) return "(batches not readable)";
  std::string line;
  for (const RecordBatchView& batch : *batches) {
    if (batch.header().is_control_batch()) continue;
    const Result<std::vector<Record>> records = batch.records();
    if (!records) return "(records not readable)";
    for (const Record& record : *records)
      line += (line.empty() ? "" : ", ") + readable_or_null(record.key) + "=" +
              readable_or_null(record.value);
  }
  return "[" + line + "]";
}

ShownAnswer shown_answer(ApiKey key, int version, const SharedBytes& body,
                         const TopicNames& names) {
  std::optional<ShownAnswer> shown;
  if (is_refused_version(key, body)) version = 0;
  with_shown_api(key, [&]<class Request>(std::type_identity<Request>) {
    shown = decoded_answer<typename Request::Response>(body, version, names);
  });
  if (shown) return *shown;
  const auto fields = decode_fields(*find_api(key), version, body, Naming(""),
                                    [](const Uuid&) { return std::string(); });
  return fields.ok() ? ShownAnswer{to_string(fields->error), fields->error}
                     : ShownAnswer{"(malformed)"};
}

}  // namespace fencepost::scenario

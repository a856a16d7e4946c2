// One overload a request.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "protocol/acknowledged_offsets.h"
#include "protocol/codec.h"
#include "protocol/records/record_batch.h"
#include "tools/scenario/traffic/shown_apis.h"
#include "tools/scenario/traffic/wire_text.h"

namespace fencepost::scenario {

namespace {

using namespace protocol;  // the messages

std::string producer(std::int64_t id, std::int16_t epoch) {
  return fmt::format("producer {}/{}", id, epoch);
}

std::string isolation(std::int8_t level) {
  return level == 1 ? "read_committed" : "read_uncommitted";
}

std::string member(const std::string& member_id, std::int32_t generation) {
  return fmt::format("generation {} member {}", generation, short_member(member_id));
}

std::string text(const InitProducerIdRequest& it, const TopicNames&) {
  std::string line = fmt::format("{} timeout {}s", it.transactional_id.value_or("null"),
                                 it.transaction_timeout_ms / 1000);
  if (it.producer_id >= 0) line += " keeps " + producer(it.producer_id, it.producer_epoch);
  return line;
}

template <class Topics>
std::string name_and_partitions(const Topics& topics) {
  std::string line;
  for (const auto& topic : topics)
    for (const std::int32_t index : topic.partitions)
      line += fmt::format("{}{}-{}", line.empty() ? "" : " ", topic.name, index);
  return line;
}

std::string text(const AddPartitionsToTxnRequest& it, const TopicNames&) {
  std::string line = fmt::format(
      "{} {} {}", it.v3_and_below_transactional_id, name_and_partitions(it.v3_and_below_topics),
      producer(it.v3_and_below_producer_id, it.v3_and_below_producer_epoch));
  if (it.transactions.empty()) return line;
  line.clear();
  for (const auto& one : it.transactions)
    line += fmt::format("{} {} {}{} ", one.transactional_id, name_and_partitions(one.topics),
                        producer(one.producer_id, one.producer_epoch),
                        one.verify_only ? " verify only" : "");
  return line;
}

std::string batch_text(const SharedBytes& bytes) {
  const Result<std::vector<RecordBatchView>> batches = open_batches(bytes);
  if (!batches || batches->empty()) return "no batch";
  const RecordBatchHeader& header = batches->front().header();
  std::string line = records_text(bytes);
  if (!header.has_producer_id()) return line;
  return line + fmt::format(" {} sequence {}{}",
                            producer(header.producer_id, header.producer_epoch),
                            header.base_sequence, header.is_transactional() ? "" : " (no txn)");
}

std::string text(const ProduceRequest& it, const TopicNames& names) {
  std::string line;
  for (const auto& topic : it.topic_data)
    for (const auto& data : topic.partition_data)
      line += fmt::format("{}-{} {}", names.name(topic.name, topic.topic_id), data.index,
                          batch_text(data.records.value_or(Records{}).bytes));
  return line;
}

std::string text(const AddOffsetsToTxnRequest& it, const TopicNames&) {
  return fmt::format("{} group {} {}", it.transactional_id, it.group_id,
                     producer(it.producer_id, it.producer_epoch));
}

template <class Topics>
std::string offsets(const Topics& topics, const TopicNames& names) {
  std::string line;
  for (const auto& topic : topics)
    for (const auto& it : topic.partitions)
      line += fmt::format(" {}-{}={}", names.name(topic.name, topic.topic_id), it.partition_index,
                          it.committed_offset);
  return line;
}

std::string text(const TxnOffsetCommitRequest& it, const TopicNames& names) {
  return fmt::format("{} group {}{} {} {}", it.transactional_id, it.group_id,
                     offsets(it.topics, names),
                     member(it.member_id, it.generation_id_or_member_epoch),
                     producer(it.producer_id, it.producer_epoch));
}

std::string text(const OffsetCommitRequest& it, const TopicNames& names) {
  return fmt::format("group {}{} {}", it.group_id, offsets(it.topics, names),
                     member(it.member_id, it.generation_id_or_member_epoch));
}

std::string text(const EndTxnRequest& it, const TopicNames&) {
  return fmt::format("{} {} {}", it.transactional_id, it.committed ? "COMMIT" : "ABORT",
                     producer(it.producer_id, it.producer_epoch));
}

std::string text(const FindCoordinatorRequest& it, const TopicNames&) {
  std::string key = it.key;
  for (const std::string& one : it.coordinator_keys) key += one;
  return fmt::format("{} {}", it.key_type == 1 ? "transaction" : "group", key);
}

std::string text(const JoinGroupRequest& it, const TopicNames&) {
  return fmt::format("group {} member {} session {}s rebalance {}s", it.group_id,
                     short_member(it.member_id), it.session_timeout_ms / 1000,
                     it.rebalance_timeout_ms / 1000);
}

std::string text(const SyncGroupRequest& it, const TopicNames&) {
  return fmt::format("group {} {}{}", it.group_id, member(it.member_id, it.generation_id),
                     it.assignments.empty() ? "" : " (leader: assigns)");
}

std::string text(const HeartbeatRequest& it, const TopicNames&) {
  return fmt::format("group {} {}", it.group_id, member(it.member_id, it.generation_id));
}

std::string text(const LeaveGroupRequest& it, const TopicNames&) {
  std::string id = it.member_id;
  for (const auto& one : it.members) id += one.member_id;
  return fmt::format("group {} member {}", it.group_id, short_member(id));
}

std::string text(const ConsumerGroupHeartbeatRequest& it, const TopicNames& names) {
  std::string line = fmt::format("group {} member {} epoch {}", it.group_id,
                                 short_member(it.member_id), it.member_epoch);
  if (it.instance_id) line += " instance " + *it.instance_id;
  if (it.subscribed_topic_names)
    line += fmt::format(" topics {}", fmt::join(*it.subscribed_topic_names, " "));
  if (!it.topic_partitions || it.topic_partitions->empty()) return line;
  line += " owns";
  for (const auto& topic : *it.topic_partitions)
    for (const std::int32_t index : topic.partitions)
      line += fmt::format(" {}-{}", names.name("", topic.topic_id), index);
  return line;
}

std::string text(const ShareGroupHeartbeatRequest& it, const TopicNames&) {
  std::string line = fmt::format("group {} member {} epoch {}", it.group_id,
                                 short_member(it.member_id), it.member_epoch);
  if (it.subscribed_topic_names)
    line += fmt::format(" topics {}", fmt::join(*it.subscribed_topic_names, " "));
  return line;
}

template <class Request>
std::string share_session_text(const Request& it, const TopicNames& names) {
  std::string line = "group " + it.group_id.value_or("");
  if (it.share_session_epoch == -1) line += " closes its session";
  for (const auto& topic : it.topics)
    for (const auto& one : topic.partitions) {
      line += fmt::format(" {}-{}", names.name("", topic.topic_id), one.partition_index);
      if (!one.acknowledgement_batches.empty())
        line += " (" + to_string(acknowledged_offsets(one.acknowledgement_batches)) + ")";
    }
  return line;
}

std::string text(const ShareFetchRequest& it, const TopicNames& names) {
  return share_session_text(it, names);
}

std::string text(const ShareAcknowledgeRequest& it, const TopicNames& names) {
  return share_session_text(it, names);
}

std::string text(const OffsetFetchRequest& it, const TopicNames&) {
  std::string group = it.group_id;
  for (const auto& one : it.groups) group += one.group_id;
  return fmt::format("group {}{}", group, it.require_stable ? " require_stable" : "");
}

std::string text(const ListOffsetsRequest& it, const TopicNames&) {
  std::string line;
  for (const auto& topic : it.topics)
    for (const auto& one : topic.partitions)
      line += fmt::format("{}-{} {} ", topic.name, one.partition_index,
                          one.timestamp == -1   ? "latest"
                          : one.timestamp == -2 ? "earliest"
                                                : "by time");
  return line + isolation(it.isolation_level);
}

std::string text(const FetchRequest& it, const TopicNames& names) {
  std::string line;
  for (const auto& topic : it.topics)
    for (const auto& one : topic.partitions)
      line += fmt::format("{}-{} from {} ", names.name(topic.topic, topic.topic_id), one.partition,
                          one.fetch_offset);
  return line + isolation(it.isolation_level);
}

std::string text(const OffsetForLeaderEpochRequest& it, const TopicNames&) {
  std::string line;
  for (const auto& topic : it.topics)
    for (const auto& one : topic.partitions)
      line += fmt::format("{}{}-{} epoch {}", line.empty() ? "" : " ", topic.topic, one.partition,
                          one.leader_epoch);
  return line;
}

std::string text(const DescribeTransactionsRequest& it, const TopicNames&) {
  return fmt::format("{}", fmt::join(it.transactional_ids, " "));
}

std::string text(const DescribeProducersRequest& it, const TopicNames&) {
  std::string line;
  for (const auto& topic : it.topics)
    for (const std::int32_t index : topic.partition_indexes)
      line += fmt::format("{}-{}", topic.name, index);
  return line;
}

std::string text(const WriteTxnMarkersRequest& it, const TopicNames&) {
  std::string line;
  for (const auto& marker : it.markers) {
    line +=
        fmt::format("{} {} coordinator epoch {}", marker.transaction_result ? "COMMIT" : "ABORT",
                    producer(marker.producer_id, marker.producer_epoch), marker.coordinator_epoch);
    for (const auto& topic : marker.topics)
      for (const std::int32_t index : topic.partition_indexes)
        line += fmt::format(" {}-{}", topic.name, index);
  }
  return line;
}

std::string text(const CreateTopicsRequest& it, const TopicNames&) {
  std::string line;
  for (const auto& topic : it.topics)
    line += fmt::format("{} partitions {} replicas {} ", topic.name, topic.num_partitions,
                        topic.replication_factor);
  return line;
}

std::string text(const DeleteRecordsRequest& it, const TopicNames&) {
  std::string line;
  for (const auto& topic : it.topics)
    for (const auto& one : topic.partitions)
      line += fmt::format("{}-{} before {}", topic.name, one.partition_index, one.offset);
  return line;
}

std::string text(const DescribeGroupsRequest& it, const TopicNames&) {
  return fmt::format("group {}", fmt::join(it.groups, " "));
}

std::string text(const OffsetDeleteRequest& it, const TopicNames&) {
  std::string line = "group " + it.group_id;
  for (const auto& topic : it.topics)
    for (const auto& one : topic.partitions)
      line += fmt::format(" {}-{}", topic.name, one.partition_index);
  return line;
}

std::string text(const ApiVersionsRequest& it, const TopicNames&) {
  return fmt::format("{} {}", it.client_software_name, it.client_software_version);
}

std::string text(const MetadataRequest& it, const TopicNames&) {
  if (!it.topics) return "all topics";
  std::string line;
  for (const auto& topic : *it.topics) line += topic.name.value_or("?") + " ";
  return line;
}

template <class Message>
std::string decoded_request(const SharedBytes& body, int version, const TopicNames& names) {
  const Result<Message> message = Codec<Message>::decode(body, version);
  return message ? text(*message, names) : "(not readable: " + to_string(message.error()) + ")";
}

}  // namespace

std::string request_text(ApiKey key, int version, const SharedBytes& body,
                         const TopicNames& names) {
  std::string line;
  with_shown_api(key, [&]<class Request>(std::type_identity<Request>) {
    line = decoded_request<Request>(body, version, names);
  });
  return line;
}

}  // namespace fencepost::scenario

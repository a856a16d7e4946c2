#include "tools/wire/batch_json.h"

#include <fmt/format.h>

#include "protocol/codec.h"
#include "protocol/json.h"
#include "protocol/reader.h"
#include "protocol/records/control_records.h"
#include "protocol/records/metadata_log.h"
#include "protocol/records/quorum_log.h"
#include "tools/wire/lines.h"

namespace fencepost::tools::wire {

using namespace protocol;

namespace {

std::string bytes_json(const OptionalBytes& bytes) {
  return bytes ? '"' + to_base64(bytes->view()) + '"' : "null";
}

std::string attributes_json(const RecordBatchHeader& header) {
  const std::optional<CompressionType> compression = compression_of(header.compression_id());
  return fmt::format(
      R"({{"raw":{},"compression":"{}","timestampType":"{}","transactional":{},"control":{},)"
      R"("deleteHorizon":{}}})",
      header.attributes, compression ? to_string(*compression) : "unknown",
      header.timestamp_type() == TimestampType::log_append_time ? "append" : "create",
      header.is_transactional(), header.is_control_batch(), header.has_delete_horizon());
}

Error in_field(Error error, std::string_view field, std::size_t offset) {
  error.field = error.field.empty() ? std::string(field) : fmt::format("{}.{}", field, error.field);
  error.offset += offset;
  return error;
}

// A control record whose value is a message that begins with its own version.
template <class Message>
Result<std::string> message_json(const std::string& head, std::string_view member,
                                 const SharedBytes& value) {
  Reader reader(value);
  const std::int16_t version = reader.int16();
  if (reader.failed()) return in_field(reader.error(), "value", 0);
  const auto message = Codec<Message>::decode(value, version);
  if (!message) return in_field(message.error(), "value", 0);
  return fmt::format(R"({},"{}":{}}})", head, member, Codec<Message>::to_json(*message, version));
}

// What the record of a control batch marks.
Result<std::string> control_json(const Record& record) {
  if (!record.key || !record.value) return malformed("a control record has no key or no value");
  Reader key(*record.key);
  const std::int16_t version = key.int16();
  const std::int16_t type = key.int16();
  if (key.failed()) return in_field(key.error(), "key", 0);
  std::string head = fmt::format(R"({{"version":{},"type":{})", version, type);
  if (type == KRaftVersionRecord::control_type)
    return message_json<KRaftVersionRecord>(head + R"(,"name":"KRAFT_VERSION")", "kraftVersion",
                                            *record.value);
  if (type == VotersRecord::control_type)
    return message_json<VotersRecord>(head + R"(,"name":"KRAFT_VOTERS")", "kraftVoters",
                                      *record.value);
  const auto known = static_cast<ControlType>(type);
  if (const std::string_view name = to_string(known); !name.empty())
    head += fmt::format(R"(,"name":"{}")", name);
  switch (known) {
    case ControlType::abort:
    case ControlType::commit: {
      Reader value(*record.value);
      const std::int16_t value_version = value.int16();
      const std::int32_t coordinator_epoch = value.int32();
      if (value.failed()) return in_field(value.error(), "value", 0);
      return fmt::format(R"({},"valueVersion":{},"coordinatorEpoch":{}}})", head, value_version,
                         coordinator_epoch);
    }
    case ControlType::leader_change:
      return message_json<LeaderChangeMessage>(head, "leaderChange", *record.value);
    case ControlType::snapshot_header:
      return message_json<SnapshotHeaderRecord>(head, "snapshotHeader", *record.value);
    case ControlType::snapshot_footer:
      return message_json<SnapshotFooterRecord>(head, "snapshotFooter", *record.value);
  }
  return head + "}";
}

// A message behind its int16 version.
struct Prefixed {
  std::int16_t number = 0;
  SharedBytes body;
};

Result<Prefixed> split(const SharedBytes& bytes, std::string_view field) {
  Reader reader(bytes);
  Prefixed out;
  out.number = reader.int16();
  if (reader.failed()) return in_field(reader.error(), field, 0);
  out.body = reader.shared(reader.remaining());
  return out;
}

std::string content_member(std::string_view name, const Result<std::string>& json) {
  return fmt::format(R"(,"{}":{})", name, json ? *json : error_json(json.error()));
}

// {"type": ..., "name": ..., "version": ..., "data": {...}}.
Result<std::string> metadata_record_json(const SharedBytes& value) {
  const Result<MetadataFrame> frame = open_metadata(value);
  if (!frame) return in_field(frame.error(), "value", 0);
  const MessageType* type = find_metadata_record_type(frame->type);
  if (type == nullptr)
    return Error{ErrorKind::malformed, fmt::format("unknown record type {}", frame->type), 1,
                 "value.type"};
  const Result<std::string> data = type->to_json(frame->body, static_cast<int>(frame->version));
  if (!data) return in_field(data.error(), "value", value.size() - frame->body.size());
  return fmt::format(R"({{"type":{},"name":"{}","version":{},"data":{}}})", frame->type,
                     type->info->name, frame->version, *data);
}

std::string record_json(const Record& record, const RecordBatchHeader& header,
                        std::string_view topic) {
  RecordBatchHeader up_to_here = header;
  up_to_here.last_offset_delta = static_cast<std::int32_t>(record.offset - header.base_offset);
  std::string out = fmt::format(R"({{"offset":{},"timestamp":{},"sequence":{},"key":{},"value":{})",
                                record.offset, record.timestamp, up_to_here.last_sequence(),
                                bytes_json(record.key), bytes_json(record.value));
  out += ",\"headers\":[";
  for (std::size_t i = 0; i < record.headers.size(); ++i) {
    out += i > 0 ? ",{\"key\":" : "{\"key\":";
    append_json_string(out, record.headers[i].key);
    out += ",\"value\":" + bytes_json(record.headers[i].value) + "}";
  }
  out += "]";
  if (header.is_control_batch())
    out += content_member("control", control_json(record));
  else if (const auto internal = parse_internal_topic(topic); internal && record.key)
    out += content_member("content", internal_record_json(*internal, *record.key, record.value));
  else if (topic == "__cluster_metadata" && record.value)
    out += content_member("content", metadata_record_json(*record.value));
  return out + "}";
}

}  // namespace

Result<std::string> batch_json(const RecordBatchView& batch, std::string_view topic) {
  const RecordBatchHeader& header = batch.header();
  const Result<std::vector<Record>> records = batch.records();
  if (!records) return records.error();
  std::string out = fmt::format(
      R"({{"baseOffset":{},"batchLength":{},"partitionLeaderEpoch":{},"magic":{},"crc":{},)"
      R"("attributes":{},"lastOffsetDelta":{},"baseTimestamp":{},"maxTimestamp":{},)"
      R"("deleteHorizonMs":{},"producerId":{},"producerEpoch":{},"baseSequence":{},)"
      R"("recordCount":{},"records":[)",
      header.base_offset, header.batch_length, header.partition_leader_epoch, header.magic,
      header.crc, attributes_json(header), header.last_offset_delta, header.base_timestamp,
      header.max_timestamp,
      header.has_delete_horizon() ? std::to_string(header.base_timestamp) : "null",
      header.producer_id, header.producer_epoch, header.base_sequence, header.record_count);
  for (std::size_t i = 0; i < records->size(); ++i) {
    if (i > 0) out += ',';
    out += record_json((*records)[i], header, topic);
  }
  return out + "]}";
}

Result<std::string> internal_record_json(InternalTopic topic, const SharedBytes& key,
                                         const OptionalBytes& value) {
  const Result<Prefixed> key_parts = split(key, "key");
  if (!key_parts) return key_parts.error();
  const InternalRecordType* type = find_internal_record_type(topic, key_parts->number);
  if (type == nullptr)
    return Error{
        ErrorKind::malformed,
        fmt::format("record type {}, which {} does not have", key_parts->number, to_string(topic)),
        0, "key.type"};
  const Result<std::string> key_data = type->key.to_json(key_parts->body, 0);
  if (!key_data) return in_field(key_data.error(), "key", 2);
  std::string out =
      fmt::format(R"({{"key":{{"type":{},"data":{}}},"value":)", key_parts->number, *key_data);
  if (!value) return out + "null}";
  const Result<Prefixed> value_parts = split(*value, "value");
  if (!value_parts) return value_parts.error();
  const Result<std::string> data = type->value.to_json(value_parts->body, value_parts->number);
  if (!data) return in_field(data.error(), "value", 2);
  return out + fmt::format(R"({{"version":{},"data":{}}}}})", value_parts->number, *data);
}

}  // namespace fencepost::tools::wire

// Routes that write and read records, so that a test needs no Kafka client for its set-up.
#include "minibroker/server/control/routes.h"
#include "minibroker/sim/committed_records.h"
#include "protocol/base/base64.h"
#include "protocol/base/key_hash.h"

namespace fencepost::minibroker::server {

namespace {

Json base64_json(const protocol::OptionalBytes& bytes) {
  return bytes ? Json(to_base64(bytes->view())) : Json(nullptr);
}

Json record_json(int partition, const protocol::Record& record) {
  Json headers = Json::array();
  for (const protocol::RecordHeader& it : record.headers)
    headers.push_back({{"name", it.key}, {"value_base64", base64_json(it.value)}});
  return {{"partition", partition},
          {"offset", record.offset},
          {"key_base64", base64_json(record.key)},
          {"value_base64", base64_json(record.value)},
          {"headers", std::move(headers)}};
}

// The reverse of an element of "headers" in record_json().
std::optional<protocol::RecordHeader> header_from_json(const Json& header) {
  const Json name = header.value("name", Json());
  const Json value = header.value("value_base64", Json());
  if (!name.is_string() || header.size() != 1 + header.count("value_base64")) return std::nullopt;
  if (value.is_null()) return protocol::RecordHeader{name.get<std::string>(), std::nullopt};
  const auto bytes = value.is_string() ? parse_base64(value.get<std::string>()) : std::nullopt;
  if (!bytes) return std::nullopt;
  return protocol::RecordHeader{name.get<std::string>(), SharedBytes::copy_of(ByteView(*bytes))};
}

ControlAnswer unknown_topic(const std::string& topic) {
  return refuse(404, "there is no topic '" + topic + "'; name it among the topics of the cluster");
}

ControlAnswer wait_for_leader(const PartitionState& partition, const ControlValues& values) {
  const std::string name = to_string(TopicPartition{partition.topic, partition.index});
  return wait_for(false, conflict(name + " has no leader that is ready"), values);
}

ControlAnswer produce(ControlledCluster& controlled, const ControlValues& values) {
  const std::string topic = values.text("topic").value_or("");
  const std::vector<PartitionState> partitions = sim::partitions_of(controlled.cluster(), topic);
  if (partitions.empty()) return unknown_topic(topic);
  std::vector<protocol::NewRecord> records(1);
  protocol::NewRecord& record = records.front();
  for (const auto& [field, bytes] :
       {std::pair("key_base64", &record.key), std::pair("value_base64", &record.value)}) {
    const std::optional<std::string> text = values.text(field);
    if (!text) continue;
    const std::optional<ByteVector> parsed = parse_base64(*text);
    if (!parsed) return refuse(400, "is not base64", field);
    *bytes = SharedBytes::copy_of(ByteView(*parsed));
  }
  for (const Json& it : Json::parse(values.text("headers").value_or("[]"))) {
    std::optional<protocol::RecordHeader> header = header_from_json(it);
    if (!header) return refuse(400, "must each have a name and a value_base64", "headers");
    record.headers.push_back(std::move(*header));
  }
  const auto count = static_cast<std::int32_t>(partitions.size());
  const int index =
      values.number("partition")
          .value_or(record.key
                        ? partition_of_key(record.key->text(), count)
                        : std::ranges::min(partitions, {}, &PartitionState::log_end_offset).index);
  if (index < 0 || index >= count)
    return refuse(400, "must be from 0 to " + std::to_string(count - 1), "partition");
  const PartitionState& partition = partitions.at(static_cast<std::size_t>(index));
  if (!sim::is_readable(controlled.cluster(), partition)) return wait_for_leader(partition, values);
  const Result<std::int64_t> offset =
      controlled.cluster().append({topic, index}, std::move(records), controlled.now());
  if (!offset) return conflict(offset.error().text);
  return answer({{"partition", index}, {"offset", *offset}}, 201);
}

ControlAnswer read(ControlledCluster& controlled, const ControlValues& values) {
  const std::string topic = values.text("topic").value_or("");
  const std::int64_t wanted = values.integer("until_count").value_or(0);
  const std::vector<PartitionState> partitions = sim::partitions_of(controlled.cluster(), topic);
  if (partitions.empty()) return wait_for(wanted == 0, unknown_topic(topic), values);
  // Whoever waits is looked at after every turn, which is too often to read whole logs.
  std::int64_t stable = 0;
  for (const PartitionState& it : partitions) {
    if (!sim::is_readable(controlled.cluster(), it)) return wait_for_leader(it, values);
    stable += it.last_stable_offset - it.log_start_offset;
  }
  const auto too_few = [&](std::int64_t count) {
    const std::string text = "topic '" + topic + "' has at most " + std::to_string(count) + " of " +
                             std::to_string(wanted) + " committed records";
    return wait_for(false, conflict(text), values);
  };
  if (stable < wanted) return too_few(stable);
  Json list = Json::array();
  for (const PartitionState& it : partitions)
    for (const protocol::Record& record : sim::committed_records(controlled.cluster(), it))
      list.push_back(record_json(it.index, record));
  if (std::ssize(list) < wanted) return too_few(std::ssize(list));
  return answer({{"records", std::move(list)}});
}

}  // namespace

std::vector<ControlRoute> record_routes() {
  const ControlField topic = path_field("topic", FieldType::text, "The topic's name");
  return {
      {"POST",
       "/v1/topics/{topic}/records",
       "Append one record, which no fault rule meets and the history does not list",
       {topic,
        {"key_base64", FieldPlace::body, FieldType::text, "The key (default: null)"},
        {"value_base64", FieldPlace::body, FieldType::text, "The value (default: null)"},
        {"headers", FieldPlace::body, FieldType::objects,
         "Up to 19 headers, each with name and value_base64"},
        {"partition", FieldPlace::body, FieldType::integer,
         "Default: by the key, as the Java producer chooses; without a key, the shortest"}},
       produce},
      {"GET",
       "/v1/topics/{topic}/records",
       "The records that a read_committed consumer gets, by partition and offset",
       {topic,
        {"until_count", FieldPlace::query, FieldType::integer, "Wait for this many records"},
        wait_field()},
       read},
  };
}

}  // namespace fencepost::minibroker::server

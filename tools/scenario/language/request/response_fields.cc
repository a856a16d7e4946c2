#include "tools/scenario/language/request/response_fields.h"

#include <fmt/format.h>
#include <limits>

#include "protocol/base/text.h"
#include "protocol/base/utf8.h"
#include "protocol/json.h"
#include "protocol/message_view.h"
#include "tools/scenario/language/answer.h"
#include "tools/scenario/language/records.h"

namespace fencepost::scenario {

namespace {

Node named_id(std::string name, std::string id) {
  Node node = text_node(std::move(name));
  node.entries.push_back({"id", {}, text_node(std::move(id))});
  return node;
}

Node fetched_record(const protocol::RecordBatchView& batch, const protocol::Record& record) {
  protocol::RecordBatchHeader header = batch.header();
  header.last_offset_delta = static_cast<std::int32_t>(record.offset - header.base_offset);
  Node node = record_node(readable_record(record));
  const auto add = [&node](const char* name, Node value) {
    node.entries.push_back({name, {}, std::move(value)});
  };
  add("offset", number_node(record.offset));
  add("timestamp", number_node(record.timestamp));
  add("partitionLeaderEpoch", number_node(header.partition_leader_epoch));
  add("producerId", number_node(header.producer_id));
  add("producerEpoch", number_node(header.producer_epoch));
  add("sequence", number_node(header.last_sequence()));
  add("transactional", text_node(header.is_transactional() ? "true" : "false"));
  const auto read = protocol::read_marker(batch);
  const protocol::EndTransactionMarker* marker = read.ok() && *read ? &**read : nullptr;
  if (marker) node.text = to_string(marker->type);
  add("marker", marker ? text_node(node.text) : Node{});
  add("coordinatorEpoch", marker ? number_node(marker->coordinator_epoch) : Node{});
  return node;
}

Node fetched_records(const SharedBytes& bytes) {
  const auto batches = protocol::open_batches(bytes);
  if (!batches) return text_node(readable(bytes.view()));
  Node list = list_node({});
  for (const protocol::RecordBatchView& batch : *batches) {
    const auto records = batch.records();
    if (!records) return text_node(readable(bytes.view()));
    for (const protocol::Record& record : *records)
      list.items.push_back(fetched_record(batch, record));
  }
  return list;
}

class FieldReader {
 public:
  FieldReader(const Naming& naming, const TopicNameLookup& topic_name)
      : naming_(naming), topic_name_(topic_name) {}

  Result<Node> message(const protocol::MessageType& type, const SharedBytes& body, int version) {
    const Result<std::string> text = type.to_json(body, version);
    if (!text) return text.error();
    const protocol::JsonDocument json = protocol::JsonDocument::parse(*text).value();
    return structure(message_fields(type), json.root(), version);
  }

  [[nodiscard]] bool has_unknown_topic_ids() const { return has_unknown_topic_ids_; }

 private:
  // Null if it is about a name of another run.
  Node structure(const MessageField& type, const protocol::JsonValue& json, int version) {
    Node node = map_node({});
    std::vector<const MessageField*> fields;
    for (const MessageField& field : type.fields) {
      if (!field.description.versions.contains(version)) continue;
      fields.push_back(&field);
      // The JSON form leaves out a tagged field that has its default.
      const auto member = json.member(field.name);
      node.entries.push_back(
          {field.name,
           {},
           member
               ? value(field, *member, version)
               : value(field, protocol::JsonDocument::parse(field.description.default_json)->root(),
                       version)});
    }
    std::string topic;
    for (std::size_t i = 0; i < fields.size(); ++i) {
      const NameKind kind = fields[i]->name_kind(node);
      Node& name = node.entries[i].value;
      if (kind == NameKind::topic) topic = name.text;
      if (!show_name(kind, name)) return {};
    }
    for (std::size_t i = 0; i < fields.size(); ++i)
      if (fields[i]->kind == FieldKind::topic_id) name_topic_id(node.entries[i].value, topic);
    return node;
  }

  // False for a name of another run.
  bool show_name(NameKind kind, Node& name) const {
    if (kind == NameKind::none || kind == NameKind::broker) return true;
    for (Node& item : name.items) show_name(kind, item);
    const bool is_pattern = kind == NameKind::pattern;
    const std::string real = name.text;
    name.text = is_pattern ? naming_.shown_pattern(real) : naming_.shown(real);
    return is_pattern || real.empty() || naming_.real(name.text) == real;
  }

  void name_topic_id(Node& node, std::string topic) {
    const Uuid id = parse_uuid(node.text).value_or(Uuid{});
    if (topic.empty() && !id.is_zero()) topic = topic_name_(id);
    has_unknown_topic_ids_ |= topic.empty() && !id.is_zero();
    node = named_id(topic.empty() || id.is_zero() ? node.text : naming_.shown(topic), node.text);
  }

  Node value(const MessageField& field, const protocol::JsonValue& json, int version) {
    using Limits = std::numeric_limits<std::int64_t>;
    if (json.is_null()) return {};
    if (json.is_array()) {
      Node list = list_node({});
      for (std::size_t i = 0; i < json.size(); ++i)
        if (Node item = value(field, json.element(i), version); !item.is_null())
          list.items.push_back(std::move(item));
      return list;
    }
    const std::int64_t number = json.integer(Limits::min(), Limits::max()).value_or(0);
    switch (field.kind) {
      case FieldKind::boolean:
        return text_node(json.boolean() == true ? "true" : "false");
      case FieldKind::integer:
        return number_node(number);
      case FieldKind::error_code:
        return named_id(to_string(static_cast<protocol::ErrorCode>(number)),
                        std::to_string(number));
      case FieldKind::floating:
        return text_node(fmt::format("{}", json.number().value_or(0)));
      case FieldKind::bytes:
        return bytes(field, SharedBytes(json.base64().value_or(ByteVector())));
      case FieldKind::records:
        return fetched_records(SharedBytes(json.base64().value_or(ByteVector())));
      case FieldKind::structure:
        return structure(field, json, version);
      case FieldKind::text:
      case FieldKind::uuid:
      case FieldKind::topic_id:
        break;
    }
    const std::string text = json.text().value_or("");
    return text_node(field.name == "errorMessage" ? naming_.shown(text) : text);
  }

  // Groups of other protocol types have other bytes in these fields.
  Node bytes(const MessageField& field, const SharedBytes& all) {
    if (field.embedded != nullptr && all.size() > 2) {
      const int version = protocol::Reader(all).int16();
      Result<Node> node = message(*field.embedded, all.slice(2, all.size() - 2),
                                  std::min(version, field.embedded->info->valid_versions.last));
      if (node.ok()) {
        node->entries.push_back({"version", {}, number_node(version)});
        return *node;
      }
    }
    return text_node(readable(all.view()));
  }

  const Naming& naming_;
  const TopicNameLookup& topic_name_;
  bool has_unknown_topic_ids_ = false;
};

}  // namespace

Result<ResponseFields> decode_fields(const protocol::Api& api, int version, const SharedBytes& body,
                                     const Naming& naming, const TopicNameLookup& topic_name) {
  FieldReader reader(naming, topic_name);
  Result<Node> values = reader.message(api.response, body, version);
  if (!values) return values.error();
  const protocol::ErrorCode error =
      protocol::AnyMessage::decode(api.response, body, version).value().root().first_error();
  return ResponseFields{std::move(*values), error, reader.has_unknown_topic_ids()};
}

MessageField record_fields() {
  MessageField record = plain_field("records", "[]records");
  for (const char* name : {"key", "value", "headers", "marker"})
    record.fields.push_back(plain_field(name, "string"));
  for (const char* name : {"offset", "timestamp", "partitionLeaderEpoch", "producerId",
                           "producerEpoch", "sequence", "coordinatorEpoch"})
    record.fields.push_back(plain_field(name, "int64"));
  record.fields.push_back(plain_field("transactional", "bool"));
  return record;
}

}  // namespace fencepost::scenario

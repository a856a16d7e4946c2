#include "tools/scenario/language/request/request_fields.h"

#include "protocol/base/text.h"
#include "protocol/json.h"
#include "tools/scenario/language/answer.h"
#include "tools/scenario/language/matching.h"
#include "tools/scenario/language/request/message_field.h"
#include "tools/scenario/language/saved_values.h"
#include "tools/scenario/language/values.h"
#include "tools/scenario/language/words.h"

namespace fencepost::scenario {

namespace {

std::string json_string(std::string_view text) {
  std::string json;
  protocol::append_json_string(json, text);
  return json;
}

// What a client sends where the schema's default makes a request useless.
struct ClientValue {
  std::optional<ApiKey> api;  // without one: wherever the field's default is 0
  std::string_view field;
  const char* json;
  // The error for the schema's default. A step that expects it omits the field on purpose.
  std::string_view refusal = {};
};

constexpr auto client_values = std::to_array<ClientValue>({
    {{}, "acks", "-1"},
    {{}, "partitionMaxBytes", "1048576"},
    {{}, "replicaId", "-1"},
    {{}, "sessionTimeoutMs", "45000"},
    {{}, "timeoutMs", "20000"},
    {{}, "transactionTimeoutMs", "60000"},
    {ApiKey::api_versions, "clientSoftwareName", R"("fencepost")", "INVALID_REQUEST"},
    {ApiKey::api_versions, "clientSoftwareVersion", R"("1")", "INVALID_REQUEST"},
    {ApiKey::consumer_group_heartbeat, "rebalanceTimeoutMs", "60000", "INVALID_REQUEST"},
    {ApiKey::consumer_group_heartbeat, "topicPartitions", "[]", "INVALID_REQUEST"},
    {ApiKey::create_partitions, "assignments", "null", "INVALID_REPLICA_ASSIGNMENT"},
    {ApiKey::create_topics, "numPartitions", "-1", "INVALID_PARTITIONS"},
    {ApiKey::create_topics, "replicationFactor", "-1", "INVALID_REPLICATION_FACTOR"},
    {ApiKey::init_producer_id, "transactionalId", "null", "INVALID_REQUEST"},
    {ApiKey::join_group, "protocolType", R"("consumer")", "INCONSISTENT_GROUP_PROTOCOL"},
    {ApiKey::join_group, "rebalanceTimeoutMs", "60000"},
    {ApiKey::share_fetch, "batchSize", "500"},
    {ApiKey::share_fetch, "maxRecords", "500"},
    {ApiKey::share_fetch, "maxWaitMs", "500"},
});

// The text itself, or the bytes of "0x01ff".
std::string written_bytes(const std::string& text) {
  if (!text.starts_with("0x") || text.size() % 2 != 0 ||
      text.find_first_not_of("0123456789abcdefABCDEF", 2) != std::string::npos)
    return text;
  std::string bytes;
  for (std::size_t at = 2; at < text.size(); at += 2)
    bytes += static_cast<char>(std::stoi(text.substr(at, 2), nullptr, 16));
  return bytes;
}

Result<Frame> encode_json_form(const protocol::MessageType& type, const std::string& text,
                               int version) {
  const Result<protocol::JsonDocument> json = protocol::JsonDocument::parse(text);
  if (!json) return json.error();
  return type.from_json(json->root(), version);
}

template <class Number>
Number number_in(const Node& map, std::string_view name, Number otherwise) {
  const Node* value = find_field(map, name);
  return value == nullptr ? otherwise : parse_number<Number>(value->text).value_or(otherwise);
}

class FieldWriter {
 public:
  // Without a setting, it only checks, and its JSON is of no use.
  FieldWriter(const Step& step, const RequestSetting* setting, protocol::Versions versions,
              Mistakes& mistakes)
      : step_(step), setting_(setting), mistakes_(mistakes) {
    outline_.versions = versions;
  }

  [[nodiscard]] const RequestOutline& outline() const { return outline_; }

  std::string structure(const MessageField& type, const Node& node) {
    std::map<std::string, std::string> given;
    for (const Node::Entry& entry : node.entries) {
      const MessageField* field = type.find(entry.key, entry.place, mistakes_);
      if (field == nullptr) continue;
      narrow(field->description.versions, entry.place, field->versions_text());
      if (!given.emplace(field->name, field_json(*field, entry.value, node)).second)
        mistakes_.add(entry.place, in_quotes(field->name) + " is given twice");
    }
    std::vector<std::string> members;
    for (const MessageField& field : type.fields) {
      if (!field.description.versions.contains(outline_.versions.last) || field.parent.empty())
        continue;
      std::string json =
          given.contains(field.name) ? given.at(field.name) : omitted_json(field, node);
      if (json == "{}") json = structure(field, {});
      members.push_back(json_string(field.name) + ":" + json);
    }
    return "{" + fencepost::join(members, ",") + "}";
  }

 private:
  [[nodiscard]] bool is_pending(const Node& node) const {
    return node.is_scalar() && refers_to(node, step_.uses);
  }

  [[nodiscard]] std::string omitted_json(const MessageField& field, const Node& owner) const {
    const std::string& by_schema = field.description.default_json;
    // After a member's first heartbeat, the defaults mean "unchanged".
    if (setting_ == nullptr || number_in(owner, "memberEpoch", 0) != 0) return by_schema;
    for (const ClientValue& it : client_values)
      if (field.name == it.field && (it.api ? it.api == step_.verb->api : by_schema == "0") &&
          std::ranges::count(setting_->expected_errors, it.refusal) == 0)
        return it.json;
    return by_schema;
  }

  void narrow(protocol::Versions versions, Place place, const std::string& problem) {
    const protocol::Versions left = outline_.versions;
    if (const auto common = common_versions(left, versions); !common.is_empty())
      outline_.versions = common;
    else if (left.first == left.last)
      mistakes_.add(place, problem + ", and this is version " + std::to_string(left.first));
    else
      mistakes_.add(place, problem + ", and the fields before it need version " +
                               std::to_string(left.first) + " to " + std::to_string(left.last));
  }

  std::string field_json(const MessageField& field, const Node& node, const Node& owner) {
    if (node.is_null()) {
      const protocol::Versions nullable = field.description.nullable_versions;
      if (nullable.is_empty())
        mistakes_.add(owner.place, in_quotes(field.name) + " cannot be null");
      else
        narrow(nullable, owner.place,
               in_quotes(field.name) + " can be null from version " +
                   std::to_string(nullable.first) + " on");
      return "null";
    }
    if (!field.is_list) return value_json(field, node, owner);
    std::vector<std::string> items;
    for (const Node& item : as_list(node)) items.push_back(value_json(field, item, owner));
    return "[" + fencepost::join(items, ",") + "]";
  }

  std::string value_json(const MessageField& field, const Node& node, const Node& owner) {
    if (is_pending(node)) return {};
    if (field.kind == FieldKind::records) return json_string(to_base64(batch(node).view()));
    if (node.is_map() && field.kind == FieldKind::structure) return structure(field, node);
    if (node.is_map() && field.embedded != nullptr)
      return json_string(to_base64(embedded(field, node).view()));
    if (!field.check_scalar(node, mistakes_)) return {};
    switch (field.kind) {
      case FieldKind::integer:
        if (!outline_.partition && (field.name == "index" || field.name == "partition" ||
                                    field.name.starts_with("partitionIndex")))
          outline_.partition = parse_number<std::int32_t>(node.text);
        return field.canonical_text(node.text);
      case FieldKind::text:
      case FieldKind::uuid:
        return json_string(name_on_cluster(field.name_kind(owner), node.text));
      case FieldKind::topic_id:
        return json_string(topic_id(node));
      case FieldKind::bytes:
        return json_string(to_base64(as_bytes(written_bytes(node.text))));
      default:
        return field.canonical_text(node.text);
    }
  }

  std::string name_on_cluster(NameKind kind, const std::string& name) {
    if (kind == NameKind::topic) outline_.topics.push_back(name);
    if (kind == NameKind::group) outline_.groups.push_back(name);
    if (kind == NameKind::transactional_id) outline_.transactional_ids.push_back(name);
    if (kind == NameKind::broker && !outline_.broker)
      outline_.broker = parse_number<std::int32_t>(name);
    if (setting_ == nullptr || name.empty() || kind == NameKind::none || kind == NameKind::broker)
      return name;
    return kind == NameKind::pattern ? setting_->naming.real_pattern(name)
                                     : setting_->naming.real(name);
  }

  // A saved id stays that of the topic as it was then.
  std::string topic_id(const Node& node) {
    const std::string name = name_on_cluster(NameKind::topic, node.text);
    outline_.has_topic_ids = true;
    if (const Node* saved = node.find("id")) return saved->text;
    if (setting_ == nullptr) return {};
    if (setting_->topic_ids.contains(name)) return to_string(setting_->topic_ids.at(name));
    if (!parse_uuid(node.text))
      mistakes_.add(node.place, "the cluster has no id for topic " + in_quotes(node.text));
    return node.text;
  }

  SharedBytes embedded(const MessageField& field, const Node& node) {
    const protocol::Versions known = field.embedded->info->valid_versions;
    const auto version = number_in(node, "version", static_cast<std::int16_t>(known.last));
    // Readers take a version from the future as the newest that they know.
    const int layout = std::clamp<int>(version, known.first, known.last);
    const std::string json =
        FieldWriter(step_, setting_, protocol::only(layout), mistakes_).structure(field, node);
    if (setting_ == nullptr) return {};
    const Result<Frame> body = encode_json_form(*field.embedded, json, layout);
    if (!body) mistakes_.add(node.place, to_string(body.error()));
    protocol::Writer writer;
    writer.int16(version);
    Frame frame = writer.finish();
    if (body.ok()) frame.append(*body);
    return frame.flatten();
  }

  protocol::RecordBatchOptions batch_options(const Node& node) {
    MessageField type{"records"};
    type.fields = {plain_field("records", "records"),     plain_field("producerId", "int64"),
                   plain_field("producerEpoch", "int16"), plain_field("baseSequence", "int32"),
                   plain_field("transactional", "bool"),  plain_field("timestamp", "int64"),
                   plain_field("compression", "string")};
    protocol::RecordBatchOptions options;
    for (const Node::Entry& entry : node.entries) {
      const MessageField* field = type.find(entry.key, entry.place, mistakes_);
      if (field == nullptr || field->kind == FieldKind::records || is_pending(entry.value) ||
          !field->check_scalar(entry.value, mistakes_))
        continue;
      if (field->name == "transactional")
        options.is_transactional = lower_case(entry.value.text) == "true";
      if (field->name != "compression") continue;
      const auto codec = protocol::parse_compression(entry.value.text);
      if (!codec)
        mistakes_.add(entry.value.place, "'compression' is none, gzip, snappy, lz4 or zstd");
      options.compression = codec.value_or(options.compression);
    }
    options.producer_id = number_in(node, "producerId", options.producer_id);
    const std::int16_t first = options.producer_id < 0 ? -1 : 0;
    options.producer_epoch = number_in(node, "producerEpoch", first);
    options.base_sequence = number_in<std::int32_t>(node, "baseSequence", first);
    return options;
  }

  // A list of records, or a map with `records` and the fields of the batch.
  SharedBytes batch(const Node& node) {
    const protocol::RecordBatchOptions options = batch_options(node.is_map() ? node : Node{});
    const Node* list = node.is_map() ? find_field(node, "records") : &node;
    if (list == nullptr || as_list(*list).empty()) {
      mistakes_.add(node.place, "a batch needs records, such as [k=v]");
      return {};
    }
    const auto timestamp_ms =
        number_in<std::int64_t>(node, "timestamp", setting_ == nullptr ? 0 : setting_->now_ms);
    std::vector<protocol::NewRecord> records;
    for (const Node& item : as_list(*list)) {
      const Result<KeyValue> record = parse_record_node(item);
      if (record.ok())
        records.push_back(new_record(*record, timestamp_ms));
      else if (!refers_to(item, step_.uses))
        mistakes_.add(item.place, record.error().text);
    }
    return setting_ == nullptr ? SharedBytes() : protocol::build_batch(options, records);
  }

  const Step& step_;
  const RequestSetting* setting_;
  Mistakes& mistakes_;
  RequestOutline outline_;
};

}  // namespace

RequestOutline outline_request(const Step& step, Mistakes& mistakes) {
  const protocol::Api& api = requested_api(step);
  const auto version = step.arguments.integer("version");
  FieldWriter writer(step, nullptr,
                     version ? protocol::only(static_cast<int>(*version)) : api.versions(),
                     mistakes);
  writer.structure(message_fields(api.request), step.arguments.tree("fields"));
  return writer.outline();
}

Result<Frame> encode_fields(const Step& step, const RequestSetting& setting) {
  const protocol::Api& api = requested_api(step);
  Mistakes mistakes;
  const std::string json =
      FieldWriter(step, &setting, protocol::only(setting.version), mistakes)
          .structure(message_fields(api.request), step.arguments.tree("fields"));
  if (!mistakes.empty()) return invalid_argument(mistakes.list().front().text);
  return encode_json_form(api.request, json, setting.version);
}

const protocol::Api& requested_api(const Step& step) {
  const std::optional<ApiKey> key = step.verb->api;
  CHECK(key.has_value());
  return *protocol::find_api(*key);
}

}  // namespace fencepost::scenario

#include "tools/scenario/language/request/message_field.h"

#include <fmt/format.h>

#include <algorithm>

#include "protocol/base/text.h"
#include "protocol/base/uuid.h"
#include "protocol/catalog.h"
#include "protocol/error_code.h"
#include "protocol/json.h"
#include "tools/scenario/language/matching.h"
#include "tools/scenario/language/words.h"

namespace fencepost::scenario {

namespace {

bool is_among(std::string_view name, std::initializer_list<std::string_view> names) {
  return std::ranges::find(names, name) != names.end();
}

FieldKind field_kind(const std::string& name, const std::string& type) {
  if (type == "bool") return FieldKind::boolean;
  if (name == "errorCode" || name.ends_with("ErrorCode")) return FieldKind::error_code;
  if (type.starts_with("int") || type.starts_with("uint")) return FieldKind::integer;
  if (type == "float64") return FieldKind::floating;
  if (type == "string") return FieldKind::text;
  if (type == "uuid") return name == "topicId" ? FieldKind::topic_id : FieldKind::uuid;
  if (type == "bytes") return FieldKind::bytes;
  return type == "records" ? FieldKind::records : FieldKind::structure;
}

void add_embedded_message(MessageField& field) {
  if (is_among(field.name, {"metadata", "memberMetadata"}))
    field.embedded = protocol::find_message_type("ConsumerProtocolSubscription");
  if (is_among(field.name, {"assignment", "memberAssignment"}))
    field.embedded = protocol::find_message_type("ConsumerProtocolAssignment");
  if (field.embedded == nullptr) return;
  field.fields = message_fields(*field.embedded).fields;
  field.fields.push_back(plain_field("version", "int16"));
}

bool fits_integer(const std::string& type, const std::string& text) {
  if (type == "int8") return parse_number<std::int8_t>(text).has_value();
  if (type == "int16") return parse_number<std::int16_t>(text).has_value();
  if (type == "int32") return parse_number<std::int32_t>(text).has_value();
  return parse_number<std::int64_t>(text).has_value();
}

// What the node has to be; empty if it is that.
std::string wanted_scalar(const MessageField& field, const Node& node) {
  const std::string& type = field.description.type;
  switch (field.kind) {
    case FieldKind::boolean:
      return parse_boolean(lower_case(node.text)).has_value() ? "" : "true or false";
    case FieldKind::error_code:
      return protocol::parse_error_code(node.text) || fits_integer(type, node.text)
                 ? ""
                 : "the name of an error";
    case FieldKind::integer:
      return fits_integer(type, node.text) ? "" : "a whole number (" + type + ")";
    case FieldKind::floating: {
      const auto json = protocol::JsonDocument::parse(node.text);
      return json.ok() && json->root().number() ? "" : "a number";
    }
    case FieldKind::uuid:
      return parse_uuid(node.text) ? "" : "a UUID of 22 base64 characters";
    case FieldKind::structure:
      return "a map of fields";
    case FieldKind::text:
    case FieldKind::topic_id:
    case FieldKind::bytes:
    case FieldKind::records:
      break;
  }
  return node.is_scalar() ? "" : "a text";
}

}  // namespace

const MessageField* MessageField::find(const std::string& field, Place place,
                                       Mistakes& mistakes) const {
  std::vector<std::string> names;
  for (const MessageField& it : fields) {
    if (is_same_field(it.name, field)) return &it;
    names.push_back(it.name);
  }
  std::string hint = suggestion(field, names);
  if (hint.empty() && !names.empty()) hint = "; one of " + fencepost::join(names, ", ");
  mistakes.add(place, in_quotes(name) + " has no field " + in_quotes(field) + hint);
  return nullptr;
}

bool MessageField::check_scalar(const Node& node, Mistakes& mistakes) const {
  const std::string wanted = wanted_scalar(*this, node);
  if (wanted.empty()) return true;
  std::vector<std::string> names;
  if (kind == FieldKind::error_code)
    for (const protocol::ErrorCodeInfo& it : protocol::error_codes()) names.emplace_back(it.name);
  mistakes.add(node.place, in_quotes(name) + " has to be " + wanted + ", not " +
                               in_quotes(to_string(node)) + suggestion(node.text, names));
  return false;
}

std::string MessageField::canonical_text(const std::string& text) const {
  if (kind == FieldKind::boolean) return lower_case(text);
  if (kind == FieldKind::floating)
    return fmt::format("{}", protocol::JsonDocument::parse(text)->root().number().value_or(0));
  const auto number = parse_number<std::int64_t>(text);
  const bool is_number = kind == FieldKind::integer || kind == FieldKind::error_code;
  return number && is_number ? std::to_string(*number) : text;
}

std::string MessageField::versions_text() const {
  const protocol::Versions versions = description.versions;
  return in_quotes(name) + " exists from version " + std::to_string(versions.first) +
         (versions.last == protocol::version_max ? " on" : " to " + std::to_string(versions.last));
}

// A test compares this with the entity types in Kafka's schemas.
NameKind MessageField::name_kind(const Node& owner) const {
  if (kind != FieldKind::text) return NameKind::none;
  if (is_among(name, {"topic", "topics", "topicName", "topicNames", "subscribedTopicNames"}) ||
      (name == "name" && (is_among(parent, {"responses", "results"}) ||
                          lower_case(parent).find("topic") != std::string::npos)))
    return NameKind::topic;
  if (is_among(name, {"groupId", "groupIds", "groups", "groupsNames"})) return NameKind::group;
  if (is_among(name, {"transactionalId", "transactionalIds", "v3AndBelowTransactionalId"}))
    return NameKind::transactional_id;
  if (is_among(name, {"subscribedTopicRegex", "transactionalIdPattern"})) return NameKind::pattern;
  const auto type_in = [&owner](const char* field) {
    const Node* type = find_field(owner, field);
    return type == nullptr ? std::string() : type->text;
  };
  if (parent == "FindCoordinatorRequest" || (parent == "coordinators" && name == "key"))
    return type_in("keyType") == "1" ? NameKind::transactional_id : NameKind::group;
  // The resources of configs. Those of ACLs have other numbers, and a guest cannot change them.
  const bool is_acl = parent == "creations" || find_field(owner, "patternType") != nullptr;
  if (name != "resourceName" || is_acl) return NameKind::none;
  const std::string type = type_in("resourceType");
  if (type == "4" || type == "8") return NameKind::broker;
  if (type == "32") return NameKind::group;
  return type == "2" ? NameKind::topic : NameKind::none;
}

MessageField plain_field(std::string name, std::string type) {
  MessageField field{std::move(name)};
  field.is_list = type.starts_with("[]");
  field.description.type = field.is_list ? type.substr(2) : std::move(type);
  field.kind = field_kind(field.name, field.description.type);
  return field;
}

MessageField message_fields(const protocol::MessageType& type) {
  MessageField message{std::string(type.info->name)};
  // A structure comes right before its own fields.
  for (protocol::FieldDescription& it : type.describe()) {
    if (it.path == ".") continue;
    const std::vector<std::string> path = split_at(it.path, '.');
    MessageField* owner = &message;
    for (std::size_t depth = 1; depth < path.size(); ++depth) owner = &owner->fields.back();
    MessageField field =
        plain_field(lower_case(path.back().substr(0, 1)) + path.back().substr(1), it.type);
    it.type = field.description.type;
    field.description = std::move(it);
    field.parent = owner->name;
    if (field.kind == FieldKind::bytes) add_embedded_message(field);
    owner->fields.push_back(std::move(field));
  }
  return message;
}

protocol::Versions common_versions(protocol::Versions one, protocol::Versions other) {
  return {std::max(one.first, other.first), std::min(one.last, other.last)};
}

}  // namespace fencepost::scenario

// The codec's description of a message as a tree, with what a scenario has to know about a field
// beyond its type. That follows from the field's name, so a new API needs no code here.
#pragma once

#include <string>
#include <vector>

#include "protocol/message_type.h"
#include "tools/scenario/language/mistakes.h"
#include "tools/scenario/language/scenario.h"

namespace fencepost::scenario {

enum class FieldKind {
  boolean,
  integer,
  error_code,
  floating,
  text,
  uuid,
  topic_id,
  bytes,
  records,
  structure
};

// What a text names. On a shared cluster, such names get the run's prefix.
enum class NameKind { none, topic, group, transactional_id, pattern, broker };

struct MessageField {
  std::string name;
  FieldKind kind = FieldKind::structure;
  protocol::FieldDescription description = {.versions = protocol::since(0)};
  bool is_list = false;
  std::string parent = {};  // the field or message that has it; empty for a plain_field()
  std::vector<MessageField> fields = {};  // of a structure, or of the message in its bytes
  const protocol::MessageType* embedded = nullptr;  // that message, which follows its version

  // In any spelling. Reports a name that is none of `fields`, and returns nullptr then.
  const MessageField* find(const std::string& field, Place place, Mistakes& mistakes) const;
  // Reports a node that is not a single value of this field's type.
  bool check_scalar(const Node& node, Mistakes& mistakes) const;
  // The text of a checked value as results and JSON spell it: "true" for "True", and "7" for "07".
  [[nodiscard]] std::string canonical_text(const std::string& text) const;
  // "'groups' exists from version 8 on"
  [[nodiscard]] std::string versions_text() const;
  // `owner` is the structure with this field, in which a type may say what the name is.
  [[nodiscard]] NameKind name_kind(const Node& owner) const;
};

MessageField message_fields(const protocol::MessageType& type);
// A field that no schema has, such as one of a record batch. `type` is Kafka's: "int32".
MessageField plain_field(std::string name, std::string type);

protocol::Versions common_versions(protocol::Versions one, protocol::Versions other);

}  // namespace fencepost::scenario

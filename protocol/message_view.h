// Reads topics, groups, ids and errors from a message of any API, through the codec's field tables.
// Code that uses it is compiled once for all messages, and compares no field names while it runs.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <span>

#include "protocol/base/check.h"
#include "protocol/codec_table.h"
#include "protocol/error_code.h"
#include "protocol/message_type.h"

namespace fencepost::protocol {

// Points to a message, or to a struct inside one. A field that the message's version lacks shows
// its default.
class MessagePart {
 public:
  MessagePart(const walk::StructTable& table, const void* structure)
      : table_(&table), structure_(structure) {}
  MessagePart(const walk::MessageTable& type, const void* message);

  template <class Message>
  static MessagePart of(const Message& message) {
    return {Codec<Message>::table(), &message};
  }

  [[nodiscard]] bool has(FieldRole role) const { return position_of(role) != 0; }

  // Returns the field's value, or a list's elements. It is empty for a missing or null field.
  template <class T>
  [[nodiscard]] std::span<const T> all(FieldRole role) const {
    if (!has(role)) return {};
    const Values found = values_at(position_of(role) - 1);
    constexpr walk::ValueKind kind = walk::kind_of<T>();
    FENCEPOST_CHECK(found.count == 0 || found.type->kind == kind);
    return {static_cast<const T*>(found.at(0)), found.count};
  }
  // Returns the first of all(), or else T().
  template <class T>
  [[nodiscard]] T get(FieldRole role) const {
    const std::span<const T> values = all<T>(role);
    return values.empty() ? T() : values.front();
  }

  // Visits this part, and then the parts with roles inside it, depth first in wire order.
  template <class Visit>
  void for_each_part(const Visit& visit) const {
    visit_parts(std::cref(visit));  // with a reference, std::function does not allocate
  }

  [[nodiscard]] ErrorCode own_error() const;
  // Returns the first error in the order of for_each_part().
  [[nodiscard]] ErrorCode first_error() const;

 private:
  struct Values {
    const walk::ValueType* type;
    const walk::ValueType* array;  // null for a single value
    const void* value;
    std::size_t count;

    [[nodiscard]] const void* at(std::size_t index) const {
      return array == nullptr ? value : array->array_element(value, index);
    }
  };

  [[nodiscard]] std::size_t position_of(FieldRole role) const {
    return table_->roles.positions[static_cast<std::size_t>(role)];
  }
  [[nodiscard]] Values values_at(std::size_t field_index) const;
  void visit_parts(const std::function<void(MessagePart)>& visit) const;

  const walk::StructTable* table_;
  const void* structure_;
};

// Owns a message whose type is known only at run time.
class AnyMessage {
 public:
  // Both return nothing where the matching Codec::decode() fails.
  static std::optional<AnyMessage> decode(const MessageType& type, const SharedBytes& body,
                                          int version);
  static std::optional<AnyMessage> decode(const MessageType& type, Reader& reader, int version);

  [[nodiscard]] MessagePart root() const { return {*type_, message_.get()}; }
  // Returns null for a message of another type.
  template <class Message>
  [[nodiscard]] const Message* as() const {
    return type_ == &Codec<Message>::table() ? static_cast<const Message*>(message_.get())
                                             : nullptr;
  }

 private:
  explicit AnyMessage(const walk::MessageTable& type);

  const walk::MessageTable* type_;
  std::unique_ptr<void, void (*)(void*)> message_;
};

}  // namespace fencepost::protocol

#include "protocol/message_view.h"

#include <bit>

#include "protocol/codec_walk.h"

namespace fencepost::protocol {

MessagePart::MessagePart(const walk::MessageTable& type, const void* message)
    : MessagePart(type.table(), message) {}

MessagePart::Values MessagePart::values_at(std::size_t field_index) const {
  const walk::FieldTable& field = table_->fields[field_index];
  const walk::ValueType* type = field.type;
  const void* value = field.in(structure_);
  if (type->kind == walk::ValueKind::optional) {
    value = type->optional_content(value);
    type = type->inner;
    if (value == nullptr) return {type, nullptr, nullptr, 0};
  }
  if (type->kind != walk::ValueKind::array) return {type, nullptr, value, 1};
  return {type->inner, type, value, type->array_size(value)};
}

void MessagePart::visit_parts(const std::function<void(MessagePart)>& visit) const {
  // A batch replaces the single transaction beside it, whose defaults would read as producer 0.
  const std::size_t batch = position_of(FieldRole::transactions);
  if (batch == 0 || values_at(batch - 1).count == 0) visit(*this);
  for (std::uint64_t left = table_->roles.nested; left != 0; left &= left - 1) {
    const Values parts = values_at(static_cast<std::size_t>(std::countr_zero(left)));
    for (std::size_t i = 0; i < parts.count; ++i)
      MessagePart(parts.type->table(), parts.at(i)).visit_parts(visit);
  }
}

ErrorCode MessagePart::own_error() const {
  const auto error = get<ErrorCode>(FieldRole::error);
  return error != ErrorCode::none ? error : get<ErrorCode>(FieldRole::acknowledge_error);
}

ErrorCode MessagePart::first_error() const {
  ErrorCode first = ErrorCode::none;
  for_each_part([&first](MessagePart part) {
    if (first == ErrorCode::none) first = part.own_error();
  });
  return first;
}

AnyMessage::AnyMessage(const walk::MessageTable& type)
    : type_(&type), message_(type.create(), type.destroy) {}

std::optional<AnyMessage> AnyMessage::decode(const MessageType& type, const SharedBytes& body,
                                             int version) {
  AnyMessage it(type.table());
  if (walk::decode_message(*it.type_, &body, version, it.message_.get())) return std::nullopt;
  return it;
}

std::optional<AnyMessage> AnyMessage::decode(const MessageType& type, Reader& reader, int version) {
  AnyMessage it(type.table());
  const walk::Context context = walk::context_of(*type.info, version);
  if (!walk::decode(reader, it.type_->table(), it.message_.get(), context)) return std::nullopt;
  return it;
}

}  // namespace fencepost::protocol

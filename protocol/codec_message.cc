// The operations of Codec on a whole message, compiled once for all messages.
#include <memory>

#include "protocol/codec_walk.h"

namespace fencepost::protocol::walk {

namespace {

using OwnedMessage = std::unique_ptr<void, void (*)(void*)>;

OwnedMessage default_message(const MessageTable& type) {
  return {type.create(), type.destroy};
}

Result<Frame> read_and_encode(const MessageTable& type, ReadMessage* read, const void* source,
                              int version) {
  const OwnedMessage message = default_message(type);
  if (auto error = read(type, source, version, message.get())) return *std::move(error);
  return encode_message(type, message.get(), version);
}

}  // namespace

StructTable complete_table(std::string_view type_name, std::span<FieldTable> fields,
                           const void* defaults, const void* const* members) {
  const auto offset_of = [&](const void* member) {
    // NOLINTNEXTLINE(clang-analyzer-security.PointerSub): both point into the bytes of `defaults`
    return static_cast<std::size_t>(static_cast<const std::uint8_t*>(member) -
                                    static_cast<const std::uint8_t*>(defaults));
  };
  bool has_tagged_fields = false;
  for (FieldTable& field : fields) {
    field.offset = offset_of(*members++);
    has_tagged_fields = has_tagged_fields || !field.tagged_versions.is_empty();
  }
  // NOLINTNEXTLINE(clang-analyzer-security.ArrayBound): there is one member more than fields
  StructTable table{type_name, fields, offset_of(*members), defaults, has_tagged_fields};
  table.roles = index_roles(table);
  return table;
}

std::optional<Error> decode_message(const MessageTable& type, const void* source, int version,
                                    void* message) {
  if (auto error = unsupported(type.info, version)) return error;
  Reader reader(*static_cast<const SharedBytes*>(source));
  if (!decode(reader, type.table(), message, context_of(type.info, version)) || !expect_end(reader))
    return reader.error();
  return std::nullopt;
}

std::optional<Error> message_from_json(const MessageTable& type, const void* source, int version,
                                       void* message) {
  if (auto error = unsupported(type.info, version)) return error;
  return from_json(*static_cast<const JsonValue*>(source), type.table(), message,
                   context_of(type.info, version));
}

Result<void> encode_message(const MessageTable& type, Writer& writer, const void* message,
                            int version) {
  if (auto error = unsupported(type.info, version)) return *std::move(error);
  if (auto error = encode(writer, type.table(), message, context_of(type.info, version)))
    return *std::move(error);
  return {};
}

Result<Frame> encode_message(const MessageTable& type, const void* message, int version) {
  Writer writer;
  if (const Result<void> done = encode_message(type, writer, message, version); !done)
    return done.error();
  return writer.finish();
}

Result<std::string> bytes_to_json(const MessageTable& type, const SharedBytes& bytes, int version) {
  const OwnedMessage message = default_message(type);
  if (auto error = decode_message(type, &bytes, version, message.get())) return *std::move(error);
  return to_json(type.table(), message.get(), context_of(type.info, version));
}

Result<Frame> json_to_bytes(const MessageTable& type, const JsonValue& json, int version) {
  return read_and_encode(type, &message_from_json, &json, version);
}

Result<Frame> recode(const MessageTable& type, const SharedBytes& bytes, int version) {
  return read_and_encode(type, &decode_message, &bytes, version);
}

bool annotate_message(const MessageTable& type, Reader& reader, int version,
                      Annotation& annotation) {
  const OwnedMessage message = default_message(type);
  return annotate(reader, type.table(), message.get(), context_of(type.info, version), annotation);
}

}  // namespace fencepost::protocol::walk

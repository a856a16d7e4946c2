// The walks over a message's table, and Codec in terms of them. Each message's .cc includes this
// and instantiates Codec<Message>; nobody else needs it.
#pragma once

#include <cstring>
#include <optional>

#include "protocol/codec.h"
#include "protocol/codec_table.h"
#include "protocol/json.h"

namespace fencepost::protocol::walk {

// The version a walk is for.
struct Context {
  int version = 0;
  bool is_flexible = false;

  Context for_field(const FieldTable& field) const {
    return {version, is_flexible && !field.is_never_flexible};
  }
};

Context context_of(const MessageInfo& info, int version);
// An error unless the message has that version.
std::optional<Error> unsupported(const MessageInfo& info, int version);
std::string bracketed(std::size_t index);

// Numbers behind pointers; memcpy, because an enumeration may stand there.
template <class Number>
Number load(const void* from) {
  Number number;
  std::memcpy(&number, from, sizeof number);
  return number;
}
template <class Number>
void store(void* to, Number number) {
  std::memcpy(to, &number, sizeof number);
}

inline UnknownTaggedFields& unknown_tagged_fields(const StructTable& table, void* structure) {
  return *reinterpret_cast<UnknownTaggedFields*>(static_cast<std::uint8_t*>(structure) +
                                                 table.unknown_tagged_fields_offset);
}
inline const UnknownTaggedFields& unknown_tagged_fields(const StructTable& table,
                                                        const void* structure) {
  return *reinterpret_cast<const UnknownTaggedFields*>(static_cast<const std::uint8_t*>(structure) +
                                                       table.unknown_tagged_fields_offset);
}

bool are_equal(const ValueType& type, const void* a, const void* b);
bool is_default(const StructTable& table, const FieldTable& field, const void* structure);

// The walks proper. The pointer is to a struct of that table, which starts out as its default
// where it is read into.
bool decode(Reader& reader, const StructTable& table, void* structure, const Context& context);
// The same; the reader reads the annotation's buffer.
bool annotate(Reader& reader, const StructTable& table, void* structure, const Context& context,
              Annotation& annotation);
std::optional<Error> encode(Writer& writer, const StructTable& table, const void* structure,
                            const Context& context);
// Fails with what is left over, if anything is.
bool expect_end(Reader& reader);
std::string to_json(const StructTable& table, const void* structure, const Context& context);
void append_json(std::string& out, const ValueType& type, const void* value,
                 const Context& context);
std::optional<Error> from_json(const JsonValue& json, const StructTable& table, void* structure,
                               const Context& context);
// Kafka's name of the type: int32, []TopicProduceData, ...
std::string type_name(const ValueType& type);
std::vector<FieldDescription> describe(const StructTable& table);

// A whole message as data. The functions that take it are compiled once, and Codec only forwards
// to them. Each fails unless the message has the version.
struct MessageTable {
  const MessageInfo& info;
  const StructTable& (*table)();
  void* (*create)();  // a default message on the heap
  void (*destroy)(void* message);
};

// Fills a default message from the source. Both have one signature, so that each message needs only
// one read_message().
using ReadMessage = std::optional<Error>(const MessageTable& type, const void* source, int version,
                                         void* message);
ReadMessage decode_message;     // the source is a SharedBytes
ReadMessage message_from_json;  // the source is a JsonValue
Result<void> encode_message(const MessageTable& type, Writer& writer, const void* message,
                            int version);
Result<Frame> encode_message(const MessageTable& type, const void* message, int version);
Result<std::string> bytes_to_json(const MessageTable& type, const SharedBytes& bytes, int version);
Result<Frame> json_to_bytes(const MessageTable& type, const JsonValue& json, int version);
Result<Frame> recode(const MessageTable& type, const SharedBytes& bytes, int version);
// Does not check the version.
bool annotate_message(const MessageTable& type, Reader& reader, int version,
                      Annotation& annotation);

template <class Message>
[[gnu::cold]] void* create_message() {
  return new Message;
}
template <class Message>
[[gnu::cold]] void destroy_message(void* message) {
  delete static_cast<Message*>(message);
}
template <class Message>
inline constexpr MessageTable message_table{Message::info, &table_of<Message>,
                                            &create_message<Message>, &destroy_message<Message>};

template <class Message>
[[gnu::noinline]] Result<Message> read_message(ReadMessage* read, const void* source, int version) {
  Message message;
  if (auto error = read(message_table<Message>, source, version, &message))
    return *std::move(error);
  return message;
}

}  // namespace fencepost::protocol::walk

namespace fencepost::protocol {

template <class Message>
bool Codec<Message>::decode(Reader& reader, int version, Message& message) {
  return walk::decode(reader, walk::table_of<Message>(), &message,
                      walk::context_of(Message::info, version));
}

template <class Message>
bool Codec<Message>::annotate(Reader& reader, int version, Annotation& annotation) {
  return walk::annotate_message(walk::message_table<Message>, reader, version, annotation);
}

template <class Message>
Result<Message> Codec<Message>::decode(const SharedBytes& bytes, int version) {
  return walk::read_message<Message>(&walk::decode_message, &bytes, version);
}

template <class Message>
Result<void> Codec<Message>::encode(Writer& writer, const Message& message, int version) {
  return walk::encode_message(walk::message_table<Message>, writer, &message, version);
}

template <class Message>
Result<Frame> Codec<Message>::encode(const Message& message, int version) {
  return walk::encode_message(walk::message_table<Message>, &message, version);
}

template <class Message>
std::string Codec<Message>::to_json(const Message& message, int version) {
  return walk::to_json(walk::table_of<Message>(), &message,
                       walk::context_of(Message::info, version));
}

template <class Message>
Result<Message> Codec<Message>::from_json(const JsonValue& json, int version) {
  return walk::read_message<Message>(&walk::message_from_json, &json, version);
}

template <class Message>
Result<std::string> Codec<Message>::bytes_to_json(const SharedBytes& bytes, int version) {
  return walk::bytes_to_json(walk::message_table<Message>, bytes, version);
}

template <class Message>
Result<Frame> Codec<Message>::json_to_bytes(const JsonValue& json, int version) {
  return walk::json_to_bytes(walk::message_table<Message>, json, version);
}

template <class Message>
Result<Frame> Codec<Message>::recode(const SharedBytes& bytes, int version) {
  return walk::recode(walk::message_table<Message>, bytes, version);
}

template <class Message>
const walk::MessageTable& Codec<Message>::table() {
  return walk::message_table<Message>;
}

template <class Message>
std::vector<FieldDescription> Codec<Message>::describe() {
  return walk::describe(walk::table_of<Message>());
}

}  // namespace fencepost::protocol

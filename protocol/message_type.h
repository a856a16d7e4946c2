// A message behind its schema, for tools that learn its name only when they run.
#pragma once

#include <string>
#include <vector>

#include "protocol/codec.h"

namespace fencepost::protocol {

struct MessageType {
  const MessageInfo* info;
  // Kafka's JSON form of the bytes of a body.
  Result<std::string> (*to_json)(const SharedBytes& bytes, int version);
  // What each byte is, from where the reader stands; the reader reads the annotation's buffer.
  bool (*annotate)(Reader& reader, int version, Annotation& annotation);
  Result<Frame> (*from_json)(const JsonValue& json, int version);
  // The body decoded and encoded again, unknown tagged fields included: the same bytes, or the
  // shortest ones with the same meaning.
  Result<Frame> (*recode)(const SharedBytes& bytes, int version);
  std::vector<FieldDescription> (*describe)();
  const walk::MessageTable& (*table)();
};

template <class Message>
constexpr MessageType message_type() {
  return {
      &Message::info,
      &Codec<Message>::bytes_to_json,
      &Codec<Message>::annotate,
      &Codec<Message>::json_to_bytes,
      &Codec<Message>::recode,
      &Codec<Message>::describe,
      &Codec<Message>::table,
  };
}

}  // namespace fencepost::protocol

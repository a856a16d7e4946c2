// Keys and values of the internal topics: a message behind an int16, which is the record type of a
// key and the version of a value.
#pragma once

#include <cstdint>

#include "protocol/codec.h"
#include "protocol/writer.h"

namespace fencepost::minibroker {

template <class Message>
SharedBytes with_prefix(std::int16_t prefix, const Message& message, int version) {
  protocol::Writer writer;
  writer.int16(prefix);
  protocol::Codec<Message>::encode(writer, message, version).value();
  return writer.finish().flatten();
}

}  // namespace fencepost::minibroker

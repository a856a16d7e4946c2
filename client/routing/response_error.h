// The first error code that a response holds, wherever its version keeps it.
#pragma once

#include "protocol/error_code.h"
#include "protocol/message_view.h"

namespace fencepost::protocol {
struct MetadataResponse;
}  // namespace fencepost::protocol

namespace fencepost::client {

template <class Message>
concept KafkaResponse = Message::info.kind == protocol::MessageKind::response;

// The error of the response as a whole if it has one, else the first of its parts in wire order;
// ErrorCode::none if there is none.
template <KafkaResponse Response>
protocol::ErrorCode first_error(const Response& response) {
  return protocol::MessagePart::of(response).first_error();
}
// A partition's error does not count here, because it describes the partition's state.
protocol::ErrorCode first_error(const protocol::MetadataResponse& response);

}  // namespace fencepost::client

// Finds the error in a response that someone who runs the server should hear of.
#pragma once

#include <optional>
#include <string>

#include "protocol/error_code.h"
#include "protocol/message_view.h"

namespace fencepost::minibroker {

struct ResponseRefusal {
  protocol::ErrorCode error = protocol::ErrorCode::none;
  std::string message = {};  // the response's own, if it has one
};

// The first error at any level of `response`. Errors that are part of normal operation do not
// count: most retriable ones, and those of rebalances and fencing.
std::optional<ResponseRefusal> find_refusal(protocol::MessagePart response);

}  // namespace fencepost::minibroker

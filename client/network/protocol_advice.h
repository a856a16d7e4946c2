// A listener for TLS or SASL closes without a word on a handshake that it did not expect. So does a
// broker that crashes, and only a client that has reached the cluster before can tell them apart.
#pragma once

#include <string_view>

#include "protocol/base/result.h"

namespace fencepost::client {

// Ends the text of an error in the handshake.
inline constexpr std::string_view protocol_advice =
    "; if the broker is running, check security.protocol";

}  // namespace fencepost::client

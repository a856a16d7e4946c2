// Restricts the protocol versions, cipher suites, curves and signature algorithms of a context.
#pragma once

#include <openssl/types.h>

#include "protocol/tls/session.h"

namespace fencepost::protocol::tls {

// Error invalid_argument names the setting that leaves nothing to negotiate.
Result<void> restrict_algorithms(SSL_CTX* context, const ContextSettings& settings);

}  // namespace fencepost::protocol::tls

// Applies TLS settings to an OpenSSL context, which may belong to another library.
#pragma once

#include <openssl/types.h>

#include "protocol/tls/session.h"

namespace fencepost::protocol::tls {

// Errors as of Context::make().
Result<void> configure(SSL_CTX* context, Context::Side side, const ContextSettings& settings);

}  // namespace fencepost::protocol::tls

// Applies TLS settings to an OpenSSL context, which may belong to another library.
#pragma once

#include <openssl/types.h>

#include "protocol/tls/session.h"

namespace fencepost::protocol::tls {

// Errors as of Context::make().
Result<void> configure(SSL_CTX* context, Context::Side side, const ContextSettings& settings);

// Makes every handshake of a client fail for a server that the context does not trust, even if the
// context's owner sets SSL_VERIFY_NONE later, as cpp-httplib does from 0.63 on.
void always_verify_peer(SSL_CTX* context);

}  // namespace fencepost::protocol::tls

// Gets an OAUTHBEARER token with the client credentials grant (RFC 6749 section 4.4, KIP-768).
#pragma once

#include <string>

#include "client/network/bearer_token.h"
#include "protocol/tls/session.h"

namespace fencepost::client {

struct TokenEndpoint {
  std::string url;  // http: or https:
  std::string client_id;
  std::string client_secret;
  std::string scope;                 // optional
  std::string audience;              // optional
  bool encodes_credentials = false;  // URL-encodes id and secret in the Authorization header
  bool encodes_scope = false;        // otherwise it goes into the form as it is
  Duration connect_timeout = std::chrono::seconds(10);
  Duration read_timeout = std::chrono::seconds(10);
  protocol::tls::ContextSettings tls;
  bool verifies_host = true;
};

// A fetch makes up to three attempts on network errors and on HTTP 408, 429 and 5xx. It follows no
// redirect, which would send the secret elsewhere. Error invalid_argument for a wrong URL.
Result<TokenFetch> token_from_endpoint(TokenEndpoint endpoint);

}  // namespace fencepost::client

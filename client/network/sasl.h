// The client's side of SASL: PLAIN, SCRAM and OAUTHBEARER, as requests on a new connection.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "client/network/transport.h"
#include "protocol/base/time.h"
#include "protocol/sasl/scram.h"

namespace fencepost::client {

class Connection;
class TokenSource;

struct SaslOptions {
  std::string mechanism = "PLAIN";  // or SCRAM-SHA-256, -512, OAUTHBEARER
  std::string username;
  std::string password;
  std::string nonce = {};  // empty: random
  // The OAUTHBEARER token. If there is a source, each new connection takes its token from there.
  std::string token = {};
  std::shared_ptr<TokenSource> token_source = {};
  // SASL extensions of OAUTHBEARER (KIP-342) and SCRAM (tokenauth=true for a delegation token).
  std::map<std::string, std::string> extensions = {};
  std::string refusal_hint = {};  // appended to the error if the credentials are refused
};

// One exchange, without I/O: tokens go out, challenges come in.
class SaslClient {
 public:
  explicit SaslClient(SaslOptions options) : options_(std::move(options)) {}

  // The first token. Error invalid_argument for a mechanism that is not known here.
  Result<SharedBytes> start();
  // The next token; nothing once the exchange is complete. Errors: malformed for a challenge that
  // cannot be read, or that one who knows the password would not have sent.
  Result<std::optional<SharedBytes>> take(ByteView challenge);

 private:
  Result<std::optional<SharedBytes>> take_server_first(std::string_view challenge);
  Result<std::optional<SharedBytes>> take_server_final(std::string_view challenge) const;

  SaslOptions options_;
  std::optional<protocol::sasl::ScramMechanism> scram_;
  protocol::sasl::ScramClientFirst first_;
  SharedBytes expected_signature_;  // after the server's first message
};

// Proves to the broker who we are. Answers how long that lasts; zero: as long as the connection.
// Errors, in one line with the broker, the step and what to check: refused; cannot_connect without
// an answer.
Task<Duration> authenticate(Connection& connection, SaslOptions options);

}  // namespace fencepost::client

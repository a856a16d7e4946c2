#include "client/network/sasl.h"

#include <openssl/rand.h>

#include <algorithm>
#include <array>

#include "client/network/connection.h"
#include "client/text/text_file.h"
#include "protocol/base/text.h"
#include "protocol/messages/sasl_authenticate.h"
#include "protocol/messages/sasl_handshake.h"

namespace fencepost::client {

using protocol::ErrorCode;
using protocol::sasl::ScramServerFinal;
using protocol::sasl::ScramServerFirst;

namespace {

constexpr int handshake_version = 1;  // 0 would send tokens without a request around them
// A broker that asks for more wants to keep us busy.
constexpr int iterations_max = 10'000'000;
constexpr int sasl_rounds_max = 2;  // SCRAM needs two, and so does a rejected token

Result<std::string> random_nonce() {
  std::array<std::uint8_t, 18> bytes{};
  if (RAND_bytes(bytes.data(), static_cast<int>(bytes.size())) != 1)
    return invalid_argument(
        "OpenSSL has no random numbers for SCRAM; check its configuration, and OPENSSL_CONF");
  return to_base64(bytes);
}

// cannot_connect when it is not the user that is refused.
Error refusal(const Connection& connection, const std::string& text,
              ErrorKind kind = ErrorKind::refused) {
  return {kind, "cannot authenticate with " + connection.address() + ": " + text, 0, {}};
}

Task<void> shake_hands(Connection& connection, std::string mechanism) {
  protocol::SaslHandshakeRequest request;
  request.mechanism = mechanism;
  Result<protocol::SaslHandshakeResponse> response =
      co_await connection.call_exactly(std::move(request), handshake_version);
  if (!response) co_return refusal(connection, response.error().text, ErrorKind::cannot_connect);
  if (response->error_code == ErrorCode::none) co_return Result<void>();
  if (response->error_code == ErrorCode::unsupported_sasl_mechanism)
    co_return refusal(connection, "it does not offer " + mechanism + ", only " +
                                      join(response->mechanisms, ", ") + "; check sasl.mechanism");
  // As of a listener that asks nobody who he is.
  co_return refusal(
      connection,
      "SaslHandshake failed with " + to_string(response->error_code) + "; check security.protocol",
      ErrorKind::cannot_connect);
}

// RFC 7628, section 3.1.
Result<SharedBytes> first_bearer_message(const SaslOptions& options) {
  if (options.token.empty()) return invalid_argument("OAUTHBEARER needs a token");
  std::string message = "n,,\1auth=Bearer " + options.token + "\1";
  for (const auto& [name, value] : options.extensions)
    message.append(name).append("=").append(value).append("\1");
  return SharedBytes::copy_of(message + "\1");
}

std::string rejected_credentials(const SaslOptions& options, const std::string& reason) {
  if (options.mechanism == "OAUTHBEARER")
    return "the token is refused: " + quoted_value(reason) +
           "; check its issuer, audience and scope";
  return "user '" + options.username + "' is refused: " + reason +
         "; check sasl.username and sasl.password" + options.refusal_hint;
}

}  // namespace

Result<SharedBytes> SaslClient::start() {
  if (options_.mechanism == "OAUTHBEARER") return first_bearer_message(options_);
  if (options_.mechanism == "PLAIN") {
    std::string token;
    token.append(1, '\0').append(options_.username).append(1, '\0').append(options_.password);
    return SharedBytes::copy_of(token);
  }
  scram_ = protocol::sasl::find_scram_mechanism(options_.mechanism);
  if (!scram_)
    return invalid_argument("the SASL mechanism '" + options_.mechanism +
                            "' is unknown; use PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER");
  const Result<std::string> nonce =
      options_.nonce.empty() ? random_nonce() : Result<std::string>(options_.nonce);
  if (!nonce) return nonce.error();
  first_ = protocol::sasl::make_client_first(options_.username, *nonce);
  for (const auto& [name, value] : options_.extensions)
    first_.bare.append(",").append(name).append("=").append(value);
  return SharedBytes::copy_of(to_text(first_));
}

Result<std::optional<SharedBytes>> SaslClient::take(ByteView challenge) {
  // The challenge reports an error. The broker fails the exchange once it is acknowledged.
  if (options_.mechanism == "OAUTHBEARER" && !challenge.empty())
    return std::optional(SharedBytes::copy_of(std::string_view("\1")));
  if (!scram_) return std::optional<SharedBytes>();
  return expected_signature_.empty() ? take_server_first(as_text(challenge))
                                     : take_server_final(as_text(challenge));
}

Result<std::optional<SharedBytes>> SaslClient::take_server_first(std::string_view challenge) {
  const Result<ScramServerFirst> message = protocol::sasl::parse_server_first(challenge);
  if (!message) return message.error();
  const bool is_ours =
      message->nonce.starts_with(first_.nonce) && message->nonce.size() > first_.nonce.size();
  if (!is_ours)
    return Error{ErrorKind::malformed,
                 "the broker's SCRAM nonce does not start with the client's nonce",
                 0,
                 {}};
  const bool is_sound = message->iterations >= protocol::sasl::scram_iterations_min &&
                        message->iterations <= iterations_max;
  if (!is_sound)
    return Error{ErrorKind::malformed,
                 "the broker asks for " + std::to_string(message->iterations) +
                     " iterations; the count must be between " +
                     std::to_string(protocol::sasl::scram_iterations_min) + " and " +
                     std::to_string(iterations_max),
                 0,
                 {}};
  const SharedBytes salted = protocol::sasl::salted_password(
      *scram_, options_.password, message->salt.view(), message->iterations);
  protocol::sasl::ScramClientFinal final_message =
      protocol::sasl::make_client_final(message->nonce);
  const std::string text =
      protocol::sasl::signed_text(first_.bare, challenge, final_message.without_proof);
  final_message.proof = protocol::sasl::client_proof(*scram_, salted.view(), text);
  expected_signature_ = protocol::sasl::server_signature(
      *scram_, protocol::sasl::server_key_of(*scram_, salted.view()).view(), text);
  return std::optional(SharedBytes::copy_of(to_text(final_message)));
}

Result<std::optional<SharedBytes>> SaslClient::take_server_final(std::string_view challenge) const {
  const Result<ScramServerFinal> message = protocol::sasl::parse_server_final(challenge);
  if (!message) return message.error();
  if (!message->error.empty())
    return Error{ErrorKind::malformed, "the broker reports " + message->error, 0, {}};
  if (!protocol::sasl::is_equal_in_constant_time(message->signature.view(),
                                                 expected_signature_.view()))
    return Error{ErrorKind::malformed,
                 "the broker's SCRAM signature is wrong, so it does not know the password; check "
                 "that this is the right broker",
                 0,
                 {}};
  return std::optional<SharedBytes>();
}

Task<Duration> authenticate(Connection& connection, SaslOptions options) {
  SaslClient client(options);
  Result<SharedBytes> first = client.start();
  if (!first) co_return refusal(connection, first.error().text);
  std::string mechanism = options.mechanism;
  Result<void> agreed = co_await shake_hands(connection, std::move(mechanism));
  if (!agreed) co_return agreed.error();
  std::optional<SharedBytes> token = first.value();
  std::int64_t lifetime_ms = 0;
  for (int round = 0; token.has_value(); ++round) {
    if (round == sasl_rounds_max)
      co_return refusal(connection, "the broker sends too many challenges");
    protocol::SaslAuthenticateRequest request;
    request.auth_bytes = *token;
    Result<protocol::SaslAuthenticateResponse> response =
        co_await connection.call(std::move(request));
    if (!response) co_return refusal(connection, response.error().text, ErrorKind::cannot_connect);
    if (response->error_code != ErrorCode::none)
      co_return refusal(connection,
                        rejected_credentials(options, response->error_message.value_or("")));
    lifetime_ms = response->session_lifetime_ms;
    Result<std::optional<SharedBytes>> next = client.take(response->auth_bytes.view());
    if (!next) co_return refusal(connection, next.error().text);
    token = std::move(next).value();
  }
  co_return milliseconds(lifetime_ms);
}

}  // namespace fencepost::client

#include "client/network/login.h"

#include "client/network/token_source.h"

namespace fencepost::client {

Task<Duration> log_in(Connection& connection, Transport& transport, Clock& clock,
                      SaslOptions options, Duration timeout) {
  const std::shared_ptr<TokenSource> source = options.token_source;
  if (source == nullptr) co_return co_await authenticate(connection, std::move(options));
  const Result<BearerToken> token = co_await source->get(transport, clock, timeout);
  if (!token) {
    Error error = token.error();
    error.text = "cannot authenticate with " + connection.address() + ": " + error.text;
    if (error.kind == ErrorKind::refused) error.text += options.refusal_hint;
    co_return error;
  }
  options.token = token->value;
  Result<Duration> lifetime = co_await authenticate(connection, std::move(options));
  if (lifetime.ok()) source->accept(token->value);
  if (lifetime.ok() || lifetime.error().kind != ErrorKind::refused) co_return lifetime;
  Error error = lifetime.error();
  if (source->reject(token->value)) error.kind = ErrorKind::cannot_connect;
  if (token->expires_at && *token->expires_at <= clock.wall_time())
    error.text += " (the token has expired)";
  co_return error;
}

}  // namespace fencepost::client

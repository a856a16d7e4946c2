// OAuth bearer tokens, and the interface of the functions that fetch them. The client reads only
// the expiry of a token; the broker validates it. No error text ever holds a token.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/base/result.h"
#include "protocol/base/time.h"

namespace fencepost::client {

// The limit for a token file, a command's output and an endpoint's response.
constexpr std::size_t token_bytes_max = std::size_t{1} << 20;

struct BearerToken {
  std::string value;
  std::optional<Instant> expires_at = std::nullopt;  // wall time
  bool is_cacheable = true;                          // false: fetch it again for later connections
};

struct TokenRequest {
  Instant now;  // wall time
  Duration timeout;
  std::stop_token stop;  // requested at the timeout and at shutdown
};

// Fetches one token. It may block, but should return soon after a stop is requested. Errors:
// cannot_connect if a retry may succeed, otherwise refused.
using TokenFetch = std::function<Result<BearerToken>(const TokenRequest&)>;

// Parses a bare token, or JSON with access_token and expires_in. The expiry is the earlier of
// expires_in and a JWT's exp claim. Error refused begins with `source`.
Result<BearerToken> parse_token(std::string_view text, Instant now, const std::string& source);

TokenFetch token_from_file(std::string path);
// Accepts file:/path, file:///path and file:relative, with percent escapes.
std::string path_of_file_url(std::string_view url);

// Makes unsigned JWTs for Kafka's default validator, which development clusters use (KIP-255).
TokenFetch unsecured_token(const std::map<std::string, std::string>& claims,
                           const std::map<std::string, std::vector<std::string>>& list_claims,
                           Duration lifetime);

}  // namespace fencepost::client

#include "minibroker/server/control/access.h"

#include <openssl/crypto.h>

#include <algorithm>
#include <asio/io_context.hpp>
#include <asio/ip/tcp.hpp>
#include <string_view>

#include "minibroker/server/control/routes.h"
#include "protocol/base/base64.h"
#include "protocol/base/text.h"

namespace fencepost::minibroker::server {

namespace {

// The port is not checked, because a tunnel changes it.
bool is_local_host(const AccessPolicy& policy, const std::string& host) {
  const std::string name =
      host.starts_with('[') ? host.substr(1, host.find(']') - 1) : host.substr(0, host.find(':'));
  if (name == "localhost" || name == lower_case(policy.host)) return true;
  asio::error_code error;
  const asio::ip::address address = asio::ip::make_address(name, error);
  return !error && address.is_loopback();
}

// A browser cannot be told to send a bearer token, but it prompts for a Basic password.
std::string presented_token(std::string_view authorization) {
  const std::string scheme = lower_case(authorization.substr(0, authorization.find(' ')));
  const std::string_view value = trimmed(authorization.substr(scheme.size()));
  if (scheme == "bearer") return std::string(value);
  if (scheme != "basic") return {};
  const ByteVector decoded = parse_base64(value).value_or(ByteVector());
  const auto colon = std::ranges::find(decoded, ':');
  return colon == decoded.end() ? std::string() : std::string(colon + 1, decoded.end());
}

}  // namespace

AccessPolicy access_policy(const std::string& host, std::string token) {
  asio::io_context context;
  asio::error_code error;  // an unknown name fails when the server binds
  const auto found = asio::ip::tcp::resolver(context).resolve(host, "", error);
  const bool is_loopback = std::any_of(found.begin(), found.end(), [](const auto& entry) {
    return entry.endpoint().address().is_loopback();
  });
  return {host, is_loopback, std::move(token)};
}

std::optional<ControlAnswer> check_access(const AccessPolicy& policy,
                                          const AccessHeaders& headers) {
  const std::string host = lower_case(headers.host);
  if (policy.is_loopback && !host.empty() && !is_local_host(policy, host))
    return refuse(
        403, "the server listens on loopback: address it as localhost or by a loopback address",
        "Host");
  const std::string origin = lower_case(headers.origin);
  if (!origin.empty() && origin != "http://" + host && origin != "https://" + host)
    return refuse(403, "cross-origin requests are not allowed", "Origin");
  if (policy.token.empty()) return std::nullopt;
  const std::string token = presented_token(headers.authorization);
  if (token.size() == policy.token.size() &&
      CRYPTO_memcmp(token.data(), policy.token.data(), token.size()) == 0)
    return std::nullopt;
  return refuse(401, "the token is missing or wrong; send 'Authorization: Bearer TOKEN'",
                "Authorization");
}

}  // namespace fencepost::minibroker::server

#include "client/network/bearer_token.h"

#include <algorithm>
#include <charconv>
#include <nlohmann/json.hpp>

#include "client/text/text_file.h"
#include "protocol/base/base64.h"
#include "protocol/base/text.h"

namespace fencepost::client {

namespace {

// Some providers send numbers as strings.
std::optional<Duration> seconds_field(const nlohmann::json& object, const char* name) {
  constexpr double seconds_max = 5e9;  // the sum with today's time still fits an Instant
  const auto field = object.find(name);
  if (field == object.end()) return std::nullopt;
  double seconds = 0;
  if (field->is_number()) seconds = field->get<double>();
  if (field->is_string()) seconds = parse_number<double>(field->get<std::string>()).value_or(0);
  if (!(seconds > 0)) return std::nullopt;
  return milliseconds(static_cast<std::int64_t>(std::min(seconds, seconds_max) * 1000));
}

std::optional<Instant> jwt_expiry(const std::string& token) {
  if (std::ranges::count(token, '.') != 2) return std::nullopt;
  std::string payload = split_at(token, '.')[1];
  std::ranges::replace(payload, '-', '+');
  std::ranges::replace(payload, '_', '/');
  payload.append((4 - payload.size() % 4) % 4, '=');
  const std::optional<ByteVector> claims = parse_base64(payload);
  if (!claims) return std::nullopt;
  const auto expiry =
      seconds_field(nlohmann::json::parse(std::string(as_text(*claims)), nullptr, false), "exp");
  return expiry ? std::optional(Instant(*expiry)) : std::nullopt;
}

std::string to_base64_url(std::string_view text) {
  std::string digits = to_base64(as_bytes(text));
  std::ranges::replace(digits, '+', '-');
  std::ranges::replace(digits, '/', '_');
  std::erase(digits, '=');
  return digits;
}

}  // namespace

Result<BearerToken> parse_token(std::string_view text, Instant now, const std::string& source) {
  if (text.size() > token_bytes_max)
    return Error{ErrorKind::refused, source + " is larger than 1 MiB"};
  if (const Result<void> checked = check_utf8(text); !checked)
    return Error{ErrorKind::refused, source + ", " + checked.error().text};
  BearerToken token{std::string(trimmed(plain_lines(text)))};
  if (token.value.starts_with('{')) {
    const nlohmann::json response = nlohmann::json::parse(token.value, nullptr, false);
    const auto value = response.find("access_token");
    if (value == response.end() || !value->is_string())
      return Error{ErrorKind::refused, source + " is not JSON with an access_token"};
    token.value = value->get<std::string>();
    if (const auto lifetime = seconds_field(response, "expires_in"))
      token.expires_at = now + *lifetime;
  }
  const auto is_token_letter = [](char it) {
    return it > ' ' && it <= '~' && it != '"' && it != '<';
  };
  if (token.value.empty() || !std::ranges::all_of(token.value, is_token_letter))
    return Error{ErrorKind::refused, source + " is not a token: expected one word without quotes"};
  if (const std::optional<Instant> expiry = jwt_expiry(token.value))
    token.expires_at = std::min(*expiry, token.expires_at.value_or(*expiry));
  return token;
}

TokenFetch token_from_file(std::string path) {
  return [path = std::move(path)](const TokenRequest& request) -> Result<BearerToken> {
    const Result<std::string> bytes = read_setting_file(path, "OAUTHBEARER token");
    if (!bytes) return Error{ErrorKind::refused, bytes.error().text};
    Result<BearerToken> token = parse_token(*bytes, request.now, "the file " + quoted_value(path));
    if (token.ok()) token->is_cacheable = false;  // another process rotates it
    return token;
  };
}

std::string path_of_file_url(std::string_view url) {
  url.remove_prefix(url.find(':') + 1);
  if (url.starts_with("//localhost/")) url.remove_prefix(url.find('/', 2));
  if (url.starts_with("//")) url.remove_prefix(2);
  std::string path;
  while (!url.empty()) {
    std::uint8_t byte = 0;
    const bool is_escape =
        url.size() >= 3 && url[0] == '%' &&
        std::from_chars(url.data() + 1, url.data() + 3, byte, 16).ptr == url.data() + 3;
    path += is_escape ? static_cast<char>(byte) : url[0];
    url.remove_prefix(is_escape ? 3 : 1);
  }
  return path;
}

TokenFetch unsecured_token(const std::map<std::string, std::string>& claims,
                           const std::map<std::string, std::vector<std::string>>& list_claims,
                           Duration lifetime) {
  return [claims, list_claims, lifetime](const TokenRequest& request) {
    nlohmann::json payload = claims;
    for (const auto& [name, list] : list_claims) payload[name] = list;
    payload["iat"] = to_milliseconds(request.now.time_since_epoch()) / 1000;
    payload["exp"] = to_milliseconds((request.now + lifetime).time_since_epoch()) / 1000;
    const std::string text = payload.dump(-1, ' ', true, nlohmann::json::error_handler_t::replace);
    return parse_token(to_base64_url(R"({"alg":"none"})") + "." + to_base64_url(text) + ".",
                       request.now, "the unsecured token");
  };
}

}  // namespace fencepost::client

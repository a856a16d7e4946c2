#include "client/network/token_endpoint.h"

#include <httplib.h>

#include <algorithm>
#include <cctype>
#include <condition_variable>
#include <format>
#include <future>
#include <memory>
#include <mutex>
#include <nlohmann/json.hpp>

#include "client/network/address.h"
#include "client/network/background.h"
#include "client/text/text_file.h"
#include "protocol/base/text.h"
#include "protocol/tls/context.h"

namespace fencepost::client {

namespace {

constexpr int token_attempts_max = 3;
constexpr Duration token_retry_backoff = milliseconds(100);

struct HttpTarget {
  bool uses_tls = false;
  Address address;
  std::string path;
};

std::optional<HttpTarget> parse_http_url(std::string_view url) {
  const bool uses_tls = lower_case(url).starts_with("https://");
  if (!uses_tls && !lower_case(url).starts_with("http://")) return std::nullopt;
  if (std::ranges::any_of(url, [](char it) { return it <= ' ' || it > '~'; })) return std::nullopt;
  url = url.substr(0, url.find('#')).substr(url.find("//") + 2);
  std::string authority(url.substr(0, url.find_first_of("/?")));
  std::string path(url.substr(authority.size()));
  if (authority.ends_with(']') || authority.find(':') == std::string::npos)
    authority += uses_tls ? ":443" : ":80";
  const Result<std::vector<Address>> address = parse_addresses(authority);
  if (!address || authority.find_first_of("@,") != std::string::npos) return std::nullopt;
  return HttpTarget{uses_tls, address->front(), path.starts_with('/') ? path : "/" + path};
}

// Releases of cpp-httplib have different names for what the next three functions use.
SSL_CTX* openssl_context_of(auto& http) {
  if constexpr (requires { http.tls_context(); })
    return static_cast<SSL_CTX*>(http.tls_context());
  else
    return http.ssl_context();
}

void send_path_as_given(auto& http) {
  if constexpr (requires { http.set_path_encode(false); })
    http.set_path_encode(false);
  else
    http.set_url_encode(false);
}

template <class HttpError>
bool is_handshake_failure(HttpError error) {
  if constexpr (requires { HttpError::SSLServerHostnameVerification; })
    if (error == HttpError::SSLServerHostnameVerification) return true;
  return error == HttpError::SSLConnection || error == HttpError::SSLServerVerification;
}

// The only encoder that all releases of httplib have is for queries, and newer ones let it keep
// ':', which would end the client id in a Basic header.
std::string form_encoded(const std::string& text) {
  std::string encoded;
  for (const char letter : text) {
    const auto byte = static_cast<unsigned char>(letter);
    const bool is_safe =
        (byte < 128 && std::isalnum(byte) != 0) || std::string_view("-_.!~*'()").contains(letter);
    encoded += is_safe ? std::string(1, letter) : std::format("%{:02X}", byte);
  }
  return encoded;
}

Result<std::unique_ptr<httplib::ClientImpl>> make_http_client(const TokenEndpoint& endpoint,
                                                              const HttpTarget& target) {
  const std::string& host = target.address.host;
  if (!target.uses_tls) return std::make_unique<httplib::ClientImpl>(host, target.address.port);
  auto http = std::make_unique<httplib::SSLClient>(host, target.address.port);
  // OpenSSL verifies the chain and the host name during the handshake. httplib's own check would
  // replace that, and add the system's authorities to the configured ones.
  http->enable_server_certificate_verification(false);
  const Result<void> configured = protocol::tls::configure(
      openssl_context_of(*http), protocol::tls::Context::Side::client, endpoint.tls);
  if (!configured) return configured.error();
  if (endpoint.tls.verifies_server) protocol::tls::always_verify_peer(openssl_context_of(*http));
  X509_VERIFY_PARAM* checks = SSL_CTX_get0_param(openssl_context_of(*http));
  if (endpoint.verifies_host && X509_VERIFY_PARAM_set1_ip_asc(checks, host.c_str()) != 1 &&
      X509_VERIFY_PARAM_set1_host(checks, host.data(),
                                  host.size() - (host.ends_with('.') ? 1 : 0)) != 1)
    return invalid_argument("no certificate can be for this host name");
  return std::unique_ptr<httplib::ClientImpl>(std::move(http));
}

httplib::Request make_token_post(const TokenEndpoint& endpoint, const HttpTarget& target) {
  const auto credential = [&endpoint](const std::string& text) {
    return endpoint.encodes_credentials ? form_encoded(text) : text;
  };
  httplib::Request post;
  post.method = "POST";
  post.path = target.path;
  post.headers = {
      {"Accept", "application/json"},
      {"Content-Type", "application/x-www-form-urlencoded"},
      {"Authorization", "Basic " + to_base64(as_bytes(credential(endpoint.client_id) + ":" +
                                                      credential(endpoint.client_secret)))}};
  post.body = "grant_type=client_credentials";
  if (!endpoint.scope.empty())
    post.body +=
        "&scope=" + (endpoint.encodes_scope ? form_encoded(endpoint.scope) : endpoint.scope);
  if (!endpoint.audience.empty()) post.body += "&audience=" + form_encoded(endpoint.audience);
  return post;
}

Error http_status_error(const std::string& name, int status, const std::string& body,
                        const std::string& secret) {
  std::string text = name + " responded with HTTP " + std::to_string(status);
  const nlohmann::json response = nlohmann::json::parse(body, nullptr, false);
  for (const char* key : {"error", "error_description"}) {
    const auto field = response.find(key);
    if (field == response.end() || !field->is_string()) continue;
    const auto value = field->get<std::string>();
    if (value.find(secret) == std::string::npos) text += " " + quoted_value(value);
  }
  if (status >= 500 || status == 408 || status == 429) return {ErrorKind::cannot_connect, text};
  return {ErrorKind::refused, text + "; check the URL, client id, secret and scope"};
}

Result<BearerToken> request_token(const TokenEndpoint& endpoint, const HttpTarget& target,
                                  const TokenRequest& request) {
  const std::string name = "the token endpoint " + to_string(target.address);
  const auto made = make_http_client(endpoint, target);
  if (!made) return Error{ErrorKind::refused, name + ": " + made.error().text};
  httplib::ClientImpl& http = **made;
  send_path_as_given(http);
  http.set_connection_timeout(std::min(endpoint.connect_timeout, request.timeout));
  http.set_read_timeout(std::min(endpoint.read_timeout, request.timeout));
  std::string body;
  httplib::Request post = make_token_post(endpoint, target);
  post.content_receiver = [&](const char* data, std::size_t size, std::uint64_t, std::uint64_t) {
    return body.append(data, size).size() <= token_bytes_max && !request.stop.stop_requested();
  };
  const httplib::Result response = http.send(post);
  if (body.size() > token_bytes_max || (response && response->status / 100 == 2))
    return parse_token(body, request.now, "the response of " + name);
  if (response) return http_status_error(name, response->status, body, endpoint.client_secret);
  if (is_handshake_failure(response.error()))
    return Error{
        ErrorKind::cannot_connect,
        "the TLS handshake with " + name + " failed; check its host name and https.ca.location"};
  const bool is_connected = response.error() == httplib::Error::Read;
  return Error{ErrorKind::cannot_connect,
               (is_connected ? "no response from " : "cannot connect to ") + name};
}

// Nothing can interrupt httplib's name lookup and connect, so a stopped request ends on its own.
Result<BearerToken> request_until_stopped(const TokenEndpoint& endpoint, const HttpTarget& target,
                                          const TokenRequest& request) {
  const auto result = std::make_shared<std::promise<Result<BearerToken>>>();
  std::future<Result<BearerToken>> future = result->get_future();
  std::thread thread = start_thread([=] {
    try {
      result->set_value(request_token(endpoint, target, request));
    } catch (...) {
      result->set_exception(std::current_exception());
    }
  });
  if (!thread.joinable()) return request_token(endpoint, target, request);
  while (!request.stop.stop_requested()) {
    if (future.wait_for(milliseconds(10)) != std::future_status::ready) continue;
    // The thread frees its OpenSSL state as it ends, which must not race with the process's exit.
    thread.join();
    return future.get();
  }
  thread.detach();
  return Error{ErrorKind::cannot_connect,
               "no response from the token endpoint " + to_string(target.address)};
}

// Returns false if a stop was requested.
bool pause_unless_stopped(Duration duration, const std::stop_token& stop) {
  std::mutex mutex;
  std::unique_lock lock(mutex);
  std::condition_variable_any().wait_for(lock, stop, duration, [] { return false; });
  return !stop.stop_requested();
}

}  // namespace

Result<TokenFetch> token_from_endpoint(TokenEndpoint endpoint) {
  std::optional<HttpTarget> target = parse_http_url(endpoint.url);
  if (!target)
    return invalid_argument(
        "sasl.oauthbearer.token.endpoint.url has to be http[s]://HOST[:PORT]/PATH or file:PATH");
  return TokenFetch(
      [endpoint = std::move(endpoint), target = std::move(*target)](const TokenRequest& request) {
        for (int attempt = 1;; ++attempt) {
          Result<BearerToken> token = request_until_stopped(endpoint, target, request);
          if (token.ok() || !is_retriable(token.error()) || attempt == token_attempts_max ||
              !pause_unless_stopped(attempt * token_retry_backoff, request.stop))
            return token;
        }
      });
}

}  // namespace fencepost::client

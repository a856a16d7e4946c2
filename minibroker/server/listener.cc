// Listeners as Kafka writes them, PROTOCOL://HOST:PORT, and which of them can be.
#include <asio/ip/address.hpp>
#include <set>
#include <string>
#include <vector>

#include "minibroker/server/server.h"
#include "protocol/base/nearest.h"
#include "protocol/base/text.h"

namespace fencepost::minibroker::server {

namespace {

Result<void> check_first_port(int port, int broker_count) {
  const int port_max = 65535 - (port == 0 ? 0 : broker_count - 1);
  if (port >= 0 && port <= port_max) return {};
  return invalid_argument("the port of the first broker has to be from 0 to " +
                          std::to_string(port_max) + ", not " + std::to_string(port));
}

// "0.0.0.0" and the like: one listens there, and nobody can connect to it.
bool is_every_address(const std::string& host) {
  asio::error_code error;
  const asio::ip::address address = asio::ip::make_address(host, error);
  return !error && address.is_unspecified();
}

Error not_a_listener(std::string_view text, const std::string& what) {
  return invalid_argument("'" + std::string(text) + "' is not a listener: " + what);
}

}  // namespace

Result<std::vector<ListenerSettings>> listeners_of(const ServerSettings& settings,
                                                   int broker_count) {
  std::vector<ListenerSettings> listeners = settings.listeners;
  if (listeners.empty())
    listeners.push_back({security::Protocol::plaintext, settings.host, settings.port});
  if (settings.advertised_port && listeners.size() > 1)
    return invalid_argument("an advertised port needs exactly one listener, but there are " +
                            std::to_string(listeners.size()));
  std::set<std::string> names;
  for (ListenerSettings& listener : listeners) {
    if (listener.name.empty()) listener.name = to_string(listener.protocol);
    if (!names.insert(listener.name).second)
      return invalid_argument("two listeners have the name " + listener.name);
    if (!settings.advertised_host.empty()) listener.advertised_host = settings.advertised_host;
    if (listener.advertised_host.empty()) listener.advertised_host = listener.host;
    if (settings.advertised_port) listener.advertised_port = settings.advertised_port;
    for (const int port : {listener.port, listener.advertised_port.value_or(0)})
      if (Result<void> checked = check_first_port(port, broker_count); !checked.ok())
        return checked.error();
    if (is_every_address(listener.advertised_host))
      return invalid_argument("no client can connect to " + listener.advertised_host +
                              "; set the host that clients should use with --advertised-host");
  }
  return listeners;
}

Result<ListenerSettings> parse_listener(std::string_view text) {
  Result<ListenerSettings> listener = parse_named_listener(text);
  if (!listener) return listener;
  const std::string name = std::exchange(listener->name, {});
  if (const auto protocol = security::find_protocol(name)) {
    listener->protocol = *protocol;
    return listener;
  }
  std::vector<std::string_view> names;
  for (const auto it : security::protocols) names.push_back(to_string(it));
  return not_a_listener(text, "the protocol must be PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL" +
                                  did_you_mean(name, names));
}

Result<ListenerSettings> parse_named_listener(std::string_view text) {
  const auto wrong = [&](const std::string& what) { return not_a_listener(text, what); };
  const std::size_t slashes = text.find("://");
  if (slashes == std::string_view::npos || slashes == 0) return wrong("write PROTOCOL://HOST:PORT");
  ListenerSettings listener;
  // In capitals or not, as Kafka has it.
  listener.name = upper_case(text.substr(0, slashes));
  const std::string_view address = text.substr(slashes + 3);
  const std::size_t colon = address.rfind(':');
  if (colon == std::string_view::npos) return wrong("the port is missing");
  std::string_view host = address.substr(0, colon);
  const std::optional<int> port = parse_number<int>(address.substr(colon + 1));
  if (!port || *port < 0 || *port > 65535) return wrong("the port has to be from 0 to 65535");
  listener.port = *port;
  if (host.size() > 2 && host.front() == '[' && host.back() == ']')
    host = host.substr(1, host.size() - 2);
  listener.host = host.empty() ? "0.0.0.0" : std::string(host);
  return listener;
}

}  // namespace fencepost::minibroker::server

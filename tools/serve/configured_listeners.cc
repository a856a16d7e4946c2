#include "tools/serve/configured_listeners.h"

#include <algorithm>
#include <map>
#include <set>

#include "protocol/base/nearest.h"
#include "protocol/base/text.h"
#include "tools/serve/own_address.h"

namespace fencepost::tools {

namespace {

using minibroker::server::ListenerSettings;
using ListenerList = std::vector<ListenerSettings>;

constexpr const char* advertised_key = "advertised.listeners";
constexpr const char* protocol_map_key = "listener.security.protocol.map";
constexpr const char* all_interfaces = "0.0.0.0";

// Reads a key of Kafka 2, which many images still take.
Result<std::optional<int>> legacy_port(BrokerProperties& properties, const std::string& key) {
  const std::string text(trimmed(properties.use(key)));
  if (text.empty()) return std::optional<int>();
  if (const Result<void> checked = reject_placeholder(text); !checked)
    return properties.problem(key, checked.error().text);
  const std::optional<int> port = parse_number<int>(text);
  if (!port || *port < 0 || *port > 65535)
    return properties.problem(key, key + " has to be a port from 0 to 65535, not '" + text + "'");
  return port;
}

Result<std::string> legacy_host(BrokerProperties& properties, const std::string& key) {
  std::string host(trimmed(properties.use(key)));
  if (const Result<void> checked = reject_placeholder(host); !checked)
    return properties.problem(key, checked.error().text);
  if (host.size() > 1 && host.front() == host.back() && (host[0] == '"' || host[0] == '\''))
    host = host.substr(1, host.size() - 2);
  if (host.find_first_of("/ ,") != std::string::npos || std::ranges::count(host, ':') == 1)
    return properties.problem(key,
                              key + " has to be a host name without a port, not '" + host + "'");
  return host;
}

Result<ListenerList> client_listeners(BrokerProperties& properties, const std::string& key) {
  std::set<std::string> controllers;
  for (const std::string& name : properties.use_list("controller.listener.names"))
    controllers.insert(upper_case(name));
  if (controllers.empty()) controllers.insert("CONTROLLER");
  ListenerList listeners;
  std::set<std::string> names;
  for (const std::string& text : properties.use_list(key)) {
    if (const Result<void> checked = reject_placeholder(text); !checked)
      return properties.problem(key, checked.error().text);
    Result<ListenerSettings> listener = minibroker::server::parse_named_listener(text);
    if (!listener) return properties.problem(key, listener.error().text);
    if (!names.insert(listener->name).second)
      return properties.problem(key, "there are two listeners for " + listener->name);
    if (!controllers.contains(listener->name)) listeners.push_back(std::move(*listener));
  }
  if (listeners.empty() && !names.empty())
    return properties.problem(key, "there are only controller listeners; use a broker's settings");
  return listeners;
}

// What a broker listens on without `listeners`; empty if nothing asks for a listener.
Result<ListenerList> default_listeners(BrokerProperties& properties, const ListenerOptions& options,
                                       const ListenerList& advertised) {
  const std::string host = options.is_container ? all_interfaces : "127.0.0.1";
  const Result<std::optional<int>> port = legacy_port(properties, "port");
  if (!port) return port.error();
  const Result<std::string> named = legacy_host(properties, "host.name");
  if (!named) return named.error();
  // Confluent's and Apache's images listen on the advertised ports. Bitnami's keeps its default.
  const bool keeps_default =
      advertised.size() == 1 && advertised.front().name == "PLAINTEXT" &&
      (port->has_value() || properties.origin(advertised_key).starts_with("KAFKA_CFG_"));
  ListenerList listeners = keeps_default ? ListenerList() : advertised;
  for (ListenerSettings& it : listeners) it.host = host;
  const bool is_wanted = options.is_container || port->has_value() || !named->empty() ||
                         !properties.origin("advertised.host.name").empty() ||
                         !properties.origin("advertised.port").empty();
  if (listeners.empty() && is_wanted)
    listeners.push_back({.host = named->empty() ? host : *named,
                         .port = port->value_or(ListenerSettings().port),
                         .name = "PLAINTEXT"});
  return listeners;
}

// As in Kafka 2, these keys count only without advertised.listeners.
Result<void> advertise_legacy_address(BrokerProperties& properties, ListenerList& listeners) {
  const Result<std::string> host = legacy_host(properties, "advertised.host.name");
  if (!host) return host.error();
  const Result<std::optional<int>> port = legacy_port(properties, "advertised.port");
  if (!port) return port.error();
  if (host->empty() && !properties.use("hostname.command").empty())
    properties.warn("hostname.command", "the command is not run; set KAFKA_ADVERTISED_HOST_NAME");
  auto plain = std::ranges::find(listeners, "PLAINTEXT", &ListenerSettings::name);
  if (plain == listeners.end()) plain = listeners.begin();
  if (port->value_or(0) != 0) plain->advertised_port = *port;
  if (*host != all_interfaces)
    for (ListenerSettings& it : listeners) it.advertised_host = *host;
  return {};
}

Result<void> map_listener_protocols(BrokerProperties& properties, ListenerList& listeners) {
  std::map<std::string, std::string> mapped;
  for (const std::string& item : properties.use_list(protocol_map_key)) {
    const std::vector<std::string> parts = split_at(upper_case(item), ':');
    if (parts.size() != 2)
      return properties.problem(protocol_map_key, "'" + item + "' is not NAME:PROTOCOL");
    mapped[std::string(trimmed(parts[0]))] = trimmed(parts[1]);
  }
  for (ListenerSettings& listener : listeners) {
    const std::string& name = mapped.try_emplace(listener.name, listener.name).first->second;
    const auto protocol = minibroker::security::find_protocol(name);
    if (!protocol) {
      std::vector<std::string_view> known;
      known.reserve(std::size(minibroker::security::protocols));
      for (const auto it : minibroker::security::protocols) known.push_back(to_string(it));
      return properties.problem(protocol_map_key,
                                "the listener " + listener.name +
                                    " needs a protocol, as its name or in " + protocol_map_key +
                                    ": one of " + join(known, ", ") + did_you_mean(name, known));
    }
    listener.protocol = *protocol;
  }
  return {};
}

// An advertised address belongs to a fixed port, so a listener on another port loses it.
void override_listener_addresses(const ListenerOptions& options, bool is_default,
                                 ListenerList& listeners) {
  for (ListenerSettings& listener : listeners) {
    if (options.host) listener.host = *options.host;
    const bool is_first = &listener == &listeners.front();
    if (options.port && *options.port != listener.port && (is_first || *options.port == 0)) {
      listener.port = *options.port;
      listener.advertised_port.reset();
    }
    if (!listener.advertised_host.empty() || !options.listeners.empty()) continue;
    listener.advertised_host = listener.host;
    if (listener.host == all_interfaces || listener.host == "::")
      listener.advertised_host = is_default ? container_address() : own_host_name();
  }
}

}  // namespace

Result<void> reject_placeholder(const std::string& address) {
  // One percent sign is the zone of an IPv6 address.
  std::size_t begin = address.find_first_of("${<`");
  if (std::ranges::count(address, '%') > 1) begin = std::min(begin, address.find('%'));
  if (begin == std::string::npos) return {};
  const std::size_t close = address.find_last_of("})>`%");
  const std::size_t end =
      close != std::string::npos && close > begin ? close + 1 : address.find(':', begin);
  if (begin > 0 && address.substr(begin - 1, 2) == "_{") --begin;
  return invalid_argument("the placeholder " + address.substr(begin, end - begin) +
                          " is not expanded; replace it with the address that clients can reach");
}

Result<ListenerList> configured_listeners(BrokerProperties& properties,
                                          const ListenerOptions& options) {
  if (!options.listeners.empty()) properties.put("listeners", join(options.listeners, ","), "");
  if (!options.advertised.empty())
    properties.put(advertised_key, join(options.advertised, ","), "--advertised-listener");
  Result<ListenerList> listeners = client_listeners(properties, "listeners");
  if (!listeners) return listeners;
  Result<ListenerList> advertised = client_listeners(properties, advertised_key);
  if (!advertised) return advertised;
  const bool is_default = listeners->empty() && advertised->empty();
  if (listeners->empty()) listeners = default_listeners(properties, options, *advertised);
  if (!listeners || listeners->empty()) return listeners;
  if (advertised->empty())
    if (const Result<void> set = advertise_legacy_address(properties, *listeners); !set)
      return set.error();
  for (const ListenerSettings& address : *advertised) {
    const auto found = std::ranges::find(*listeners, address.name, &ListenerSettings::name);
    if (found == listeners->end())
      return properties.problem(advertised_key,
                                address.name + " is advertised, but is not one of the listeners");
    if (address.host != all_interfaces) found->advertised_host = address.host;
    if (address.port != 0) found->advertised_port = address.port;
  }
  if (const Result<void> mapped = map_listener_protocols(properties, *listeners); !mapped)
    return mapped.error();
  override_listener_addresses(options, is_default, *listeners);
  return listeners;
}

}  // namespace fencepost::tools

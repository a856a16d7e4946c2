#include "tools/serve/configured_listeners.h"

#include <algorithm>
#include <asio/ip/host_name.hpp>
#include <map>
#include <set>

#include "protocol/base/nearest.h"
#include "protocol/base/text.h"

namespace fencepost::tools {

namespace {

using minibroker::server::ListenerSettings;
using ListenerList = std::vector<ListenerSettings>;

constexpr const char* advertised_key = "advertised.listeners";
constexpr const char* protocol_map_key = "listener.security.protocol.map";
constexpr const char* all_interfaces = "0.0.0.0";

// Kafka advertises the machine's name for a listener without a host.
std::string reachable_host(const std::string& host) {
  if (host != all_interfaces && host != "::") return host;
  asio::error_code error;
  const std::string name = asio::ip::host_name(error);
  return error ? "localhost" : name;
}

Result<ListenerList> client_listeners(BrokerProperties& properties, const std::string& key) {
  std::set<std::string> controllers;
  for (const std::string& name : properties.use_list("controller.listener.names"))
    controllers.insert(upper_case(name));
  if (controllers.empty()) controllers.insert("CONTROLLER");
  ListenerList listeners;
  std::set<std::string> names;
  for (const std::string& text : properties.use_list(key)) {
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
void override_listener_addresses(const ListenerOptions& options, ListenerList& listeners) {
  for (ListenerSettings& listener : listeners) {
    if (options.host) listener.host = *options.host;
    const bool is_first = &listener == &listeners.front();
    if (options.port && *options.port != listener.port && (is_first || *options.port == 0)) {
      listener.port = *options.port;
      listener.advertised_port.reset();
    }
    if (listener.advertised_host.empty() && options.listeners.empty())
      listener.advertised_host = reachable_host(listener.host);
  }
}

}  // namespace

Result<ListenerList> configured_listeners(BrokerProperties& properties,
                                          const ListenerOptions& options) {
  if (!options.listeners.empty()) properties.put("listeners", join(options.listeners, ","), "");
  if (!options.advertised.empty())
    properties.put(advertised_key, join(options.advertised, ","), "--advertised-listener");
  Result<ListenerList> listeners = client_listeners(properties, "listeners");
  if (!listeners) return listeners;
  Result<ListenerList> advertised = client_listeners(properties, advertised_key);
  if (!advertised) return advertised;
  if (listeners->empty()) {
    if (advertised->empty() && options.is_container)
      advertised->push_back({.host = "127.0.0.1", .name = "PLAINTEXT"});
    *listeners = *advertised;
    for (ListenerSettings& it : *listeners)
      it.host = options.is_container ? all_interfaces : "127.0.0.1";
  }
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
  override_listener_addresses(options, *listeners);
  return listeners;
}

}  // namespace fencepost::tools

#include "minibroker/server/addresses.h"

#include <algorithm>

#include "minibroker/server/control/state_json.h"
#include "protocol/base/text.h"

namespace fencepost::minibroker::server {

std::string bootstrap_servers(const std::vector<Listener>& listeners, std::string name) {
  if (name.empty() && !listeners.empty()) {
    const auto local = std::ranges::find_if(listeners, [](const Listener& it) {
      return it.host == "localhost" || it.host == "::1" || it.host.starts_with("127.");
    });
    name = local == listeners.end() ? listeners.front().name : local->name;
  }
  std::vector<std::string> addresses;
  for (const Listener& it : listeners) {
    if (it.name != name) continue;
    const bool is_ipv6 = it.host.find(':') != std::string::npos;
    addresses.push_back((is_ipv6 ? "[" + it.host + "]" : it.host) + ":" + std::to_string(it.port));
  }
  return join(addresses, ",");
}

std::string addresses_json(const std::vector<Listener>& listeners, const std::string& control_url) {
  Json json = {{"bootstrap_servers", bootstrap_servers(listeners)}};
  if (!control_url.empty()) json["control_url"] = control_url;
  Json& list = json["listeners"] = Json::array();
  for (const Listener& it : listeners)
    list.push_back({{"name", it.name},
                    {"protocol", to_string(it.protocol)},
                    {"broker", it.broker_id},
                    {"host", it.host},
                    {"port", it.port},
                    {"bound_port", it.bound_port}});
  return to_text(json) + "\n";
}

}  // namespace fencepost::minibroker::server

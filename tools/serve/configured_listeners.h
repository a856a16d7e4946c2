// Turns Kafka's listeners, advertised.listeners and listener.security.protocol.map into the
// server's listeners. Controller listeners are left out, because the controller has no socket.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "minibroker/server/server.h"
#include "tools/serve/broker_properties.h"

namespace fencepost::tools {

// What the command line sets. It overrides the properties.
struct ListenerOptions {
  std::vector<std::string> listeners;
  std::vector<std::string> advertised;
  std::optional<std::string> host;  // that all listeners bind
  std::optional<int> port;          // of the first listener; 0 gives free ports to all
  bool is_container = false;        // without `listeners`, bind all interfaces as the images do
};

// Error invalid_argument names a placeholder such as ${HOST_IP} or _{HOSTNAME_COMMAND}, which a
// shell, a template or an image's start script should have replaced.
Result<void> reject_placeholder(const std::string& address);

// Empty if nothing configures a listener. Errors: invalid_argument, with the setting's origin.
Result<std::vector<minibroker::server::ListenerSettings>> configured_listeners(
    BrokerProperties& properties, const ListenerOptions& options);

}  // namespace fencepost::tools

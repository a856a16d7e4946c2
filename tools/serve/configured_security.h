// SASL users and TLS stores from broker properties, including the conventions of Kafka's container
// images. All listeners share one set of users.
#pragma once

#include "minibroker/server/server.h"
#include "tools/serve/broker_properties.h"

namespace fencepost::tools {

// Adds what `server.listeners` need and the command line has not set. Errors: invalid_argument; the
// text never holds a secret.
Result<void> configure_security(BrokerProperties& properties, minibroker::ClusterSettings& cluster,
                                minibroker::server::ServerSettings& server);

}  // namespace fencepost::tools

// The address that a server on all interfaces advertises when nothing configures one.
#pragma once

#include <string>

namespace fencepost::tools {

// The machine's host name, which Kafka advertises for a listener without a host.
std::string own_host_name();

// What other containers can reach: the host name if somebody chose it and /etc/hosts has it, or if
// the container is on several networks. Otherwise its IPv4 address, which needs no DNS.
std::string container_address();

}  // namespace fencepost::tools

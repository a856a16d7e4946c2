// Finds a live broker of the right cluster among several servers and their IP addresses. An address
// can refuse, drop packets, accept and close, accept and stay silent, speak another protocol, or
// lead to another cluster. Only a whole handshake tells, so the attempts overlap, as in RFC 8305.
#pragma once

#include <cstddef>
#include <memory>
#include <vector>

#include "client/network/connection.h"
#include "client/network/directory.h"

namespace fencepost::client {

// How long an attempt runs alone. The next one starts at once if it fails earlier.
constexpr Duration dial_head_start = milliseconds(500);

struct Dialed {
  std::size_t server = 0;  // index in the list
  std::shared_ptr<Connection> connection;
};

// Tries the servers in order, and returns the first connection on which a Metadata response has
// shown the right cluster id. Unlike ApiVersions v5 (KIP-1242), that works on every release and for
// bootstrap servers, whose node id is unknown. A null `identity` skips the check. A transport
// without a directory tries only the first server, unchecked. `servers` must not be empty.
// Errors: those of Connection::open().
Task<Dialed> dial(Transport& transport, Clock& clock, std::vector<Address> servers,
                  ConnectionOptions options, std::shared_ptr<ClusterIdentity> identity,
                  Interruption interruption);

}  // namespace fencepost::client

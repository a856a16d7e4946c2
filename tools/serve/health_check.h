// The health check of the container image. It sends no request, so it needs no credentials or
// certificate, triggers no fault rule and leaves no trace in the request history.
#pragma once

#include <string>
#include <vector>

#include "minibroker/server/server.h"
#include "protocol/base/result.h"

namespace fencepost::tools {

// Writes where the server listens, one NAME://HOST:PORT per line, for a health check that does not
// know the server's options. Error io: the file could not be written.
Result<void> write_address_file(const std::string& path,
                                const minibroker::server::ServerSettings& settings,
                                const std::vector<minibroker::server::Listener>& listeners);

// The addresses in that file; empty if it is missing or damaged.
std::vector<minibroker::server::ListenerSettings> read_address_file(const std::string& path);

// Succeeds if a server at one of the addresses closes a connection after its client has, which only
// a running event loop does. It takes at most three seconds. Error cannot_connect otherwise.
Result<void> check_health(const std::vector<minibroker::server::ListenerSettings>& listeners);

}  // namespace fencepost::tools

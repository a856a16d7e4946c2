// Limits on what the HTTP library reads. Its own limit covers only a body that declares its length
// and is not compressed.
#pragma once

#include <httplib.h>

#include <memory>
#include <optional>
#include <string>

#include "minibroker/server/control/api.h"

namespace fencepost::minibroker::server {

// A server that has its port to itself and reads one request of bounded size per connection.
std::unique_ptr<httplib::Server> bounded_http_server();

// Reads the decoded body into `body`. Returns the error response if it is too large or broken.
std::optional<ControlAnswer> read_bounded_body(const httplib::ContentReader& reader,
                                               std::string& body);

}  // namespace fencepost::minibroker::server

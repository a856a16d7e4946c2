// Decides from a request's headers whether it may use the control API. The Origin and Host checks
// keep web pages in the user's browser away from it (cross-site requests and DNS rebinding).
#pragma once

#include <optional>
#include <string>

#include "minibroker/server/control/api.h"

namespace fencepost::minibroker::server {

struct AccessPolicy {
  std::string host;         // the name or address that the server listens on
  bool is_loopback = true;  // whether that is a loopback address
  std::string token;        // empty: none is required
};

// A header that the request lacks is empty.
struct AccessHeaders {
  std::string host;
  std::string origin;
  std::string authorization;
};

// The policy of a server that listens on `host`. Resolves the name.
AccessPolicy access_policy(const std::string& host, std::string token);

// Status 403 for a foreign Host or Origin, 401 for a missing or wrong token, otherwise nothing.
std::optional<ControlAnswer> check_access(const AccessPolicy& policy, const AccessHeaders& headers);

}  // namespace fencepost::minibroker::server

// One FindCoordinator request to one broker, in whichever form its version takes.
#pragma once

#include <string>

#include "client/network/address.h"
#include "client/network/connection.h"
#include "protocol/coordinator_type.h"

namespace fencepost::client {

struct NamedCoordinator {
  protocol::ErrorCode error_code = protocol::ErrorCode::none;
  Address address;
};

Task<NamedCoordinator> coordinator_named_by(Connection& broker, protocol::CoordinatorType type,
                                            std::string key);

}  // namespace fencepost::client

// Argument checks that the HTTP routes and the C++ calls of ClusterControl share. Errors are
// invalid_argument, with the name of the field.
#pragma once

#include "minibroker/faults/fault_plan.h"
#include "minibroker/server/server.h"
#include "protocol/base/result.h"
#include "protocol/base/time.h"

namespace fencepost::minibroker::server {

// Whether the rule has what its action needs.
Result<void> check_fault_rule(const sim::FaultRule& rule);
Result<void> check_rule_listener(const sim::FaultRule& rule,
                                 const std::vector<Listener>& listeners);
// Whether a clock that shows `now` may advance by `duration`.
Result<void> check_clock_advance(Instant now, Duration duration);

}  // namespace fencepost::minibroker::server

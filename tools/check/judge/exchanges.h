// Learns from a fault-free run at which exchanges with its dependencies a program gets faults.
#pragma once

#include "tools/check/history/history.h"
#include "tools/check/plan/input.h"
#include "tools/check/profile.h"

namespace fencepost::check {

// Sets the profile's reached_dependencies, exchanges and lookups. An exchange recurs if it follows
// two waves of input after the first; for a source, if it happens twice. A lookup comes before the
// second wave, and does not recur.
void learn_exchanges(const History& history, const Input& input, Profile& profile);

// The named exchanges of a trial that carry an input record, and that the fault-free run lacks.
std::vector<RecurringExchange> revealed_exchanges(const History& history, const Input& input,
                                                  const Profile& fault_free);

}  // namespace fencepost::check

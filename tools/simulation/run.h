// One simulated run: input and faults, then more input without faults, which must all be folded,
// then a clean shutdown. Safety is checked throughout.
#pragma once

#include "tools/simulation/findings.h"
#include "tools/simulation/plan.h"

namespace fencepost::simulation {

Findings run_plan(const Plan& plan, const SimulationOptions& options);

}  // namespace fencepost::simulation

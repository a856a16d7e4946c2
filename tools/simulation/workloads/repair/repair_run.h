// One Processor through an operator's repairs. After each start, the result is exact, or the
// Processor has stopped for a true reason, or it has named the records that it was told to skip.
#pragma once

#include "tools/simulation/workloads/repair/repair_plan.h"

namespace fencepost::simulation {

Findings run_repairs(const RepairPlan& plan, const SimulationOptions& options);

}  // namespace fencepost::simulation

// Shortens a counterexample with workers. Their schedules are too long to search for the shortest.
#pragma once

#include "tools/scenario/explore/jobs.h"

namespace fencepost::scenario {

// Leaves choices out for as long as the same property breaks.
Found shortened(const Ground& ground, Found found);

}  // namespace fencepost::scenario

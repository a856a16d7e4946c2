// Names the settings of a scenario that the simulation does not apply as they are written, so that
// a green run is not taken as evidence about them.
#pragma once

#include <string>
#include <vector>

#include "tools/scenario/language/scenario.h"

namespace fencepost::scenario {

// One line for each. `settings` are those of the variant's simulated cluster.
std::vector<std::string> setting_notes(const Scenario& scenario, const Variant& variant,
                                       const minibroker::ClusterSettings& settings);

}  // namespace fencepost::scenario

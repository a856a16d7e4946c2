// The cluster and the timeouts that a scenario describes.
#pragma once

#include "minibroker/settings.h"
#include "tools/scenario/language/scenario.h"

namespace fencepost::scenario {

// The simulated cluster of one variant. `as_version` is for variants that name none; `seed` stands
// instead of the file's.
minibroker::ClusterSettings cluster_settings(const Scenario& scenario, const Variant& variant,
                                             const std::optional<std::string>& as_version,
                                             std::optional<std::uint64_t> seed);

// The time after which every open transaction of the scenario has timed out.
Duration time_to_decide(const Scenario& scenario);

}  // namespace fencepost::scenario

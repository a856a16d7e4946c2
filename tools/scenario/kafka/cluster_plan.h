// Derives from a variant the real cluster that it needs, or the reason why none can run it.
#pragma once

#include <optional>
#include <string>
#include "tools/real_cluster/distribution.h"
#include "tools/real_cluster/plan.h"
#include "tools/scenario/language/scenario.h"

namespace fencepost::kafka {

ClusterPlan plan_cluster(const scenario::Scenario& scenario, const scenario::Variant& variant);

// The first step of the variant that cannot be done to this release, with its line.
std::optional<std::string> unsupported_step(const scenario::Scenario& scenario,
                                            const scenario::Variant& variant,
                                            const Distribution& distribution);

}  // namespace fencepost::kafka

// Whether what a cluster offers is what a variant asks for.
#pragma once

#include <optional>
#include <string>

#include "tools/scenario/guest/cluster_survey.h"
#include "tools/scenario/language/scenario.h"

namespace fencepost::scenario {

// The offer of a simulated cluster. It has only the settings that were given.
ClusterOffer simulated_offer(const minibroker::ClusterSettings& settings);

// The first of the variant's `needs` that some broker does not meet. A guarantee also needs the API
// of each of its steps.
std::optional<std::string> unmet_need(const Scenario& scenario, const Variant& variant,
                                      const ClusterOffer& offer);

// How the cluster differs from the variant's `as_version`, `brokers`, `features` and `settings`.
std::optional<std::string> cluster_difference(const Scenario& scenario, const Variant& variant,
                                              const ClusterOffer& offer);

}  // namespace fencepost::scenario

// Chooses where a variant runs: in the simulation, on an existing cluster, on a cluster from a
// WorldSource, or nowhere.
#pragma once

#include "tools/scenario/guest/cluster_survey.h"
#include "tools/scenario/run/engine.h"
#include "tools/scenario/run/world_source.h"

namespace fencepost::scenario {

// What keeps the variant from running on an existing cluster whose offer is not known.
std::vector<Mistake> bootstrap_refusals(const Scenario& scenario, const Variant& variant);

// The API version or feature level that the variant needs and its cluster lacks, if there is one.
std::optional<std::string> missing_offer(const Scenario& scenario, const Variant& variant,
                                         const RunOptions& options);

// Why the variant cannot run with these options, if it cannot.
std::optional<std::string> skip_reason(const Scenario& scenario, const Variant& variant,
                                       const RunOptions& options);

Result<OpenedWorld> open_world(const Scenario& scenario, const Variant& variant,
                               const RunOptions& options);

// Why the variant cannot run even on an existing cluster that is just what it asks for.
std::optional<std::string> skip_reason_on_any_cluster(const Scenario& scenario,
                                                      const Variant& variant,
                                                      const RunOptions& options);

using Surveyor = std::function<Result<ClusterOffer>(const ClusterWishes&)>;
// Sets the offer in `options`. It asks the cluster only if a variant could run there. Errors: those
// of the survey, and its obstacles.
Result<void> survey_for(const std::vector<Scenario>& scenarios, const Surveyor& survey,
                        RunOptions& options);

}  // namespace fencepost::scenario

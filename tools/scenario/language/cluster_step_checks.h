// Checks the steps that act on the cluster against the names in their file.
#pragma once

#include "tools/scenario/language/mistakes.h"
#include "tools/scenario/language/scenario.h"

namespace fencepost::scenario {

// Gives `type: group` to each move_coordinator without a type whose id only a group has.
void infer_coordinator_types(Scenario& scenario);

// What is wrong with the arguments of a cluster step: an unknown API, cut point or error, and
// brokers, topics, actors and transactional ids that the file does not have.
void check_cluster_step(const Scenario& scenario, const Step& step, Mistakes& mistakes);

}  // namespace fencepost::scenario

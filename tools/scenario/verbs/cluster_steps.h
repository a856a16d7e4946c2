// Steps that befall the cluster: rules for messages, crashes, links, elections. Each is
// done at once; what follows from it, the steps after it show.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "minibroker/cluster.h"
#include "tools/faults/fault_target.h"
#include "tools/scenario/language/scenario.h"

namespace fencepost::scenario {

// What a step did, for the report; `failure` when it could not be done.
struct ClusterStepResult {
  std::string remark;
  std::string failure = {};
  std::optional<PlannedFault> planned = {};
  bool is_unsupported = false;  // the failure is a limit of this cluster, not a wrong result
};

// Does the step; the verb has to be one of them.
ClusterStepResult perform_cluster_step(FaultTarget& cluster, const Step& step);

}  // namespace fencepost::scenario

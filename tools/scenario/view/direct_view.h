// The view of a simulated cluster, read from its memory.
#pragma once

#include "minibroker/cluster.h"
#include "tools/scenario/language/scenario.h"
#include "tools/scenario/properties/cluster_view.h"

namespace fencepost::scenario {

// `partitions` are the cluster's, as the caller has them already. They are not copied.
ClusterView direct_view(const minibroker::Cluster& cluster, const Scenario& scenario,
                        std::span<const minibroker::PartitionState> partitions);

}  // namespace fencepost::scenario

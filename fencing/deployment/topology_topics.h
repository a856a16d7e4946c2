// Creates the topics that a Topology derives.
#pragma once

#include "client/routing/cluster_client.h"
#include "fencing/topology.h"

namespace fencepost::fencing {

// Leaves existing topics as they are, so several instances may call it at once. It retries for the
// request timeout, or until `should_stop`. Errors: those of stages_of(); refused for a missing
// input or ACL, or a wrong topic setting; those of a call.
client::Task<void> create_topics(client::ClusterClient& cluster, const Topology& topology,
                                 const std::function<bool()>& should_stop);
// The same for the topic of its DeploymentLog, which create_topics() leaves out. By default it gets
// as many replicas as the snapshots have. Returns a warning if it has fewer, or else an empty text.
client::Task<std::string> ensure_log_topic(client::ClusterClient& cluster, const Topology& topology,
                                           const std::function<bool()>& should_stop);

}  // namespace fencepost::fencing

// What a run leaves on a cluster, and the way to take it back.
#pragma once

#include <string>

#include "client/routing/cluster_client.h"

namespace fencepost::conform {

// Deletes every topic whose name begins so, as far as the cluster lets us; how many there were.
// Errors: the first topic that was refused, and those of a call.
client::Task<int> delete_topics(client::ClusterClient& cluster, std::string prefix);

}  // namespace fencepost::conform

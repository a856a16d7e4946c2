// The client quota under which the workers of a torture run.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "client/routing/cluster_client.h"

namespace fencepost::tools {

// Sets the producer and the consumer quota of a client id; std::nullopt removes both. Errors: those
// of the call; refused, for example without the ACL AlterConfigs on the cluster.
client::Task<void> set_quota(client::ClusterClient& cluster, std::string client_id,
                             std::optional<std::int64_t> bytes_per_second);

}  // namespace fencepost::tools

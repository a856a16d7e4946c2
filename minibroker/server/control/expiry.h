// Expires a transaction or group members on request, and explains a refusal. An error has a `field`
// if that id is unknown, and none if the cluster's state forbids the expiry.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "minibroker/server/control/api.h"

namespace fencepost::minibroker::server {

Result<void> expire_transaction_now(ControlledCluster& controlled,
                                    const std::string& transactional_id);
// Expires one member or, without `member_id`, each that can expire. Returns their ids.
Result<std::vector<std::string>> expire_members_now(ControlledCluster& controlled,
                                                    const std::string& group_id,
                                                    const std::optional<std::string>& member_id);

}  // namespace fencepost::minibroker::server

#include "client/admin/group_blockers.h"

#include <utility>

#include "client/admin/group_lag.h"

namespace fencepost::client {

bool is_hanging(const HangingTransaction& transaction) {
  return transaction.is_certain && !transaction.reason.empty();
}

Task<GroupBlockers> find_group_blockers(ClusterClient& cluster, std::string group,
                                        std::set<TopicPartition> assigned) {
  GroupLagOptions options;
  options.assigned = std::move(assigned);
  Result<GroupLag> lag = co_await measure_group_lag(cluster, std::move(group), std::move(options));
  if (!lag) co_return lag.error();
  co_return std::move(lag->blocking);
}

}  // namespace fencepost::client

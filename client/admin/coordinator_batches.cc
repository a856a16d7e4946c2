#include "client/admin/coordinator_batches.h"

#include <algorithm>

namespace fencepost::client {

void add_to_batch(const ClusterClient& cluster, const std::string& group,
                  const std::optional<Address>& listed_by, std::size_t index,
                  std::vector<CoordinatorBatch>& batches) {
  constexpr std::size_t groups_max = 200;  // bounds the size of a response
  std::optional<Address> coordinator = cluster.known_coordinator(CoordinatorType::group, group);
  if (!coordinator) coordinator = listed_by;
  if (!coordinator) return;
  const auto last = std::ranges::find(batches.rbegin(), batches.rend(), *coordinator,
                                      &CoordinatorBatch::coordinator);
  if (last != batches.rend() && last->groups.size() < groups_max)
    last->groups.emplace(group, index);
  else
    batches.push_back({*coordinator, {{group, index}}});
}

}  // namespace fencepost::client

#include "tools/scenario/view/offer.h"

#include <limits>

#include "protocol/base/text.h"

namespace fencepost::scenario {

int ClusterOffer::transaction_version() const {
  int lowest = brokers.empty() ? 0 : std::numeric_limits<int>::max();
  for (const auto& [id, broker] : brokers) {
    const auto level = broker.levels.find("transaction.version");
    lowest = std::min(lowest, level == broker.levels.end() ? 0 : level->second);
  }
  return lowest;
}

Result<void> ClusterOffer::check_obstacles() const {
  if (obstacles.empty()) return {};
  return Error{ErrorKind::refused, fencepost::join(obstacles, ". ")};
}

}  // namespace fencepost::scenario

#include "minibroker/base/internal_topics.h"

#include <limits>

#include "minibroker/base/java_hash.h"

namespace fencepost::minibroker {

// The absolute value, not the hash without its sign; the one that has none counts as 0.
std::int32_t coordinator_partition(const std::string& key, int partition_count) {
  const auto hash = static_cast<std::int32_t>(java_hash(key));
  if (hash == std::numeric_limits<std::int32_t>::min()) return 0;
  return (hash < 0 ? -hash : hash) % partition_count;
}

}  // namespace fencepost::minibroker

// Finds the replicas that changed since the last scan. The cost does not depend on log length,
// or on the replicas that stayed as they were.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "protocol/topic_partition.h"

namespace fencepost::minibroker {
class Cluster;
struct Replica;
}  // namespace fencepost::minibroker

namespace fencepost::scenario {

struct ChangedReplica {
  int broker_id = 0;
  TopicPartition partition;
  const minibroker::Replica* replica = nullptr;  // null if deleted; valid until the cluster runs
  std::int64_t previous_end = 0;
  bool is_rewritten = false;  // batches were truncated, compacted or deleted
};

class LogScanner {
 public:
  // Replicas that have always been empty are not reported.
  std::vector<ChangedReplica> scan(const minibroker::Cluster& cluster);

 private:
  struct Mark {
    std::int64_t start = 0, end = 0, high_watermark = 0, synced = 0;
    std::size_t batches = 0, bytes = 0;
    std::uint32_t last_checksum = 0;
    bool operator==(const Mark&) const = default;
  };

  static Mark mark_of(const minibroker::Replica& replica);
  static bool extends(const minibroker::Replica& replica, const Mark& mark);

  struct ScannedBroker {
    std::int64_t change_count = 0;
    std::map<TopicPartition, Mark> marks;
  };

  std::map<int, ScannedBroker> brokers_;
};

}  // namespace fencepost::scenario

// Finds out what lies between a committed offset and the last stable offset. Kafka counts lag in
// offsets, and some offsets hold nothing that a read_committed consumer will ever receive.
#pragma once

#include <cstdint>

#include "client/cluster_client.h"

namespace fencepost::client {

// The four counts add up to the number of offsets in the range.
struct LagCounts {
  std::int64_t readable = 0;
  std::int64_t markers = 0;
  std::int64_t aborted = 0;
  std::int64_t removed = 0;  // by compaction or retention
  // The counts were extrapolated from samples. `readable` is above 0 only if a sample held one.
  bool is_estimate = false;
  std::int64_t bytes_read = 0;
};

// Counts the offsets from `begin` up to `end`, which must not exceed the last stable offset. If the
// range does not fit into `bytes_max` or the time until `deadline`, it is sampled. A broker always
// returns a whole batch, so the last one may exceed the limit. Errors are those of fetch_batches().
Task<LagCounts> count_lag(ClusterClient& cluster, TopicPartition partition, std::int64_t begin,
                          std::int64_t end, std::int64_t bytes_max, Instant deadline);

}  // namespace fencepost::client

// What a Processor has done so far. One thread counts; any thread may read.
#pragma once

#include <atomic>
#include <cstdint>

namespace fencepost::fencing {

struct ProcessorCounters {
  using Counter = std::atomic<std::int64_t>;

  Counter records = 0;           // folded, including repeats after a failure
  Counter snapshots = 0;         // committed, including tombstones
  Counter flushes = 0;           // committed transactions with snapshots
  Counter takeovers = 0;         // completed
  Counter failed_takeovers = 0;  // retried, unless the error is permanent
  Counter fenced_by_group = 0;
  Counter fenced_by_producer = 0;
  Counter aborted = 0;           // transactions that failed for a transient reason
  Counter unknown_outcomes = 0;  // commits without a response
  Counter lost_partitions = 0;   // taken away without a revocation
  Counter truncations = 0;       // detected in either topic
  Counter partitions = 0;        // being processed now
};

}  // namespace fencepost::fencing

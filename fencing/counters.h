// What a Processor has done so far. Any thread may read.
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
  Counter outputs = 0;           // committed records from emit(), and dead letters
  Counter timers = 0;            // fired and committed
  Counter bad_records = 0;       // skipped or written as dead letters, and committed
  Counter restored = 0;          // snapshots read by takeovers
  Counter verified_takeovers = 0;
  Counter unverified_takeovers = 0;
  Counter state_mismatches = 0;  // takeovers that found snapshots lost
  Counter shrunk_flushes = 0;    // how often a slow flush lowered the size limit
  Counter folded_ahead = 0;      // records and timers that were run during a flush
  Counter dropped_ahead = 0;     // those of them that were rolled back because that flush failed
  Counter late_records = 0;      // behind the watermark, and committed
  Counter reread_records = 0;    // fetched again by a later stage, for those that had to wait
  Counter abandoned_partitions = 0;  // given up without waiting any longer for the brokers
};

}  // namespace fencepost::fencing

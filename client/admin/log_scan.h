// Reads a partition as raw batches, including markers and open transactions, which consumers hide.
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <utility>
#include <vector>

#include "client/cluster_client.h"
#include "protocol/records/record_batch.h"

namespace fencepost::client {

struct FetchedBatches {
  std::vector<protocol::RecordBatchView> batches;
  std::int64_t high_watermark = -1;
  std::int64_t last_stable_offset = -1;
  // First offset and producer id of the aborted transactions; only from fetch_stable_batches().
  std::set<std::pair<std::int64_t, std::int64_t>> aborted = {};
};

// Fetches about `bytes_max` from `offset`, or from the log start if retention has passed it. It
// retries within the request timeout. Errors: refused, stalled, malformed, and those of a call.
Task<FetchedBatches> fetch_batches(ClusterClient& cluster, TopicPartition partition,
                                   std::int64_t offset, std::int32_t bytes_max);

// The same under read_committed, which ends at the last stable offset.
Task<FetchedBatches> fetch_stable_batches(ClusterClient& cluster, TopicPartition partition,
                                          std::int64_t offset, std::int32_t bytes_max);

// Returns false to end the scan.
using BatchVisitor = std::function<bool(const protocol::RecordBatchView&)>;

// Visits the batches from `offset` up to the high watermark at the time of the call. Errors are
// those of fetch_batches(), and stalled when the scan takes longer than the request timeout; some
// batches may have been visited by then.
Task<void> scan_log(ClusterClient& cluster, TopicPartition partition, std::int64_t offset,
                    BatchVisitor visit);

}  // namespace fencepost::client

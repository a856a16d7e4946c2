// What a partition's own log shows about a transaction that is open in it.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "client/admin/read_budget.h"
#include "client/admin/transaction_admin.h"

namespace fencepost::client {

struct WrittenMarker {
  bool is_commit = false;
  std::int64_t timestamp_ms = 0;  // by the partition leader's clock
  std::int32_t coordinator_epoch = 0;
};

struct OpenRecords {
  std::int64_t count = 0;
  std::optional<Error> failure;  // set when `count` is only a lower bound
  std::int32_t first_epoch = 0;
  std::int64_t first_timestamp_ms = 0;
  // The producer's last marker, if it is within 10,000 offsets before the transaction.
  std::optional<WrittenMarker> previous_marker;
};

// Counts the records of the producer's open transaction. It reads no further than the producer's
// last batch. A count of 0 without a failure means that retention has deleted the records.
asio::awaitable<OpenRecords> read_open_records(ClusterClient& cluster, TopicPartition partition,
                                               ActiveProducer producer,
                                               ReadBudget* budget = nullptr);

// Finds the open transactions by reading from the last stable offset, for brokers before Kafka 2.8,
// which lack DescribeProducers. The coordinator epochs are -1. Errors are those of scan_log().
Task<std::vector<ActiveProducer>> read_open_producers(ClusterClient& cluster,
                                                      TopicPartition partition,
                                                      ReadBudget* budget = nullptr);

}  // namespace fencepost::client

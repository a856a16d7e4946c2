// What the lag of a share group (KIP-932) depends on besides the logs: its settings and its stored
// progress. The stored start offset trails by one acknowledgement, so it is never used alone.
#pragma once

#include <string>
#include <vector>

#include "client/admin/committed_offsets.h"
#include "client/admin/group_lag.h"

namespace fencepost::client {

// Fills in the `share` options of the queries that have them, as far as the user may read them.
asio::awaitable<void> read_share_settings(ClusterClient& cluster, std::vector<GroupQuery>* groups);

// Adds the start offsets and lags of DescribeShareGroupOffsets (API 90), or replaces `result` by
// the error.
asio::awaitable<void> add_share_offsets(ClusterClient& cluster, const OffsetsQuery* query,
                                        Result<CommittedOffsets>* result);

// Looks for the first run of aborted records that fills the group's window of record locks. The
// leader skips aborted records without moving the start offset, and then delivers nothing more.
// Only a new acknowledgement moves it, so a record that was acknowledged before does not end a run.
// Errors: those of a fetch or of the read limit, if the group may already stand at such a run.
Task<std::optional<AbortedRun>> find_aborted_run(ClusterClient& cluster, const PartitionLag* lag,
                                                 std::int64_t record_locks_max, ReadBudget* budget,
                                                 Instant deadline);

}  // namespace fencepost::client

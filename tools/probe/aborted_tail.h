// Finds the partitions on which every recent transaction was aborted. Offsets move there, and so
// may the group's, although a read_committed consumer receives nothing.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "client/admin/log_bounds.h"
#include "client/admin/read_budget.h"
#include "protocol/records/record_batch.h"

namespace fencepost::tools::txn {

// The offsets just below the last stable offset that hold neither a commit nor a readable record.
struct AbortedTail {
  std::int64_t first_offset = 0;
  std::int64_t end_offset = 0;
  std::int64_t records = 0;
  std::int64_t transactions = 0;
  bool may_be_longer = false;         // than the part that was read
  std::int64_t producer_id = -1;      // of the last abort
  std::int64_t last_abort_ms = -1;    // by the broker's clock
  std::int64_t since_ms = -1;         // the abort before that one, if it was read
  std::string transactional_id = {};  // empty if it is not known

  // One abort is routine, for example after a rebalance.
  [[nodiscard]] bool is_suspect() const {
    return records > 0 && (transactions > 1 || may_be_longer);
  }
};

using AbortedTails = std::map<TopicPartition, AbortedTail>;

bool is_marker(const protocol::RecordBatchView& batch, protocol::ControlType type);

// Returns a tail for each of `logs`, which is empty if it could not be read. It continues the
// `earlier` ones. While producers commit, it reads one marker of each partition that has grown, and
// at most one batch of each topic.
asio::awaitable<AbortedTails> read_aborted_tails(client::ClusterClient& cluster,
                                                 std::map<TopicPartition, client::LogBounds> logs,
                                                 const AbortedTails* earlier,
                                                 client::ReadBudget* budget);

}  // namespace fencepost::tools::txn

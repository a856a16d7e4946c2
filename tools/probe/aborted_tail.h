// Finds the partitions on which every recent transaction was aborted. Offsets move there, and so
// may the group's, although a read_committed consumer receives nothing.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <string>

#include "client/admin/log_bounds.h"
#include "client/admin/read_budget.h"
#include "protocol/records/record_batch.h"

namespace fencepost::tools::txn {

struct Abort {
  std::int64_t producer_id = -1;
  std::int64_t time_ms = -1;  // by the broker's clock
  std::int64_t end_offset = 0;
  std::int64_t records = 0;  // in the tail up to here
};

// The offsets just below the last stable offset that hold neither a commit nor a readable record.
struct AbortedTail {
  std::int64_t first_offset = 0;
  std::int64_t end_offset = 0;
  std::int64_t records = 0;
  std::int64_t transactions = 0;
  bool may_be_longer = false;         // than the part that was read
  std::deque<Abort> aborts = {};      // the newest of `transactions`
  std::string transactional_id = {};  // of the last abort's producer; empty if it is not known
  bool has_new_commit = false;        // start_after() has shortened it since it was read

  // Leaves out the aborts before a commit that their producer has made elsewhere.
  void start_after(std::int64_t commit_ms);
  // False if the last producer has aborted only once here. That is how a restart loop with new
  // transactional ids looks, but also a service whose jobs each have their own.
  [[nodiscard]] bool has_one_culprit() const;
  // One abort is routine, for example after a rebalance.
  [[nodiscard]] bool is_suspect() const {
    return records > 0 && !aborts.empty() && (transactions > 1 || may_be_longer);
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

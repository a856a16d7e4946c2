// Gathers the facts for count_rule.h, from the last records of all snapshot partitions. It must run
// before this instance's first takeover, whose write would make a new topic look used.
#pragma once

#include <map>
#include <string>

#include "fencing/partition/count_rule.h"
#include "fencing/partition/group_progress.h"
#include "fencing/task_options.h"
#include "fencing/topic_check.h"

namespace fencepost::fencing {

class CountSearch {
 public:
  // The cluster client and the fetcher must outlive it.
  CountSearch(client::ClusterClient& cluster, client::Fetcher& fetcher,
              const PartitionTaskOptions& options);

  // Reads no snapshots if `progress` decides. It does not wait for a partition without a leader,
  // and waits about 2 s for a silent one. A further call for the same input reads only the
  // partitions that are left, and waits twice as long, in case their leader is only slow.
  // Errors: refused for a missing ACL; those of an OffsetFetch.
  client::Task<CountVerdict> judge(Uuid input_id, PartitionCounts counts,
                                   const GroupProgress& progress);

 private:
  using Logs = std::map<std::int32_t, InputLog>;  // by snapshot partition

  Result<void> note_unread(std::int32_t partition, const Error& error);
  client::Task<Logs> list_unread_logs(std::int32_t count);
  // Removes from `logs` the partitions in which a longer tail would not help.
  client::Task<void> read_tails(Logs& logs, std::int64_t length);

  client::ClusterClient& cluster_;
  client::Fetcher& fetcher_;
  std::string group_id_;
  std::string snapshots_;
  Duration fetch_wait_;
  std::int32_t fetch_bytes_max_;
  Duration patience_{};  // with a leader
  CountFacts facts_;
};

}  // namespace fencepost::fencing

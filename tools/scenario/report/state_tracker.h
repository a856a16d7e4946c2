// Keeps a ClusterState up to date by reading only what was appended to each log.
#pragma once

#include <map>
#include <vector>

#include "tools/scenario/report/timeline/log_scanner.h"
#include "tools/scenario/view/cluster_state.h"

namespace fencepost::scenario {

class StateTracker {
 public:
  // Changes come with all batches of a changed log, however long it is.
  void report_whole_logs() { reports_whole_logs_ = true; }
  // Afterwards state() equals state_of(cluster). The first call reports everything as changed.
  StateChanges update(const minibroker::Cluster& cluster);
  [[nodiscard]] const ClusterState& state() const { return state_; }

 private:
  struct TrackedLog {
    std::size_t index = 0;                                       // in state_.partitions
    std::map<std::int64_t, std::vector<std::size_t>> open = {};  // batches, by producer id
  };
  // The partitions to read, each with whether it has to be read from its start.
  using StalePartitions = std::map<TopicPartition, bool>;

  void update_metadata(const minibroker::Cluster& cluster, StalePartitions& stale,
                       StateChanges& changes);
  void update_log(const minibroker::Cluster& cluster, const TopicPartition& partition,
                  bool is_rewritten, StateChanges& changes);

  ClusterState state_;
  LogScanner scanner_;
  std::map<TopicPartition, TrackedLog> logs_;
  std::int64_t metadata_version_ = -1;
  bool reports_whole_logs_ = false;
};

}  // namespace fencepost::scenario

// Turns the differences between two scans of a cluster into timeline events.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "minibroker/cluster.h"
#include "minibroker/controller/metadata_image.h"
#include "tools/scenario/report/timeline/event.h"
#include "tools/scenario/report/timeline/eviction_recorder.h"
#include "tools/scenario/report/timeline/log_scanner.h"

namespace fencepost::scenario {

class StateRecorder {
 public:
  // The cluster must outlive the recorder.
  StateRecorder(const minibroker::Cluster& cluster, TimelineSink sink)
      : cluster_(cluster), sink_(std::move(sink)) {}

  // The first scan reports the whole state, without labels.
  void scan();
  void scan_logs();

 private:
  void scan_brokers();
  void scan_partitions();
  void scan_partition(const TopicPartition& partition);
  void scan_groups();
  void scan_group(const minibroker::GroupState& old, const minibroker::GroupState& group);
  [[nodiscard]] int group_coordinator(const std::string& group_id) const;
  void emit(TimelineEvent event);

  const minibroker::Cluster& cluster_;
  TimelineSink sink_;
  LogScanner logs_;
  std::int64_t metadata_version_ = -1;
  minibroker::TopicImages topics_;  // at that version
  std::map<int, minibroker::NodeState> brokers_;
  std::map<TopicPartition, nlohmann::ordered_json> partitions_;
  std::map<std::string, minibroker::GroupState> groups_;
  std::map<std::string, std::vector<std::string>>
      shares_;                                         // a line for each partition of a share group
  std::map<std::string, EvictionRecorder> evictions_;  // by group
  bool is_first_ = true;
};

// The cluster as Fencepost.drawState() in tools/scenario/page takes it.
nlohmann::ordered_json picture_of(const minibroker::Cluster& cluster);

}  // namespace fencepost::scenario

// Follows a real cluster through the observer, and adds what changed in it to each step's report.
// It is ClusterWatch's counterpart, and sees only the states between steps.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "tools/scenario/report/state_lines.h"
#include "tools/scenario/report/watch.h"
#include "tools/scenario/view/cluster_observer.h"

namespace fencepost::scenario {

class ObservedWatch : public Watch {
 public:
  // Takes a first look. The world and the names must outlive the watch.
  ObservedWatch(World& world, const UsedNames& names, const Report& report);

  // A recovery is judged by the high watermark at its start, which it may never ask for.
  void note_start(const Step& step) override;
  void add_high_watermarks(const Step& step, Deeds& deeds) const override;

  // Looks at the cluster, and fills in what changed. `is_busy`: steps run in the background.
  void describe(StepReport& step, bool is_busy) override;
  [[nodiscard]] ClusterView view_for(const Scenario&) const override { return view(); }
  [[nodiscard]] const ClusterView& view() const { return observer_.view(); }
  ClusterView peek(const Scenario&) override {
    observer_.look(links_, false);
    return view();
  }

 private:
  void add_broker_events(std::vector<TimelineEvent>& events);
  void add_log_changes(StateChanges& changes, std::vector<TimelineEvent>& events);
  void add_coordinator_changes(StateChanges& changes, std::vector<TimelineEvent>& events);

  BrokerLinks links_;
  ClusterObserver observer_;
  bool shows_whole_logs_;
  bool has_processors_ = false;
  std::map<const Step*, std::int64_t> high_watermarks_;
  StateLines lines_;
  // What earlier steps have reported.
  ClusterState reported_;  // transactions and groups
  std::map<TopicPartition, minibroker::PartitionState> reported_partitions_;  // without batches
  std::set<std::string> reported_gaps_;
  std::map<int, std::string> broker_states_;
  std::vector<TimelineEvent> first_events_;
};

}  // namespace fencepost::scenario

// Follows the simulated cluster of one variant, and adds what happened in it to each step's report.
#pragma once

#include <optional>
#include <set>
#include <vector>

#include "tools/scenario/report/state_lines.h"
#include "tools/scenario/report/state_tracker.h"
#include "tools/scenario/report/timeline/recorder.h"
#include "tools/scenario/report/watch.h"

namespace fencepost::scenario {

class ClusterWatch : public Watch {
 public:
  // The cluster must outlive the watch. Only what `report` will show is recorded.
  ClusterWatch(minibroker::Cluster& cluster, const Report& report);
  ~ClusterWatch() override { cluster_.observe(nullptr); }
  ClusterWatch(const ClusterWatch&) = delete;
  ClusterWatch& operator=(const ClusterWatch&) = delete;

  // Fills in the changes, state lines and timeline since the previous call.
  void describe(StepReport& step, bool is_busy) override;
  [[nodiscard]] ClusterView view_for(const Scenario& scenario) const override;
  ClusterView peek(const Scenario& scenario) override;

 private:
  void add(TimelineEvent event);
  void add_actor_faults(const StepReport& step);

  minibroker::Cluster& cluster_;
  StateTracker tracker_;
  std::vector<minibroker::PartitionState> peeked_;
  StateLines lines_;
  std::optional<TimelineRecorder> recorder_;
  std::vector<TimelineEvent> events_;
  std::size_t messages_ = 0;                               // in this step
  std::set<std::pair<std::string, std::string>> to_lose_;  // lane and API
};

}  // namespace fencepost::scenario

// What workers need from `run` or `explore`: a stepper, a look at the cluster, and somebody to
// tell.
#pragma once

#include "tools/scenario/properties/cluster_view.h"
#include "tools/scenario/stage/stepper.h"

namespace fencepost::scenario {

// A step of an instance that has ended, or that has to wait.
struct TracedStep {
  const Step* step = nullptr;
  std::string outcome = "NONE";
  std::string remark = {};
};

// "W1.end_txn  commit  -> PRODUCER_FENCED"
std::string to_string(const TracedStep& traced);

class WorkerHost {
 public:
  virtual ~WorkerHost() = default;

  virtual Stepper& stepper() = 0;
  // The cluster and the tables as they are now. It is valid until the next step or wait.
  virtual const ClusterView& look() = 0;
  // Says that time has passed or requests were sent outside any step.
  virtual void forget_view() = 0;
  // Called between turns. False ends the run, because a property has broken.
  virtual bool may_go_on() = 0;
  virtual void note_start(const Step&) {}

  // `run` is null if the step has sent nothing.
  void note_end(TracedStep traced, StepRun* run = nullptr);

  std::vector<TracedStep> trace;

 private:
  virtual void take_step(const TracedStep& traced, StepRun* run) = 0;
};

}  // namespace fencepost::scenario

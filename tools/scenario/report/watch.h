// Follows the cluster of one variant, for its report and its properties. The base class looks at
// nothing.
#pragma once

#include "tools/scenario/report/report.h"

namespace fencepost::scenario {

class Watch {
 public:
  virtual ~Watch() = default;

  // Called before a step starts, and with its deeds when it has ended.
  virtual void note_start(const Step&) {}
  virtual void add_high_watermarks(const Step&, Deeds&) const {}
  // Looks at the cluster, and fills in what changed. The flag says that steps run in the
  // background.
  virtual void describe(StepReport&, bool) {}
  // Looks again, and leaves the changes for the next describe().
  virtual ClusterView peek(const Scenario&) { return {}; }
  // The cluster as of the last describe().
  [[nodiscard]] virtual ClusterView view_for(const Scenario&) const { return {}; }
};

}  // namespace fencepost::scenario

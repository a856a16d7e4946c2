// The properties of one variant in `run`. As in `explore`, the last verdict comes after open
// transactions have timed out.
#pragma once

#include <vector>

#include "tools/scenario/properties/monitor.h"
#include "tools/scenario/verdict/property_verdict.h"

namespace fencepost::scenario {

class RunProperties {
 public:
  enum class Ending { complete, failed, skipped, wait_too_long };

  // Both must outlive it.
  RunProperties(const Scenario& scenario, const Variant& variant);

  [[nodiscard]] bool empty() const { return watched_.empty(); }
  void observe(const ClusterView& view, Deeds deeds, int step_number);
  // False once a property under `always` has broken against the file's expectation.
  [[nodiscard]] bool may_go_on() const;
  [[nodiscard]] bool has_broken_invariant() const;
  // Whether a transaction is open whose end can change a verdict.
  [[nodiscard]] bool awaits_timeouts() const;
  // Takes a look at the cluster while time passes after the last step.
  void observe_timeouts(const ClusterView& view);

  [[nodiscard]] std::vector<PropertyReport> reports(PropertyVerdicts& verdicts,
                                                    Ending ending) const;
  // The names of those that are broken or have evidence.
  [[nodiscard]] std::set<std::string> judged() const;

 private:
  struct Watched {
    std::string name;
    PropertyMonitor monitor;
    bool is_expected_broken = false;

    [[nodiscard]] bool awaits_timeouts() const;
  };

  const Scenario& scenario_;
  const Variant& variant_;
  std::vector<Watched> watched_;
  int step_number_ = 0;
  bool has_open_transaction_ = false;
};

}  // namespace fencepost::scenario

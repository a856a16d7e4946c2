// The verdict on a property that did not break, for `run` and `explore` alike: it holds if there is
// evidence, and is not checked otherwise.
#pragma once

#include <map>
#include <set>
#include <string>

#include "tools/scenario/report/report.h"

namespace fencepost::scenario {

// A file lists its properties once for all variants, so some variant may have nothing for one of
// them. The others are then simulated, which keeps a verdict independent of which variants run.
class PropertyVerdicts {
 public:
  // Simulates a variant, and returns the properties that had something to judge.
  using Simulate = std::function<std::set<std::string>(const Variant&)>;

  // The scenario must outlive it.
  PropertyVerdicts(const Scenario& scenario, Simulate simulate)
      : scenario_(scenario), simulate_(std::move(simulate)) {}

  PropertyReport unbroken(const Variant& variant, const std::string& property,
                          const Evidence& evidence);

 private:
  bool is_judged_in(const Variant& variant, const std::string& property);

  const Scenario& scenario_;
  Simulate simulate_;
  std::map<std::string, std::set<std::string>> judged_;  // by variant
};

PropertyReport unchecked_property(const std::string& property, std::string reason);

}  // namespace fencepost::scenario

// `fencepost run --bootstrap --prefix --clean` on a drawn cluster, in virtual time.
#pragma once

#include <string>
#include <vector>

#include "tests/generated_cluster.h"
#include "tools/scenario/language/scenario.h"
#include "tools/scenario/report/variant_result.h"

namespace fencepost::tests {

struct GuestRun {
  std::string refusal = {};  // before any variant
  std::vector<scenario::VariantResult> variants = {};
  std::string text = {};
};

// The test fails if the run leaves anything behind. `brokers` are those of --broker.
GuestRun run_as_guest(const DrawnCluster& cluster, const scenario::Scenario& file,
                      const std::vector<int>& brokers = {});

}  // namespace fencepost::tests

#include "tools/scenario/language/scenario.h"

#include <algorithm>

namespace fencepost::scenario {

const Outcome* Expectation::in(const std::string& variant) const {
  const auto at = by_variant.find(variant);
  if (at != by_variant.end()) return &at->second;
  return otherwise ? &*otherwise : nullptr;
}

bool Step::runs_in(const std::string& variant) const {
  return only.empty() || std::find(only.begin(), only.end(), variant) != only.end();
}

}  // namespace fencepost::scenario

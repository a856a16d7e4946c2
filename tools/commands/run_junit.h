// The report of `run --junit`: one test case for each variant.
#pragma once

#include <span>
#include <string>

#include "tools/scenario/report/variant_result.h"

namespace fencepost::tools {

// A variant that was skipped, or has a property that was not checked, is a skipped test. With
// `is_strict` it is a failed one.
std::string run_junit_report(std::span<const scenario::VariantResult> results, bool is_strict);

}  // namespace fencepost::tools

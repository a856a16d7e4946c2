// The lines of a report that say how each output was compared, and what that has let pass.
#pragma once

#include "tools/check/result.h"

namespace fencepost::check {

// "3 records"
std::string counted(std::size_t count, std::string_view noun);

std::vector<std::string> compared_outputs(const CheckResult& result);
std::vector<std::string> repeated_outputs(const CheckResult& result);

}  // namespace fencepost::check

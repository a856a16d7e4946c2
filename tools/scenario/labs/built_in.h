// The files of scenarios/, compiled into the program. The script `embed` writes the definition.
#pragma once

#include <span>
#include <string_view>

namespace fencepost::tools {

struct BuiltInScenario {
  std::string_view name;  // the path below scenarios/, without ".yaml"
  std::string_view text;
};

// Returns the labs in course order, then the scenarios of each subfolder.
std::span<const BuiltInScenario> built_in_scenarios();

}  // namespace fencepost::tools

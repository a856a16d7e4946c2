// Writes built-in scenarios to a folder, for editing.
#pragma once

#include <filesystem>
#include <span>

#include "protocol/base/result.h"
#include "tools/scenario/labs/built_in.h"

namespace fencepost::tools {

// Creates the folder if needed. If one of the files exists with other contents, nothing is written.
// After a write error, only complete files remain, and the call can be repeated.
Result<void> copy_scenarios(std::span<const BuiltInScenario> scenarios,
                            const std::filesystem::path& folder);

}  // namespace fencepost::tools

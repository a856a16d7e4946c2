// Finds wrong indentation and missing colons, which yaml-cpp reports under other names or reads as
// another structure. It is a guess from the lines alone, so use it only on a file that is known to
// be wrong.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "tools/scenario/language/document.h"

namespace fencepost::scenario {

// Returns the first line that is indented with a tab, lines up with nothing above it, or lacks the
// colon after its key.
std::optional<Mistake> wrong_indentation(std::string_view text);

// Adds that line to a file's mistakes, if there are any and it is not among them.
void name_wrong_indentation(std::string_view text, std::vector<Mistake>& mistakes);

}  // namespace fencepost::scenario

// Checks what is expected of a response before the run. A misspelt field under `not` would
// otherwise pass for ever.
#pragma once

#include <string>
#include <vector>

#include "tools/scenario/parse/parser_parts.h"

namespace fencepost::scenario {

// Checks the expected fields and the saved paths of `step` against the response to `request`.
void check_expected_fields(const Step& step, const std::vector<Node::Entry>& expected,
                           const Step& request, Mistakes& mistakes);

// The errors that expected values name in fields such as errorCode. The step may end with them.
std::vector<std::string> expected_error_codes(const Node& expected);

}  // namespace fencepost::scenario

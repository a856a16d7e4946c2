// Checks what a step expects against the types of its result, before the run and again when the
// result arrives. A misspelt field under `not` would otherwise pass whenever its list is empty.
#pragma once

#include <string>
#include <vector>

#include "tools/scenario/language/mistakes.h"
#include "tools/scenario/language/scenario.h"

namespace fencepost::scenario {

// Reports what no result of this verb, in these versions, can be compared with. Respells numbers
// and booleans as results have them. Skips the values that wait for a saved value in `pending`.
void resolve_expected(std::vector<Node::Entry>& expected, const VerbSpec& verb,
                      protocol::Versions versions, const std::set<std::string>& pending,
                      Mistakes& mistakes);

// Checks the saved paths of `step` against the response to `request`.
void check_saved_paths(const Step& step, const Step& request, Mistakes& mistakes);

// The errors that expected values name in fields such as errorCode. The step may end with them.
std::vector<std::string> expected_error_codes(const Node& expected);

}  // namespace fencepost::scenario

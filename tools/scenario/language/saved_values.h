// `save: {name: path}` and `$name`. An argument with a saved value stays unparsed until its step
// runs, and then goes through the same checks as any other.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "tools/scenario/language/mistakes.h"
#include "tools/scenario/language/scenario.h"

namespace fencepost::scenario {

using SavedValues = std::map<std::string, Node>;

// Reports what is not a map from names to paths.
void check_saves(const Node& saves, Mistakes& mistakes);
// "a.0.b[name=x.y].c" is a, 0, b, name=x.y and c.
std::vector<std::string> path_segments(std::string_view path);
// Errors: invalid_argument, if the result has no single value there.
Result<Node> value_at(const Node& result, std::string_view path);

// The words after a $ in keys and values.
std::set<std::string> references_in(const Node& node);
bool refers_to(const Node& node, const std::set<std::string>& names);
// Those in the arguments and paths of a step, and in what it expects in that variant.
std::set<std::string> needed_values(const Step& step, const std::string& variant);
// The step with its saved values filled in. Errors: invalid_argument, if one was not saved or does
// not fit its place.
Result<Step> with_saved_values(Step step, const SavedValues& values, const Scenario& scenario,
                               const std::string& variant);

}  // namespace fencepost::scenario

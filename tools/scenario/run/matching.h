// Compares expected values with a result. What a result prints always matches that result, because
// counterexamples and `conform` write it back as an expectation.
#pragma once

#include <string_view>

#include "tools/scenario/parse/document.h"

namespace fencepost::scenario {

enum class Matching {
  whole,  // lists and maps have to be complete
  // A map names some fields, structures in a list have any order, and a single value stands for
  // some element of a list.
  in_part,
};

// Whether two names are the same field: groupId, GroupId and group_id are.
bool is_same_field(std::string_view one, std::string_view other);
// The entry of that field; nullptr if there is none.
const Node* find_field(const Node& node, std::string_view name);

// Whether the node is a map of not, at_least and at_most.
bool is_condition(const Node& node);
bool value_matches(const Node& expected, const Node& actual, Matching matching);
// Whether every entry of `expected` matches that entry of `actual`.
bool has_values(const Node& expected, const Node& actual, Matching matching);
// The part of `actual` that has_values() looks at, for the report of a mismatch.
Node named_values(const Node& expected, const Node& actual, Matching matching);

}  // namespace fencepost::scenario

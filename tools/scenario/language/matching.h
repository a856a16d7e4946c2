// Compares expected values with a result. What a result prints always matches that result, because
// counterexamples and `conform` write it back as an expectation.
#pragma once

#include <string_view>

#include "tools/scenario/language/document.h"

namespace fencepost::scenario {

enum class Matching {
  whole,  // lists and maps have to be complete
  // A map names some fields, structures in a list have any order, and a single value stands for
  // some element of a list.
  in_part,
};

struct Match {
  // In this order, "and" is the minimum of two results, and "or" is the maximum.
  enum class Kind { differs, incomparable, holds };
  Kind kind = Kind::holds;
  std::string field = {};   // the path of what cannot be compared,
  std::string reason = {};  // and why

  [[nodiscard]] bool holds() const { return kind == Kind::holds; }
};

// Whether two names are the same field: groupId, GroupId and group_id are.
bool is_same_field(std::string_view one, std::string_view other);
// The entry of that field; nullptr if there is none.
const Node* find_field(const Node& node, std::string_view name);

// Whether the node is a map of not, at_least and at_most.
bool is_condition(const Node& node);
Match match_value(const Node& expected, const Node& actual, Matching matching);
// Whether every entry of `expected` matches that entry of `actual`.
Match match_fields(const Node& expected, const Node& actual, Matching matching);
// The part of `actual` that match_fields() looks at, for the report of a mismatch.
Node named_values(const Node& expected, const Node& actual, Matching matching);

}  // namespace fencepost::scenario

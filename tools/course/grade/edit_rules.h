// Compares a repair with its starter. The rules list what may change, and the comparison is on the
// YAML, so a key that the scenario language gains later is fixed without any code here.
#pragma once

#include "tools/course/grade/exercise.h"

namespace fencepost::grade {

// Returns the forbidden edits, with their places in the submission, which must be a valid scenario.
std::vector<Mistake> forbidden_edits(const Exercise& exercise, const Node& submission);

// States the rules and trials of a Repair exercise for the student, a sentence each.
std::vector<std::string> describe_rules(const Exercise& exercise);

// Returns the places of the starter's steps that the rules cannot be applied to.
std::vector<Mistake> unsupported_steps(const Node& starter);

}  // namespace fencepost::grade

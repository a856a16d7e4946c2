// Makes copies of a Repair exercise's solution that each lack one of its edits. If such a copy
// passes, the exercise gives full marks for part of the repair.
#pragma once

#include <string>
#include <vector>

#include "tools/course/grade/exercise.h"

namespace fencepost::grade {

struct PartialSolution {
  std::string left_out;  // "the change of 'acks' in line 12"
  std::string text;
};

// An edit is a step that was added or removed, or one argument that was changed. Where actors run
// the same code, an edit is also left out of all of them at once.
std::vector<PartialSolution> partial_solutions(const Exercise& exercise,
                                               const std::string& solution);

}  // namespace fencepost::grade

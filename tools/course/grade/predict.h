// Grades a Predict exercise. The right answers come from running its scenario, so no file that a
// student receives holds them.
#pragma once

#include "tools/course/grade/exercise.h"
#include "tools/course/grade/verdict.h"

namespace fencepost::grade {

// Checks that the submission is a map `answers` of known question ids.
Verdict check_answers(const Exercise& exercise, const Node& submission);

// Scores a submission that passed check_answers(), without revealing the right answers. Fails if
// the scenario does not answer one of the questions.
Result<Verdict> grade_answers(const Exercise& exercise, const Node& submission);

// Writes the submission file for answers that were typed into a form.
std::string answers_file(const std::map<std::string, std::string>& answers);

}  // namespace fencepost::grade

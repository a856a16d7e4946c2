// The result of grading one submission, and its JSON form.
#pragma once

#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "tools/scenario/language/document.h"

namespace fencepost::grade {

using Json = nlohmann::ordered_json;

enum class Status {
  passed,
  failed,
  invalid,  // the submission cannot be read or parsed
  limit,    // grading stopped before it had a result
};

struct Finding {
  std::string check;  // a question id, a property name, or one of the grader's own checks
  std::string message;
  std::optional<scenario::Place> place = std::nullopt;  // in the submission
};

struct Counterexample {
  std::string property;
  std::string why;
  std::vector<std::string> schedule;
  std::string scenario_text;  // replays the schedule with `fencepost run`
};

struct Verdict {
  Status status = Status::passed;
  std::vector<Finding> findings = {};
  std::optional<Counterexample> counterexample = std::nullopt;
  std::size_t score = 0;
  std::size_t score_max = 1;
};

// Makes one finding of each mistake. Without mistakes, the verdict is a pass.
Verdict verdict_of(Status status, const std::string& check,
                   const std::vector<scenario::Mistake>& mistakes);

Json json_of(const std::optional<Counterexample>& counterexample);
Json json_of(const Verdict& verdict);

}  // namespace fencepost::grade

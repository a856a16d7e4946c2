// A request to the engine, with the type of every field checked.
#pragma once

#include <limits>

#include "tools/course/grade/exercise.h"

namespace fencepost::engine {

struct Request {
  std::string op;
  std::optional<std::string> text;
  std::string file = "scenario.yaml";
  std::optional<std::string> variant;
  std::optional<std::string> as_version;
  std::optional<std::uint64_t> seed;
  std::uint64_t states_max = std::numeric_limits<std::uint64_t>::max();
  std::vector<std::string> schedule;
  std::optional<std::map<std::string, std::string>> answers;
  std::optional<grade::ExerciseFiles> exercise;
};

// Unknown and null fields are ignored. The error names the field that is wrong.
Result<Request> parse_request(std::string_view json);

}  // namespace fencepost::engine

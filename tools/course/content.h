// The chapters, scenarios and exercises that the pages show. web/types.d.ts has the format.
#pragma once

#include <string>
#include <vector>

#include "protocol/base/result.h"

namespace fencepost::course {

struct ContentOptions {
  // Each is an exercise or a folder of exercises. An exercise replaces an earlier one of its name.
  std::vector<std::string> exercise_folders;
  bool has_solutions = true;
};

// Reads the folders and returns the content as JSON. The error names an invalid exercise.
Result<std::string> load_content(const ContentOptions& options);

}  // namespace fencepost::course

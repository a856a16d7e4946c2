// Lists the files that `fencepost grade` grades against one exercise: a class's, or its
// self-test's.
#pragma once

#include <string>
#include <vector>

#include "tools/course/grade/exercise.h"

namespace fencepost::grade {

struct ListedSubmission {
  std::string name;
  Result<std::string> text;
  std::string wanted_status = "passed";  // for the command to succeed
};

struct SubmissionList {
  std::vector<ListedSubmission> submissions;
  std::vector<std::string> skipped;  // each names a file or folder, and the reason
};

// Reads files, folders and zip archives. A file that is named itself is always listed. Of a work
// file, the answer to the exercise of this name is.
SubmissionList list_submissions(const std::vector<std::string>& arguments,
                                const std::string& exercise_name);

// Lists the solution, the starter, and the folder's alternatives and cheats.
SubmissionList list_self_test(const std::string& folder, const ExerciseFiles& files);

}  // namespace fencepost::grade

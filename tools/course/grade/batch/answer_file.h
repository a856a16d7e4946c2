// Finds the answers and the student's name in each file of a hand-in.
#pragma once

#include "tools/course/grade/batch/class_layout.h"
#include "tools/course/grade/batch/exercise_matcher.h"

namespace fencepost::grade {

struct AnswerFile {
  std::string path;                                 // in UTF-8, from the entry's name on
  std::string problem = {};                         // why it could not be read
  std::string signature = {};                       // the name that the student wrote into it
  std::map<std::string, std::string> answers = {};  // by exercise
};

// Leaves out receipts, the files of the task, and a repository's other files.
std::vector<AnswerFile> read_answer_files(const ClassEntry& entry,
                                          const std::vector<NamedExercise>& exercises,
                                          const ExerciseMatcher& matcher);

}  // namespace fencepost::grade

// Marks a class: sorts each student's files to exercises, and grades them. Every entry of the
// class's folder ends up in a student's marks or problems.
#pragma once

#include "tools/course/grade/batch/exercise_matcher.h"
#include "tools/course/grade/batch/grading_process.h"
#include "tools/course/grade/batch/hand_in.h"
#include "tools/course/grade/batch/student_name.h"

namespace fencepost::grade {

struct StudentMarks {
  StudentName student;
  std::vector<std::string> entries = {};     // of the class's folder
  std::set<std::string> signatures = {};     // the names written in the files
  std::map<std::string, Json> results = {};  // by exercise: the best verdict, with "submission"
  std::vector<std::string> problems = {};    // for the lecturer to look at

  [[nodiscard]] std::size_t total() const;
};

struct ClassMarks {
  std::vector<std::pair<std::string, std::size_t>> columns;  // each exercise and its points
  std::vector<StudentMarks> students;

  [[nodiscard]] std::size_t total_max() const;
};

struct ClassOptions {
  // The exercises that count. Without any, those that were given or that somebody answered do.
  std::vector<std::string> counted;
  Limits limits;
  std::size_t processes_max = 1;
};

// An error names a faulty exercise, or says that no process could be started.
Result<ClassMarks> mark_class(const std::vector<HandIn>& entries,
                              const std::vector<NamedExercise>& exercises,
                              const ClassOptions& options);

}  // namespace fencepost::grade

// Grades one submission in a child process, so that a crash or an endless search fails alone.
#pragma once

#include "tools/course/grade/exercise.h"
#include "tools/course/grade/verdict.h"
#include "tools/process/child_process.h"

namespace fencepost::grade {

struct Limits {
  // Processor time, so that a busy machine does not change a mark.
  Duration cpu_time = std::chrono::seconds(30);
  std::size_t memory_mib = 1024;
};

class GradingProcess {
 public:
  // Starts grading the file. The calling process must have only one thread. The destructor kills
  // a child that was not waited for.
  GradingProcess(const Exercise& exercise, const std::string& file, const Limits& limits);

  // Waits for the verdict in its JSON form; call it once. An error is never the student's fault:
  // the exercise is faulty, or no process could be started.
  Result<Json> wait();

 private:
  [[nodiscard]] std::string cause_of_death(tools::ExitStatus status) const;

  Limits limits_;
  std::size_t score_max_;
  tools::ChildProcess child_;
};

}  // namespace fencepost::grade

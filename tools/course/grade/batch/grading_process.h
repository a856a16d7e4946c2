// Grades one submission in a child process, so that a crash or an endless search fails alone.
#pragma once

#include "tools/course/grade/exercise.h"
#include "tools/course/grade/verdict.h"

namespace fencepost::grade {

struct Limits {
  // Processor time, so that a busy machine does not change a mark.
  Duration cpu_time = std::chrono::seconds(30);
  std::size_t memory_mib = 1024;
};

class GradingProcess {
 public:
  // Starts grading the file. The calling process must have only one thread.
  GradingProcess(const Exercise& exercise, const std::string& file, const Limits& limits);
  GradingProcess(const GradingProcess&) = delete;
  GradingProcess& operator=(const GradingProcess&) = delete;
  // Kills a child that was not waited for.
  ~GradingProcess();

  // Waits for the verdict in its JSON form; call it once. An error is never the student's fault:
  // the exercise is faulty, or no process could be started.
  Result<Json> wait();

 private:
  int reap();
  [[nodiscard]] std::string cause_of_death(int status) const;

  Limits limits_;
  std::size_t score_max_;
  int process_id_ = -1;
  int output_ = -1;
};

}  // namespace fencepost::grade

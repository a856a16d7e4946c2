#include "tools/course/grade/batch/grading_process.h"

#include <fmt/format.h>
#include <sys/resource.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <cstdio>
#include <fstream>
#include <new>

#include "minibroker/server/control/state_json.h"
#include "tools/course/grade/batch/exercise_folder.h"
#include "tools/course/grade/grader.h"

namespace fencepost::grade {

namespace {

// How the child exits, other than with 0 after writing a verdict.
constexpr int exit_faulty_exercise = 10;
constexpr int exit_out_of_memory = 11;

void apply_limits(const Limits& limits) {
  const rlimit no_core{0, 0};
  setrlimit(RLIMIT_CORE, &no_core);

  // The limit is on top of what is mapped already, which is terabytes under a sanitizer.
  rlim_t pages = 0;
  std::ifstream("/proc/self/statm") >> pages;
  const rlim_t bytes = pages * static_cast<rlim_t>(getpagesize()) + (limits.memory_mib << 20);
  const rlimit memory{bytes, bytes};
  setrlimit(RLIMIT_AS, &memory);
  std::set_new_handler([] { _exit(exit_out_of_memory); });

  const std::int64_t ms = to_milliseconds(limits.cpu_time);
  const itimerval timer{{0, 0}, {ms / 1000, ms % 1000 * 1000}};
  std::signal(SIGPROF, SIG_DFL);
  setitimer(ITIMER_PROF, &timer, nullptr);
}

Result<Verdict> grade_file(const Exercise& exercise, const std::string& file) {
  Result<std::string> text = read_regular_file(file, submission_bytes_max);
  // A link in a student's archive or repository could point at the solution.
  if (std::error_code ignored; std::filesystem::is_symlink(file, ignored))
    text = invalid_argument("a symbolic link is not accepted as a submission");
  if (text) return grade_submission(exercise, *text);
  return Verdict{Status::invalid, {{"file", text.error().text}}, {}, 0, score_max(exercise)};
}

// An exception must end the child here, and not unwind into the parent's code.
// NOLINTNEXTLINE(bugprone-exception-escape)
[[noreturn]] void run_child(const Exercise& exercise, const std::string& file,
                            int output) noexcept {
  const Result<Verdict> verdict = grade_file(exercise, file);
  const std::string text =
      verdict ? minibroker::server::to_text(json_of(*verdict)) : verdict.error().text;
  dprintf(output, "%s", text.c_str());
  _exit(verdict ? 0 : exit_faulty_exercise);
}

std::string read_to_end(int input) {
  std::string text;
  std::array<char, 4096> buffer{};
  while (true) {
    const ssize_t count = read(input, buffer.data(), buffer.size());
    if (count > 0)
      text.append(buffer.data(), static_cast<std::size_t>(count));
    else if (count == 0 || errno != EINTR)
      return text;
  }
}

bool has_exited_with(int status, int code) {
  return WIFEXITED(status) && WEXITSTATUS(status) == code;
}

}  // namespace

GradingProcess::GradingProcess(const Exercise& exercise, const std::string& file,
                               const Limits& limits)
    : limits_(limits), score_max_(score_max(exercise)) {
  std::array<int, 2> ends{};
  if (pipe(ends.data()) != 0) return;
  output_ = ends[0];
  process_id_ = fork();
  if (process_id_ == 0) {
    close(output_);
    apply_limits(limits);
    run_child(exercise, file, ends[1]);
  }
  close(ends[1]);
}

GradingProcess::~GradingProcess() {
  if (output_ >= 0) close(output_);
  if (process_id_ < 0) return;
  kill(process_id_, SIGKILL);
  reap();
}

int GradingProcess::reap() {
  int status = 0;
  while (waitpid(process_id_, &status, 0) < 0 && errno == EINTR) {
  }
  process_id_ = -1;
  return status;
}

std::string GradingProcess::cause_of_death(int status) const {
  if (WIFSIGNALED(status) && WTERMSIG(status) == SIGPROF)
    return fmt::format("grading needed more than {:g} s of processor time",
                       std::chrono::duration<double>(limits_.cpu_time).count());
  if (has_exited_with(status, exit_out_of_memory))
    return fmt::format("grading needed more than {} MiB of memory", limits_.memory_mib);
  return "the grader crashed or was killed; review this submission by hand";
}

Result<Json> GradingProcess::wait() {
  if (process_id_ < 0) return invalid_argument("cannot start a process; try fewer --jobs");
  const std::string text = read_to_end(output_);
  const int status = reap();
  if (has_exited_with(status, exit_faulty_exercise)) return invalid_argument(text);
  if (Json::accept(text)) return Json::parse(text);
  return json_of(Verdict{Status::limit, {{"limit", cause_of_death(status)}}, {}, 0, score_max_});
}

}  // namespace fencepost::grade

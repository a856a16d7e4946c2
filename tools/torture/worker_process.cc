#include "tools/torture/worker_process.h"

#include <csignal>
#include <cstring>
#include <fstream>
#include <utility>

#include "tools/cli/exit_code.h"
#include "tools/process/this_process.h"

namespace fencepost::tools {

namespace {

// The last words of a worker that gives its reason; nothing of one that crashed.
std::optional<std::string> reason_in(const std::string& log_file) {
  const std::string sign = "fencepost worker: ";
  std::ifstream log(log_file);
  std::string last;
  for (std::string line; std::getline(log, line);) last = line;
  if (!last.starts_with(sign)) return std::nullopt;
  return last.substr(sign.size());
}

}  // namespace

WorkerProcess::WorkerProcess(std::vector<std::string> arguments, std::string log_file,
                             std::string program)
    : arguments_(std::move(arguments)),
      log_file_(std::move(log_file)),
      program_(program.empty() ? own_program : std::move(program)) {}

WorkerProcess::~WorkerProcess() {
  kill_and_wait();
}

Result<void> WorkerProcess::start() {
  process_.emplace(Launch{
      .command = arguments_, .log_file = log_file_, .appends_to_log = true, .program = program_});
  if (const int failure = process_->start_error(); failure != 0) {
    process_.reset();
    return Error{ErrorKind::io, std::string("cannot start a worker: ") + std::strerror(failure)};
  }
  is_asked_to_end_ = false;
  return {};
}

void WorkerProcess::send(int signal) {
  if (!process_) return;
  process_->send(signal);
  if (signal == SIGTERM) is_asked_to_end_ = true;
}

void WorkerProcess::kill_and_wait() {
  if (!process_) return;
  process_->send(SIGKILL);
  if (const ExitStatus status = process_->wait(); status.signal != SIGKILL) note_end(status);
  process_.reset();
}

bool WorkerProcess::is_running() {
  if (!process_) return false;
  const std::optional<ExitStatus> status = process_->status();
  if (!status) return true;
  note_end(*status);
  process_.reset();
  return false;
}

void WorkerProcess::note_end(ExitStatus status) {
  // Asked before it could listen for that.
  if (is_asked_to_end_ && status.signal == SIGTERM) return;
  // Cut off while it began.
  if (status.code == exit_unreachable) return;
  if (status.code == exit_not_held) refusal_ = reason_in(log_file_);
  if (refusal_.has_value()) return;
  if (status.signal != 0)
    bad_end_ = std::string("ended by signal ") + strsignal(status.signal);
  else if (status.code != 0)
    bad_end_ = "ended with exit code " + std::to_string(status.code);
  else if (!is_asked_to_end_)
    bad_end_ = "exited unexpectedly";
  else
    return;
  *bad_end_ += ", see " + log_file_;
}

std::optional<std::string> WorkerProcess::take_bad_end() {
  return std::exchange(bad_end_, std::nullopt);
}

}  // namespace fencepost::tools

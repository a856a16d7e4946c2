// A real `fencepost worker` in a process of its own: begun, stopped in the middle, woken, killed.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "protocol/base/result.h"
#include "tools/process/child_process.h"

namespace fencepost::tools {

class WorkerProcess {
 public:
  // What it prints is appended to `log_file`. Nothing runs yet. No `program`: this one.
  WorkerProcess(std::vector<std::string> arguments, std::string log_file, std::string program = {});
  // Kills what still runs.
  ~WorkerProcess();
  WorkerProcess(const WorkerProcess&) = delete;
  WorkerProcess& operator=(const WorkerProcess&) = delete;

  // Error io when the program cannot be started.
  Result<void> start();
  void send(int signal);  // SIGSTOP, SIGCONT, SIGTERM; nothing when none runs
  // A second SIGTERM would not be waited for.
  bool is_asked_to_end() const { return is_asked_to_end_; }
  void kill_and_wait();
  bool is_running();
  // How it ended, when that is a fault of its own: without being asked, by a signal that nobody
  // sent, or with an exit code that says neither success nor a cluster out of reach. Told once.
  std::optional<std::string> take_bad_end();
  // Why the cluster does not let it work, in its own words; another one would say the same.
  const std::optional<std::string>& refusal() const { return refusal_; }

 private:
  void note_end(ExitStatus status);

  std::vector<std::string> arguments_;
  std::string log_file_;
  std::string program_;
  std::optional<ChildProcess> process_;
  bool is_asked_to_end_ = false;
  std::optional<std::string> bad_end_;
  std::optional<std::string> refusal_;
};

}  // namespace fencepost::tools

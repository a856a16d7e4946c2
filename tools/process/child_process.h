// A child process that cannot outlive this one: the kernel kills it when the thread that started it
// ends, even by SIGKILL.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>
#include "protocol/base/result.h"
#include "protocol/base/time.h"

namespace fencepost::kafka {

using Command = std::vector<std::string>;

class ChildProcess {
 public:
  // The program is looked up in PATH, and its output is appended to `log`. If it cannot be started,
  // the exit code is 127.
  ChildProcess(Command command, const std::filesystem::path& log);
  // Kills it and waits for its end.
  ~ChildProcess();
  ChildProcess(const ChildProcess&) = delete;
  ChildProcess& operator=(const ChildProcess&) = delete;

  void send(int signal);
  // Nothing while it runs; 128 + N after signal N.
  std::optional<int> exit_code();

 private:
  int process_ = -1;
  std::optional<int> exit_code_;
};

// Runs the command and returns its output, which also replaces `log`. Error io with the cause if it
// fails or times out.
Result<std::string> run_command(Command command, const std::filesystem::path& log,
                                Duration timeout);

// The line of a Java program's output that best explains its failure; empty if there is none.
std::string failure_in(const std::filesystem::path& log);

}  // namespace fencepost::kafka

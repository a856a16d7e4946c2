// The one way in which the tools start a process: another program, or a function in a copy of this
// one. The kernel kills a child when the thread that started it ends, even by SIGKILL.
#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/base/result.h"
#include "protocol/base/time.h"

namespace fencepost::tools {

using Command = std::vector<std::string>;

enum class ChildRole {
  worker,
  // Outlives this process to clean up after it. It has its own session, ignores SIGHUP, SIGINT and
  // SIGTERM, and has no output. It must exit soon after its standard input, the channel, ends.
  guard,
};

// A program runs in a process group of its own, and inherits no file beyond the standard three.
struct Launch {
  Command command;
  std::map<std::string, std::string> environment = {};  // on top of ours
  // Takes standard output and standard error. If empty, standard input and output are the channel.
  std::string log_file = {};
  std::string input_file = "/dev/null";
  bool appends_to_log = false;
  std::string program = {};  // default: the command's first word, looked up in PATH
  ChildRole role = ChildRole::worker;
};

struct ExitStatus {
  int code = 0;    // 128 + N after signal N, and 127 if the child did not start
  int signal = 0;  // 0 if the child exited by itself
};

class ChildProcess {
 public:
  // Returns the exit code. `output` is then written to the channel.
  using Function = std::function<int(std::string& output)>;

  explicit ChildProcess(Launch launch);
  // Appends the command's output to `log`.
  ChildProcess(Command command, const std::filesystem::path& log);
  // Runs the function in a copy of this process, which must have only one thread.
  explicit ChildProcess(const Function& function, ChildRole role = ChildRole::worker);
  // Kills a worker, or ends a guard's input, and waits for the child.
  ~ChildProcess();
  ChildProcess(const ChildProcess&) = delete;
  ChildProcess& operator=(const ChildProcess&) = delete;

  // Why the child did not start: an errno value, or 0.
  [[nodiscard]] int start_error() const { return start_error_; }
  [[nodiscard]] int id() const { return id_; }

  // Does nothing once the child has been seen to end.
  void send(int signal) const;
  // Nothing while the child runs.
  std::optional<ExitStatus> status();
  std::optional<int> exit_code();
  ExitStatus wait();
  // Collects the ended members of a process group: this child, and orphans that this process has
  // adopted. With `waits`, it returns only when none is left.
  void reap_group(int group, bool waits);

  // Writes to the channel, from any thread. Bytes for a child that has ended are dropped.
  void write(std::string_view bytes) const;
  void end_input() const;
  // The next bytes from the channel: empty at its end, and nothing after the timeout.
  [[nodiscard]] std::optional<std::string> read(Duration timeout) const;
  [[nodiscard]] std::string read_to_end() const;

 private:
  // Forks and calls `enter` in the child, with the child's end of the channel.
  void start(const std::function<void(int channel)>& enter);
  void fail_to_start(int error);
  void reap(int wait_options);

  ChildRole role_;
  int id_ = -1;
  int channel_ = -1;
  int start_error_ = 0;
  std::optional<ExitStatus> status_;
};

}  // namespace fencepost::tools

#include "tools/process/child_process.h"
#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>
#include <cerrno>
#include <csignal>
#include <fstream>
#include <iterator>
#include <thread>

namespace fencepost::kafka {

namespace {

constexpr int not_started = 127;

// Other threads exist, so only system calls are safe between fork and exec.
[[noreturn]] void become(char* const* arguments, const char* log, int parent) {
  if (prctl(PR_SET_PDEATHSIG, SIGKILL) != 0 || getppid() != parent) _exit(not_started);
  setpgid(0, 0);
  dup2(open("/dev/null", O_RDONLY), STDIN_FILENO);
  dup2(open(log, O_WRONLY | O_CREAT | O_APPEND, 0600), STDOUT_FILENO);
  dup2(STDOUT_FILENO, STDERR_FILENO);
  // An inherited socket would keep a connection open after the proxy has closed it.
  closefrom(STDERR_FILENO + 1);
  execvp(arguments[0], arguments);
  _exit(not_started);
}

}  // namespace

ChildProcess::ChildProcess(Command command, const std::filesystem::path& log) {
  std::vector<char*> arguments;
  for (std::string& word : command) arguments.push_back(word.data());
  arguments.push_back(nullptr);
  const int parent = getpid();
  process_ = fork();
  if (process_ == 0) become(arguments.data(), log.c_str(), parent);
  if (process_ < 0) exit_code_ = not_started;
}

ChildProcess::~ChildProcess() {
  if (exit_code_) return;
  kill(process_, SIGKILL);
  while (waitpid(process_, nullptr, 0) < 0 && errno == EINTR) continue;
}

void ChildProcess::send(int signal) {
  if (!exit_code_) kill(process_, signal);
}

std::optional<int> ChildProcess::exit_code() {
  int status = 0;
  if (!exit_code_ && waitpid(process_, &status, WNOHANG) == process_)
    exit_code_ = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
  return exit_code_;
}

Result<std::string> run_command(Command command, const std::filesystem::path& log,
                                Duration timeout) {
  std::ofstream(log, std::ios::trunc).close();
  ChildProcess child(std::move(command), log);
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  while (!child.exit_code()) {
    if (std::chrono::steady_clock::now() > deadline) return Error{ErrorKind::io, "it timed out"};
    std::this_thread::sleep_for(milliseconds(20));
  }
  if (const int code = child.exit_code().value_or(0); code != 0) {
    const std::string cause = failure_in(log);
    return Error{ErrorKind::io, cause.empty() ? "exit code " + std::to_string(code) : cause};
  }
  std::ifstream output(log);
  return std::string(std::istreambuf_iterator<char>(output), {});
}

std::string failure_in(const std::filesystem::path& log) {
  std::ifstream output(log);
  std::string last;
  std::string exception;
  for (std::string line; std::getline(output, line);) {
    const auto has = [&line](const char* word) { return line.find(word) != std::string::npos; };
    if (line.empty() || line.starts_with("\tat ") || has("SLF4J") || has("log4j:")) continue;
    last = line;
    if (has("Exception:") || has("Error:")) exception = line;
  }
  return exception.empty() ? last : exception;
}

}  // namespace fencepost::kafka

#include "tools/real_cluster/java_command.h"
#include <fstream>
#include <iterator>
#include <thread>

namespace fencepost::kafka {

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

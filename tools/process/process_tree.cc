#include "tools/process/process_tree.h"

#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <optional>

#include "client/system/process_limits.h"
#include "protocol/base/text.h"

namespace fencepost::tools {

namespace {

template <class Number>
std::vector<Number> leading_numbers(const std::string& path) {
  std::vector<Number> numbers;
  std::ifstream file(path);
  for (Number number = 0; file >> number;) numbers.push_back(number);
  return numbers;
}

// On the whole machine, with the caller.
std::optional<double> runnable_threads() {
  const auto load = leading_numbers<double>("/proc/loadavg");  // three averages come first
  return load.size() > 3 ? std::optional(load[3]) : std::nullopt;
}

}  // namespace

ProcessTree read_process_tree(int root) {
  ProcessTree tree;
  tree.processes.push_back(root);
  for (std::size_t next = 0; next < tree.processes.size(); ++next) {
    const std::string folder = "/proc/" + std::to_string(tree.processes[next]);
    if (const auto pages = leading_numbers<std::int64_t>(folder + "/statm"); pages.size() > 1)
      tree.memory_bytes += pages[1] * getpagesize();
    std::error_code error;
    for (std::filesystem::directory_iterator it(folder + "/task", error), end; !error && it != end;
         it.increment(error)) {
      const std::string& task = it->path().native();
      for (const int child : leading_numbers<int>(task + "/children"))
        tree.processes.push_back(child);
      if (const auto times = leading_numbers<std::int64_t>(task + "/schedstat"); times.size() > 1)
        tree.threads[parse_number<int>(it->path().filename().native()).value_or(0)] = {
            Duration(times[0]), Duration(times[1])};
    }
  }
  return tree;
}

bool is_machine_overloaded() {
  return runnable_threads() > 4 * static_cast<double>(sysconf(_SC_NPROCESSORS_ONLN));
}

bool has_idle_core() {
  const std::optional<double> runnable = runnable_threads();
  return runnable && *runnable <= client::available_cores();
}

std::int64_t available_memory_bytes() {
  std::int64_t bytes = sysconf(_SC_PHYS_PAGES) * getpagesize();
  std::ifstream file("/proc/meminfo");
  for (std::string word; file >> word;)
    if (std::int64_t kibibytes = 0; word == "MemAvailable:" && file >> kibibytes)
      bytes = kibibytes * 1024;
  const auto limit = leading_numbers<std::int64_t>("/sys/fs/cgroup/memory.max");
  return limit.empty() ? bytes : std::min(bytes, limit[0]);
}

}  // namespace fencepost::tools

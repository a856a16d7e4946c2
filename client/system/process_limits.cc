#include "client/system/process_limits.h"

#include <sched.h>
#include <sys/resource.h>
#include <unistd.h>
#include <algorithm>
#include <array>
#include <fstream>

#include "protocol/base/text.h"

namespace fencepost::client {

namespace {

std::int64_t soft_limit_of(decltype(RLIMIT_AS) resource) {
  rlimit limit{};
  if (getrlimit(resource, &limit) != 0 || limit.rlim_cur == RLIM_INFINITY) return 0;
  return static_cast<std::int64_t>(limit.rlim_cur);
}

// The limits of all ancestors apply too. A container sees its own cgroup as the top one.
std::vector<std::string> cgroup_folders(const std::string& root, const std::string& controller) {
  std::vector<std::string> folders;
  std::ifstream groups(root + "/proc/self/cgroup");
  for (std::string line; std::getline(groups, line);) {
    const std::vector<std::string> fields = split_at(line, ':');
    if (fields.size() < 3) continue;
    const bool is_version_1 = !fields[1].empty();
    if (is_version_1 && std::ranges::count(split_at(fields[1], ','), controller) == 0) continue;
    std::string folder = root + "/sys/fs/cgroup/" + (is_version_1 ? controller : "");
    for (const std::string& name : split_at(fields[2], '/'))
      folders.push_back(folder.append("/").append(name));
  }
  return folders;
}

std::int64_t cgroup_memory_limit(const std::string& root) {
  std::int64_t lowest = INT64_MAX;
  for (const std::string& folder : cgroup_folders(root, "memory"))
    for (const char* name : {"/memory.max", "/memory.limit_in_bytes"})
      if (std::int64_t bytes = 0; std::ifstream(folder + name) >> bytes)
        lowest = std::min(lowest, bytes);
  return lowest;
}

}  // namespace

MemoryUse read_memory_use(const std::string& root) {
  std::int64_t mapped = 0;
  std::int64_t resident = 0;
  std::int64_t data = 0;
  std::int64_t other = 0;
  std::ifstream pages(root + "/proc/self/statm");
  if (!(pages >> mapped >> resident >> other >> other >> other >> data)) return {};
  const std::int64_t page = sysconf(_SC_PAGESIZE);
  const std::array uses{
      MemoryUse{resident * page, sysconf(_SC_PHYS_PAGES) * page, "the machine's memory"},
      MemoryUse{resident * page, cgroup_memory_limit(root), "its cgroup"},
      MemoryUse{mapped * page, soft_limit_of(RLIMIT_AS), "ulimit -v"},
      MemoryUse{data * page, soft_limit_of(RLIMIT_DATA), "ulimit -d"}};
  return *std::ranges::max_element(uses, {}, &MemoryUse::percent);
}

double available_cores(const std::string& root) {
  auto cores = static_cast<double>(std::max(sysconf(_SC_NPROCESSORS_ONLN), 1L));
#ifdef __linux__  // the course's engine compiles this file for a browser
  if (cpu_set_t allowed{}; sched_getaffinity(getpid(), sizeof(allowed), &allowed) == 0)
    cores = CPU_COUNT(&allowed);
#endif
  for (const std::string& folder : cgroup_folders(root, "cpu")) {
    double quota = 0;
    double period = 0;
    std::ifstream(folder + "/cpu.max") >> quota >> period;
    std::ifstream(folder + "/cpu.cfs_quota_us") >> quota;
    std::ifstream(folder + "/cpu.cfs_period_us") >> period;
    if (quota > 0 && period > 0) cores = std::min(cores, quota / period);
  }
  return cores;
}

}  // namespace fencepost::client

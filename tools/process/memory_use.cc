// How Linux reports a process's memory and its limits. This file is compiled into the fencing
// library, so it must use nothing else from this folder.
#include <sys/resource.h>
#include <unistd.h>
#include <algorithm>
#include <array>
#include <fstream>

#include "fencing/runtime/memory_watch.h"
#include "protocol/base/text.h"

namespace fencepost::fencing {

namespace {

std::int64_t soft_limit_of(decltype(RLIMIT_AS) resource) {
  rlimit limit{};
  if (getrlimit(resource, &limit) != 0 || limit.rlim_cur == RLIM_INFINITY) return 0;
  return static_cast<std::int64_t>(limit.rlim_cur);
}

// The limits of all ancestors apply too. A container sees its own cgroup as the top one.
std::int64_t cgroup_memory_limit(const std::string& root) {
  std::int64_t lowest = INT64_MAX;
  std::ifstream groups(root + "/proc/self/cgroup");
  for (std::string line; std::getline(groups, line);) {
    const std::vector<std::string> fields = split_at(line, ':');
    if (fields.size() < 3 || (!fields[1].empty() && fields[1] != "memory")) continue;
    std::string folder = root + "/sys/fs/cgroup/" + fields[1];
    for (const std::string& name : split_at(fields[2], '/')) {
      folder.append("/").append(name);
      std::ifstream file(folder + (fields[1].empty() ? "/memory.max" : "/memory.limit_in_bytes"));
      if (std::int64_t bytes = 0; file >> bytes) lowest = std::min(lowest, bytes);
    }
  }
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

}  // namespace fencepost::fencing

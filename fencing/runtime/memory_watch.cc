#include "fencing/runtime/memory_watch.h"

#include <sys/resource.h>
#include <unistd.h>
#include <algorithm>
#include <array>
#include <fstream>

#include "protocol/base/text.h"

namespace fencepost::fencing {

namespace {

std::string in_mebibytes(std::int64_t bytes) {
  return std::to_string(bytes >> 20) + " MiB";
}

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

std::string describe_state_size(const std::string& input, const ProcessorStatus& status) {
  if (status.partitions.empty()) return "it has no partition of " + input;
  std::int64_t bytes = 0;
  for (const PartitionStatus& it : status.partitions) bytes += it.state_bytes;
  const PartitionStatus& largest =
      *std::ranges::max_element(status.partitions, {}, &PartitionStatus::state_bytes);
  return "the state takes " + in_mebibytes(bytes) + ", and its largest partition is " + input +
         "-" + std::to_string(largest.partition) + " with " + in_mebibytes(largest.state_bytes) +
         " in " + std::to_string(largest.keys) + " keys";
}

std::optional<std::string> MemoryWatch::check(const MemoryUse& use) {
  constexpr std::int64_t first_tenths = 7;
  const std::int64_t tenths = use.percent() / 10;
  if (tenths < first_tenths - 1) warned_tenths_ = 0;
  if (tenths < first_tenths || tenths <= warned_tenths_) return std::nullopt;
  warned_tenths_ = tenths;
  return "memory is running out: this process uses " + in_mebibytes(use.used_bytes) + " of the " +
         in_mebibytes(use.limit_bytes) + " that " + use.limit_name + " allows";
}

}  // namespace fencepost::fencing

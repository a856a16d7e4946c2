// How much memory and how many processors Linux allows this process. Each function reads /proc and
// /sys below `root`, and knows no cgroup without them.
#pragma once

#include <cstdint>
#include <string>

namespace fencepost::client {

struct MemoryUse {
  std::int64_t used_bytes = 0;
  std::int64_t limit_bytes = 0;  // 0: no limit is known
  const char* limit_name = "";

  [[nodiscard]] std::int64_t percent() const {
    return limit_bytes > 0 ? used_bytes * 100 / limit_bytes : 0;
  }
};

// The limit that this process is nearest to: a resource limit, that of one of its cgroups, or the
// machine's memory.
MemoryUse read_memory_use(const std::string& root = {});

// The processors in the main thread's affinity, or a cgroup's CPU quota if that is lower.
double available_cores(const std::string& root = {});

}  // namespace fencepost::client

// Warns before the state outgrows the memory. The kernel kills a process at the limit of its cgroup
// without a word, so the log has to name the partition earlier.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "fencing/status.h"

namespace fencepost::fencing {

struct MemoryUse {
  std::int64_t used_bytes = 0;
  std::int64_t limit_bytes = 0;  // 0: no limit is known
  const char* limit_name = "";

  [[nodiscard]] std::int64_t percent() const {
    return limit_bytes > 0 ? used_bytes * 100 / limit_bytes : 0;
  }
};

// The limit that this process is nearest to: a resource limit, that of one of its cgroups, or the
// machine's memory. It reads /proc and /sys below `root`, and knows no limit without them.
MemoryUse read_memory_use(const std::string& root = {});

// Names the size of the state, and its largest partition.
std::string describe_state_size(const std::string& input, const ProcessorStatus& status);

class MemoryWatch {
 public:
  // Returns a warning at 70% of the limit, and at each further tenth. They begin again once the use
  // has been below 60%.
  std::optional<std::string> check(const MemoryUse& use);

 private:
  std::int64_t warned_tenths_ = 0;
};

}  // namespace fencepost::fencing

// Warns before the state outgrows the memory. The kernel kills a process at the limit of its cgroup
// without a word, so the log has to name the partition earlier.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "client/system/process_limits.h"
#include "fencing/status.h"

namespace fencepost::fencing {

using client::MemoryUse;
using client::read_memory_use;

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

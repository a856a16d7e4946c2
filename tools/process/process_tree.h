// Reads a process and its descendants from /proc. What the kernel does not offer stays zero.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "protocol/base/time.h"

namespace fencepost::tools {

struct ThreadTimes {
  Duration running{};
  Duration waiting{};  // runnable, without a CPU
};

struct ProcessTree {
  std::vector<int> processes;  // the root first
  std::map<int, ThreadTimes> threads;
  std::int64_t memory_bytes = 0;
};

ProcessTree read_process_tree(int root);

// What this process may use, within its cgroup.
std::int64_t available_memory_bytes();
// Whether several threads per core want to run right now.
bool is_machine_overloaded();
// Whether a core would be idle right now without the calling thread.
bool has_idle_core();

}  // namespace fencepost::tools

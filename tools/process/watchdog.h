// Makes sure that no started process outlives this one. A forked watchdog kills the registered
// process groups when its input ends, which also happens after SIGKILL.
#pragma once

#include <memory>
#include <vector>

#include "tools/process/child_process.h"

namespace fencepost::tools {

class Watchdog {
 public:
  // Forks, so it must be constructed before any thread is started.
  Watchdog();
  // Also kills descendants that have detached themselves from their process group.
  ~Watchdog();
  Watchdog(const Watchdog&) = delete;
  Watchdog& operator=(const Watchdog&) = delete;

  // Both may be called from any thread.
  void watch(int process_group) const { tell(process_group); }
  void forget(int process_group) const { tell(-process_group); }

 private:
  void tell(int message) const;

  std::unique_ptr<ChildProcess> guard_;
  std::vector<int> inherited_;  // children of the shell that became this process; they are spared
};

}  // namespace fencepost::tools

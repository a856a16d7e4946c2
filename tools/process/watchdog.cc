#include "tools/process/watchdog.h"

#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <set>

#include "tools/process/process_tree.h"
#include "tools/process/this_process.h"

namespace fencepost::tools {

namespace {

int watch_until_closed(std::string& /*output*/) {
  std::set<int> groups;
  for (int message = 0; read(STDIN_FILENO, &message, sizeof(message)) > 0;) {
    if (message > 0)
      groups.insert(message);
    else
      groups.erase(-message);
  }
  for (const int group : groups) kill(-group, SIGKILL);
  return 0;
}

}  // namespace

Watchdog::Watchdog() {
  // The children of a wrapper script become ours when it dies, so that we can wait for them.
  adopt_orphans();
  std::signal(SIGCHLD, SIG_DFL);
  inherited_ = read_process_tree(getpid()).processes;
  guard_ = std::make_unique<ChildProcess>(watch_until_closed, ChildRole::guard);
}

Watchdog::~Watchdog() {
  guard_.reset();
  std::set<int> spared;
  for (const int root : inherited_)
    if (root != getpid())
      for (const int process : read_process_tree(root).processes) spared.insert(process);
  for (const int process : read_process_tree(getpid()).processes)
    if (process != getpid() && !spared.contains(process) && kill(process, SIGKILL) == 0)
      waitpid(process, nullptr, 0);
}

void Watchdog::tell(int message) const {
  guard_->write({reinterpret_cast<const char*>(&message), sizeof(message)});
}

}  // namespace fencepost::tools

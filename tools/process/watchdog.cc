#include "tools/process/watchdog.h"

#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <set>

#include "tools/process/process_tree.h"

namespace fencepost::check {

namespace {

[[noreturn]] void watch_until_closed(int socket) {
  setsid();
  for (const int ignored : {SIGINT, SIGTERM, SIGHUP}) std::signal(ignored, SIG_IGN);
  dup2(socket, STDIN_FILENO);
  closefrom(STDOUT_FILENO);
  std::set<int> groups;
  for (int message = 0; read(STDIN_FILENO, &message, sizeof(message)) > 0;) {
    if (message > 0)
      groups.insert(message);
    else
      groups.erase(-message);
  }
  for (const int group : groups) kill(-group, SIGKILL);
  _exit(0);
}

}  // namespace

Watchdog::Watchdog() {
  // The children of a wrapper script become ours when it dies, so that we can wait for them.
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  std::signal(SIGCHLD, SIG_DFL);
  inherited_ = read_process_tree(getpid()).processes;
  std::array<int, 2> ends{};
  if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()) != 0) return;
  if (fork() == 0) watch_until_closed(ends[1]);
  close(ends[1]);
  socket_ = ends[0];
}

Watchdog::~Watchdog() {
  close(socket_);
  std::set<int> spared;
  for (const int root : inherited_)
    if (root != getpid())
      for (const int process : read_process_tree(root).processes) spared.insert(process);
  for (const int process : read_process_tree(getpid()).processes)
    if (process != getpid() && !spared.contains(process) && kill(process, SIGKILL) == 0)
      waitpid(process, nullptr, 0);
}

void Watchdog::tell(int message) const {
  send(socket_, &message, sizeof(message), MSG_NOSIGNAL);
}

}  // namespace fencepost::check

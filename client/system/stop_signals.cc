#include "client/system/stop_signals.h"

#include <csignal>
#include <mutex>

namespace fencepost::client {

namespace {

// A signal's action belongs to the process, so this has to be global too.
struct ProgramActions {
  std::mutex mutex;
  int users = 0;
  struct sigaction interrupt = {};
  struct sigaction terminate = {};
};

constinit ProgramActions program_actions;

}  // namespace

StopSignals::StopSignals(const asio::any_io_executor& executor)
    : signals_(executor, SIGINT, SIGTERM) {}

StopSignals::SavedActions::SavedActions() {
  const std::scoped_lock lock(program_actions.mutex);
  if (program_actions.users++ > 0) return;
  sigaction(SIGINT, nullptr, &program_actions.interrupt);
  sigaction(SIGTERM, nullptr, &program_actions.terminate);
}

StopSignals::SavedActions::~SavedActions() {
  const std::scoped_lock lock(program_actions.mutex);
  if (--program_actions.users > 0) return;
  sigaction(SIGINT, &program_actions.interrupt, nullptr);
  sigaction(SIGTERM, &program_actions.terminate, nullptr);
}

}  // namespace fencepost::client

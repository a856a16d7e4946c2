#include "tools/conform/run_cleaner.h"

#include <atomic>
#include <chrono>
#include <csignal>

#include "tools/scenario/guest/guest_command.h"

namespace fencepost::tools {

namespace {

std::atomic<int> deferred_signal = 0;
std::atomic<std::chrono::steady_clock::time_point> deferred_at;

// A second Ctrl-C ends the process. A lost terminal or pipe repeats its signal by itself.
void defer_signal(int number) {
  const auto now = std::chrono::steady_clock::now();
  if (deferred_signal != number) {
    deferred_at = now;
    deferred_signal = number;
  } else if (number != SIGHUP && number != SIGPIPE && now > deferred_at.load() + same_signal_time) {
    std::signal(number, SIG_DFL);
    std::raise(number);
  }
}

}  // namespace

RunCleaner::RunCleaner(ClusterOptions cluster, std::shared_ptr<scenario::GuestLedger> ledger)
    : cluster_(std::move(cluster)), ledger_(std::move(ledger)) {
  for (const int number : {SIGINT, SIGTERM}) std::signal(number, defer_signal);
  for (const int number : {SIGHUP, SIGPIPE})  // They stay ignored, as under nohup.
    if (std::signal(number, SIG_IGN) != SIG_IGN) std::signal(number, defer_signal);
}

bool RunCleaner::clean() const {
  const auto command = ClusterCommand::make(cluster_);
  const scenario::RunNames names = ledger_->names_under(ledger_->prefix());
  if (command.ok()) return clean_up(**command, "run", names);
  report_error("run", {command.error().kind, "cannot delete the topics and groups " + names.prefix +
                                                 "*: " + command.error().text});
  return false;
}

bool RunCleaner::is_interrupted() {
  return deferred_signal != 0;
}

void RunCleaner::exit_if_interrupted() const {
  if (deferred_signal == 0) return;
  static_cast<void>(clean());  // it reports its own failure
  std::signal(deferred_signal, SIG_DFL);
  std::raise(deferred_signal);
}

}  // namespace fencepost::tools

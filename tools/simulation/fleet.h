// The workers of a run and their operator, who restarts them and relaxes a safety policy when a
// worker rightly refuses to continue.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "tools/simulation/context.h"
#include "tools/simulation/hosted_processor.h"

namespace fencepost::simulation {

class Fleet {
 public:
  using RequestHook = std::function<void(int worker, protocol::ApiKey key)>;

  Fleet(Context& context, RequestHook on_request);

  // Judges the workers that have ended, and starts those that are due.
  void supervise();
  // Its current process; nullptr while it is down.
  HostedProcessor* process(int worker) { return slot(worker).process; }
  void kill(int worker, Duration downtime);
  void stop(int worker, Duration downtime);
  // From now on a worker may refuse to continue because of a truncation.
  void expect_data_loss() { expects_data_loss_ = true; }
  // Asks every worker to stop for good. Returns whether all have.
  bool shut_down();

 private:
  struct Slot {
    HostedProcessor* process = nullptr;
    Instant down_until{};
  };

  Slot& slot(int worker) { return slots_.at(static_cast<std::size_t>(worker)); }
  void start(int worker);
  WireTap tap(int worker);
  void judge_exit(int worker, const Error& error);
  void retire(int worker);

  Context& context_;
  RequestHook on_request_;
  fencing::SafetyPolicy safety_;
  bool expects_data_loss_ = false;
  std::vector<Slot> slots_;
  std::vector<std::unique_ptr<HostedProcessor>> processes_;  // including the dead ones
};

}  // namespace fencepost::simulation

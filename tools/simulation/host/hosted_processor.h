// A real Processor on a Host, in a simulated or real world. It acts only when its transport or its
// clock wakes it, so shutting the gate pauses it.
#pragma once

#include "fencing/runtime/settings.h"
#include "tools/simulation/host/host.h"

namespace fencepost::simulation {

class HostedProcessor final : public Host {
 public:
  // Starts at once. The world must outlive this object. Its threads are coroutines, for which each
  // fold or timer takes the time that `cost` returns. Without a seed, it uses the world's brokers
  // instead of bootstrap.servers, and cannot be stalled or killed at an effect.
  HostedProcessor(scenario::World& world, fencing::ProcessorSettings settings, WireTap tap = {},
                  fencing::ExecutorWorkers::StepCost cost = {},
                  std::optional<std::uint64_t> seed = std::nullopt);
  // Kills it and runs the world until its coroutines have ended. Not to be called from a coroutine.
  ~HostedProcessor() override;

  void pause();                             // as SIGSTOP
  void resume() { state_->running.set(); }  // as SIGCONT
  void kill() override;
  void stop() override { processor_.stop(); }
  void freeze_until(Instant end) override;
  void stall_until(Instant end) override { stalled_until_ = std::max(stalled_until_, end); }

  [[nodiscard]] bool is_paused() const { return !state_->running.is_set(); }
  [[nodiscard]] bool is_stalled() const { return gate_.now() < stalled_until_; }
  [[nodiscard]] bool has_ended() const override { return result_ || is_killed(); }
  // What run() returned; nothing while it runs.
  [[nodiscard]] const std::optional<Result<void>>& result() const { return result_; }
  [[nodiscard]] const fencing::AsyncProcessor& processor() const { return processor_; }
  [[nodiscard]] const fencing::ProcessorCounters& counters() const { return counters_; }

 private:
  fencing::AsyncProcessorOptions hosted(fencing::ProcessorSettings settings,
                                        fencing::ExecutorWorkers::StepCost cost);

  Gate gate_;
  Instant frozen_until_{};
  Instant stalled_until_{};
  client::ClusterClient group_client_;
  client::ClusterClient data_client_;
  fencing::ProcessorCounters counters_;
  fencing::AsyncProcessor processor_;
  std::optional<Result<void>> result_;
};

}  // namespace fencepost::simulation

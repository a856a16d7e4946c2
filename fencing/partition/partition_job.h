// Lends a partition to a worker. The partition's coroutine waits meanwhile, so its table, steps and
// waiting records belong to one thread at a time and need no lock.
#pragma once

#include <atomic>
#include <functional>
#include <string_view>

#include "fencing/partition/task_services.h"

namespace fencepost::fencing {

// The services and the reporter must outlive it. The functions must not throw, and must use nothing
// that belongs to the executor, such as the reporter.
class PartitionJob final : private Job {
 public:
  PartitionJob(const asio::any_io_executor& executor, TaskServices& services,
               PartitionReporter& reporter);

  // Repeats `step` until it returns false, the partition's turn is over, the deadline passes or
  // recall() is called; after the last two it may not have been called at all. The next slice gets
  // the rest of the turn. `needs_memory` makes it wait while the budget is short.
  asio::awaitable<void> run_slice(const std::function<bool()>& step, Instant deadline,
                                  bool needs_memory);
  // When a worker last took it.
  [[nodiscard]] Instant began_at() const { return call_.since; }
  void recall();
  // Calls the function once, before the slices that wait. `name` is a literal.
  asio::awaitable<void> call(std::string_view name, const std::function<void()>& function);
  // When the last slice or call ended; now, while one runs or waits for a worker.
  [[nodiscard]] Instant busy_until() const { return is_busy_ ? clock_.now() : ended_at_; }
  // Makes every later call() do nothing.
  void close() { is_closed_ = true; }
  // Makes the next turn as long as the last call, up to that limit.
  void match_turn_to_call(Duration limit);
  // Warns if the last slice or call was slow. `offset` is the input's position after it.
  void report(std::int64_t offset) { reporter_.note_call(call_.name, elapsed_, offset); }

 private:
  void submit(Workers::Turn turn, std::string_view name, const std::function<bool()>& step);
  asio::awaitable<void> wait_for_end();
  void note_end();
  [[nodiscard]] bool is_ready() const override {
    return !needs_memory_ || !services_.memory.is_short();
  }
  void begin() override;
  bool step() override { return (*step_)(); }
  [[nodiscard]] bool may_continue() const override;
  void end() override;

  asio::any_io_executor executor_;
  TaskServices& services_;
  client::Clock& clock_;
  PartitionReporter& reporter_;
  Workers::Turn turn_ = 0;
  Duration turn_left_{};
  bool needs_memory_ = false;
  const std::function<bool()>* step_ = nullptr;
  StatusBoard::Call call_;
  Duration elapsed_{};
  Instant ended_at_{};
  bool is_busy_ = false;
  bool is_closed_ = false;
  std::atomic<bool> is_recalled_ = false;
  client::Event ended_;
};

}  // namespace fencepost::fencing

// One assigned partition: take it over, then fetch, fold and flush until it is revoked. A flush
// holds every changed key, all output and the exact input position, so what is committed is always
// the fold of a prefix of the input.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "client/consumer/partition_reader.h"
#include "client/routing/retry.h"
#include "fencing/partition/partition_flush.h"
#include "fencing/partition/partition_recovery.h"

namespace fencepost::fencing {

using StoreFactory = std::function<std::unique_ptr<StateStore>(const PartitionOwnerOptions&)>;

// The cluster client and the counters must outlive the task.
class PartitionTask {
 public:
  // How long a task that was told to stop may wait for the brokers.
  static constexpr Duration stop_grace = std::chrono::seconds(5);

  // `make_store` is called for each takeover. `live` is the metadata that the stores commit with.
  // `kept` is the state() of an earlier task of this partition, or nullptr.
  PartitionTask(const asio::any_io_executor& executor, std::shared_ptr<TaskServices> services,
                PartitionTaskOptions options, GenerationFence::LiveMetadata live,
                StoreFactory make_store, std::shared_ptr<PartitionState> kept);

  // Runs until stop(), retrying transient failures. After a permanent error the partition is given
  // up without a flush.
  client::Task<void> run();
  // Ends run(), with a last flush unless the partition `is_lost` to another owner already.
  void stop(bool is_lost);
  // After stop(). Waits for the end of run(), or abandons the task after stop_grace, which counts
  // from the end of the application's last call. Either way, the task then neither sends a write
  // nor calls the application. An abandoned one keeps using its state() until run() returns.
  asio::awaitable<void> wait_until_stopped();
  [[nodiscard]] bool is_abandoned() const { return is_abandoned_; }
  [[nodiscard]] const std::optional<Error>& failure() const { return failure_; }

  // With worker threads, these three may be used only after run().
  [[nodiscard]] const StateTable& table() const { return state_->table; }
  [[nodiscard]] const std::shared_ptr<PartitionState>& state() const { return state_; }
  // The input offset below which everything is folded and flushed; nothing during a takeover, or
  // while there are unflushed changes.
  [[nodiscard]] std::optional<std::int64_t> flushed_offset() const {
    if (activity_ == Activity::recovering || steps_.has_work() || steps_.has_sealed_work())
      return std::nullopt;
    return steps_.gate().folded_position(input_.position()).offset;
  }
  [[nodiscard]] bool is_stopping() const { return stopping_.is_set(); }
  // Why run() has returned an error.
  [[nodiscard]] const ProcessorEvent& stop_cause() const { return stop_cause_; }

 private:
  using Next = NextAction;
  enum class Activity { recovering, folding, paused };

  void abandon();
  asio::awaitable<bool> await_admission();
  asio::awaitable<bool> has_snapshot_partition();
  asio::awaitable<bool> take_over();
  void after_failed_takeover(const Error& error, const ProcessorEvent& cause);
  asio::awaitable<void> process();
  asio::awaitable<Next> step();
  asio::awaitable<Next> flush(bool is_last);
  asio::awaitable<Next> fetch();
  asio::awaitable<Next> reread(bool is_ahead);
  Next after_fetch_error(protocol::ErrorCode code);
  asio::awaitable<void> fold_ahead();
  asio::awaitable<Next> fold_slice(bool is_ahead);
  bool commits_earlier_steps();
  Next after_bad_step();
  asio::awaitable<Next> after_blocked_step();
  asio::awaitable<Next> stay_paused();
  asio::awaitable<Next> handle_missing_records(std::optional<client::Truncation> truncation);
  asio::awaitable<bool> is_still_owner();
  Next after_reset(const Result<void>& reset);
  asio::awaitable<void> sleep(Duration duration);
  // The pause grows, except during a rebalance: the partition should resume soon after that.
  asio::awaitable<void> back_off();
  asio::awaitable<void> sleep_with_jitter(Duration pause);
  [[nodiscard]] Instant next_flush_time() const;
  void publish_position() { folder_.publish_position(schedule_.last().offset); }
  [[nodiscard]] bool can_fold_ahead() const;
  [[nodiscard]] bool is_topic_recreated() const;
  Next after(const Error& error, const ProcessorEvent& cause);
  void fail(Error error, ProcessorEvent cause);
  bool fail_if_refused();

  PartitionTaskOptions options_;
  std::shared_ptr<TaskServices> services_;
  client::Clock& clock_;
  GenerationFence::LiveMetadata live_;
  StoreFactory make_store_;
  std::shared_ptr<PartitionState> state_;
  client::Event stopping_;
  client::Event ended_;

  PartitionReporter reporter_;
  TaskContext context_;
  PartitionFolder folder_;
  StepRunner& steps_ = folder_.steps();
  PartitionInput& input_ = folder_.input();
  PartitionRecovery recovery_;
  FlushSchedule schedule_;
  FlushFailures failures_;
  PartitionFlusher flusher_;
  std::unique_ptr<StateStore> store_;

  Activity activity_ = Activity::recovering;
  std::optional<client::Backoff> backoff_;  // while takeovers or steps keep failing
  Instant topics_checked_at_{};
  Instant folding_since_{};  // the last Fetch response or flush
  Instant lag_checked_at_{};
  Instant stopped_at_{};
  bool is_counted_ = false;  // in counters.partitions
  bool is_lost_ = false;
  bool is_abandoned_ = false;
  std::optional<Error> failure_;  // permanent
  ProcessorEvent stop_cause_;
};

}  // namespace fencepost::fencing

// One assigned partition: take it over, then fetch, fold and flush until it is revoked. A flush
// holds every changed key, all output and the exact input position, so what is committed is always
// the fold of a prefix of the input.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "client/partition_reader.h"
#include "fencing/processor/partition_recovery.h"
#include "fencing/processor/step_runner.h"

namespace fencepost::fencing {

using StoreFactory = std::function<std::unique_ptr<StateStore>(const PartitionOwnerOptions&)>;

// The cluster client and the counters must outlive the task.
class PartitionTask {
 public:
  // `make_store` is called for each takeover. `live` is the metadata that the stores commit with.
  PartitionTask(const asio::any_io_executor& executor, client::ClusterClient& cluster,
                PartitionTaskOptions options, GenerationFence::LiveMetadata live,
                StoreFactory make_store, ProcessorCounters& counters);
  // One of several tasks. `kept` is the state() of an earlier task of this partition, or nullptr.
  PartitionTask(const asio::any_io_executor& executor, std::shared_ptr<TaskServices> services,
                PartitionTaskOptions options, GenerationFence::LiveMetadata live,
                StoreFactory make_store, std::shared_ptr<PartitionState> kept);

  // Runs until stop(), retrying transient failures. After a permanent error the partition is given
  // up without a flush.
  client::Task<void> run();
  // Ends run(), with a last flush unless the partition `is_lost` to another owner already.
  void stop(bool is_lost);
  asio::awaitable<void> wait_until_stopped() { return ended_.wait(); }

  [[nodiscard]] const StateTable& table() const { return state_->table; }
  [[nodiscard]] const std::shared_ptr<PartitionState>& state() const { return state_; }
  // The input offset below which everything is folded and flushed; nothing during a takeover, or
  // while there are unflushed changes.
  [[nodiscard]] std::optional<std::int64_t> flushed_offset() const {
    return is_processing_ && !steps_.has_work() ? std::optional(position_.offset) : std::nullopt;
  }
  [[nodiscard]] bool is_stopping() const { return stopping_.is_set(); }

 private:
  enum class Next { go_on, back_off, wait_for_group, take_over };

  // partition_task.cc
  asio::awaitable<bool> has_snapshot_partition();
  asio::awaitable<bool> take_over();
  void after_failed_takeover(const Error& error);
  asio::awaitable<void> process();
  asio::awaitable<Next> step();
  asio::awaitable<Next> fetch();
  asio::awaitable<Next> fold_slice();
  std::optional<StepResult> fold_one(std::int64_t wall_ms);
  Next after_bad_step();
  asio::awaitable<Next> stay_paused();
  asio::awaitable<Next> handle_missing_records(std::optional<client::Truncation> truncation);
  asio::awaitable<void> sleep(Duration duration);
  void seek(InputPosition position);
  void publish_position();
  [[nodiscard]] std::int64_t next_timer_ms() const;
  [[nodiscard]] bool is_topic_recreated() const;
  Next after(const Error& error);

  // partition_flush.cc
  [[nodiscard]] Instant flush_time() const;
  [[nodiscard]] bool is_flush_due() const;
  asio::awaitable<Next> flush(bool is_last);
  Result<void> call_hook();
  client::Task<OutputRecords> route_output();
  Next after_flush(const WriteOutcome& outcome, Duration elapsed);
  Next after(const WriteOutcome& outcome);
  void warn_of_slow_flush(const FlushSize& size, Duration elapsed);
  void roll_back();

  PartitionTaskOptions options_;
  std::shared_ptr<TaskServices> services_;
  bool owns_services_ = false;
  client::Clock& clock_;
  GenerationFence::LiveMetadata live_;
  StoreFactory make_store_;
  std::shared_ptr<PartitionState> state_;
  PartitionReporter reporter_;
  PartitionRecovery recovery_;
  StepRunner steps_;
  std::unique_ptr<StateStore> store_;
  client::PartitionStream input_;

  const protocol::Record* record_ = nullptr;  // taken from input_, and not folded yet
  bool has_input_ = false;                    // the last poll may have more records
  InputPosition position_ = 0;                // the table holds all input below it
  InputPosition committed_ = 0;
  InputPosition sought_ = 0;  // where reading began
  std::int64_t high_watermark_ = -1;
  std::int64_t polled_at_ms_ = 0;     // the wall time at which the last poll began
  std::int64_t caught_up_at_ms_ = 0;  // all input written before this wall time is folded
  Instant flush_deadline_{};
  Instant committed_at_{};
  Instant topics_checked_at_{};
  std::int32_t committed_partition_count_ = 0;
  std::optional<std::int32_t> fenced_generation_;  // in which the group last refused a commit
  bool must_flush_ = false;                        // before the next step
  bool is_offset_owed_ = false;  // a store without transactions has not committed it yet
  bool is_slice_over_ = false;   // the fold last stopped because its time slice ended
  bool is_processing_ = false;
  bool is_paused_ = false;
  bool is_lost_ = false;
  std::optional<Error> failure_;  // permanent
  client::Event stopping_;
  client::Event ended_;
};

}  // namespace fencepost::fencing

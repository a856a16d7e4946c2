// The writing side of a PartitionTask: when to flush, and what follows from each outcome.
#include <algorithm>

#include "fencing/processor/partition_task.h"
#include "protocol/base/terminal_text.h"

namespace fencepost::fencing {

namespace {

constexpr Duration hook_backoff = std::chrono::seconds(1);

}  // namespace

Instant PartitionTask::flush_time() const {
  if (steps_.has_work()) return flush_deadline_;
  const TopicWatch& topics = services_->topics;
  const bool has_grown =
      committed_partition_count_ > 0 && committed_partition_count_ < topics.input_partitions();
  if (has_grown) return committed_at_;
  const Duration keep_alive = topics.keep_alive_interval();
  const bool has_news = position_ != committed_ || is_offset_owed_;
  return committed_at_ +
         (has_news ? std::min(options_.flush.offset_interval, keep_alive) : keep_alive);
}

// The interval counts only between Fetch responses and time slices, or a short one would give every
// record its own transaction.
bool PartitionTask::is_flush_due() const {
  if (must_flush_ || steps_.is_full()) return true;
  return (!has_input_ || is_slice_over_) && clock_.now() >= flush_time();
}

Result<void> PartitionTask::call_hook() {
  if (!options_.before_commit || (position_ == committed_ && steps_.size().steps == 0)) return {};
  try {
    return options_.before_commit(options_.owner.input.partition, position_.offset);
  } catch (...) {
    return Error{ErrorKind::io, current_exception_text()};
  }
}

client::Task<OutputRecords> PartitionTask::route_output() {
  const std::vector<std::int32_t> needed = steps_.output().partitions_needed();
  std::vector<std::int32_t> counts;
  for (const std::string& topic : steps_.output().topics()) {
    const Result<std::int32_t> count =
        co_await services_->topics.output_partitions(topic, needed[counts.size()]);
    if (!count) co_return count.error();
    counts.push_back(*count);
  }
  co_return steps_.output().route(counts, options_.owner.input.partition);
}

asio::awaitable<PartitionTask::Next> PartitionTask::flush(bool is_last) {
  reporter_.note_busy();
  Result<OutputRecords> output = co_await route_output();
  if (!output) co_return after(output.error());
  if (const Result<void> hook = call_hook(); !hook) {
    reporter_.warn("hook", "before_commit failed for offset " + std::to_string(position_.offset) +
                               ", so nothing is committed: " + escape_controls(hook.error().text));
    // Without steps the position has moved by markers or by a reset, and stays.
    if (steps_.size().steps > 0) roll_back();
    co_await sleep(hook_backoff);
    co_return Next::go_on;
  }
  const std::int32_t partition_count = services_->topics.input_partitions();
  Checkpoint checkpoint{steps_.snapshots(), position_, {}, std::move(*output)};
  const bool has_snapshots = !checkpoint.snapshots.empty();
  const CommittedState committed{table().digest(), state_->flush_number + (has_snapshots ? 1 : 0),
                                 partition_count};
  checkpoint.offset_metadata = to_offset_metadata(state_->topic_ids, committed);
  const Instant begin = clock_.now();
  const WriteOutcome outcome = co_await store_->commit_flush(std::move(checkpoint), is_last);
  if (outcome.ok()) {
    committed_partition_count_ = partition_count;
    // A store without transactions commits its offset only at its own interval.
    is_offset_owed_ = (has_snapshots || must_flush_) && !store_->is_transactional();
  }
  const Duration elapsed = clock_.now() - begin;
  if (!is_last) co_return after_flush(outcome, elapsed);
  // The next owner meets whatever else went wrong.
  if (outcome.ok() || outcome.status == WriteStatus::fenced)
    after_flush(outcome, elapsed);
  else if (state_->limits.after_failure(steps_.size(), elapsed))
    warn_of_slow_flush(steps_.size(), elapsed);
  reporter_.info("given up, " + std::string(to_string(outcome.status)) +
                 (outcome.text.empty() ? "" : ": " + outcome.text));
  co_return Next::go_on;
}

PartitionTask::Next PartitionTask::after_flush(const WriteOutcome& outcome, Duration elapsed) {
  const FlushSize size = steps_.size();
  FlushLimits& limits = state_->limits;
  if (outcome.ok()) {
    if (limits.after_commit(size, elapsed, clock_.now())) warn_of_slow_flush(size, elapsed);
    steps_.mark_committed();
    if (state_->log_offset >= 0)
      state_->log_offset = std::max(state_->log_offset, store_->acknowledged_offset());
    committed_ = position_;
    committed_at_ = clock_.now();
    must_flush_ = is_slice_over_ = false;
    publish_position();
    reporter_.note_progress();
    return Next::go_on;
  }
  if (is_for_one_record(outcome.error_code) && store_->is_transactional() &&
      steps_.note_refusal(outcome)) {
    roll_back();
    return Next::go_on;
  }
  if (is_for_one_record(outcome.error_code) && steps_.is_lone_bad_step())
    return after(Error{ErrorKind::refused, steps_.problem() + "; then " + outcome.text});
  const Next next = after(outcome);
  if (limits.after_failure(size, elapsed)) {
    warn_of_slow_flush(size, elapsed);
    if (next != Next::take_over && size.steps > 0 && store_->is_transactional()) roll_back();
  }
  return next;
}

void PartitionTask::roll_back() {
  steps_.roll_back();
  seek(committed_);
  must_flush_ = false;
}

void PartitionTask::warn_of_slow_flush(const FlushSize& size, Duration elapsed) {
  ++services_->counters.shrunk_flushes;
  reporter_.warn("a flush of " + std::to_string(size.bytes) + " bytes took " +
                 std::to_string(to_milliseconds(elapsed)) + " ms, and transaction.timeout.ms is " +
                 std::to_string(to_milliseconds(options_.owner.transaction_timeout)) +
                 "; a producer quota may be the cause. Flushes are now limited to " +
                 std::to_string(state_->limits.bytes_max()) + " bytes");
}

PartitionTask::Next PartitionTask::after(const WriteOutcome& outcome) {
  ProcessorCounters& counters = services_->counters;
  switch (outcome.status) {
    case WriteStatus::committed:
      return Next::go_on;
    case WriteStatus::aborted:
      ++counters.aborted;
      reporter_.warn(outcome.text);
      return Next::back_off;
    case WriteStatus::unknown_generation:
    case WriteStatus::closed:
      return Next::back_off;
    case WriteStatus::fenced:
      if (outcome.is_fenced_by_group()) {
        ++counters.fenced_by_group;
        // That is routine during a rebalance, which ends before a second attempt.
        if (std::exchange(fenced_generation_, live_().generation) == live_().generation &&
            !is_stopping())
          reporter_.warn(outcome.text + "; waiting for the group");
        return Next::wait_for_group;
      }
      ++counters.fenced_by_producer;
      if (!is_stopping()) reporter_.warn(outcome.text + "; taking the partition over again");
      return Next::take_over;
    case WriteStatus::unknown_outcome:
      ++counters.unknown_outcomes;
      reporter_.warn(outcome.text);
      return Next::take_over;
    case WriteStatus::refused:
      return after(Error{ErrorKind::refused, outcome.text});
  }
  return Next::take_over;
}

}  // namespace fencepost::fencing

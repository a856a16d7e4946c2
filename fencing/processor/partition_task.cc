#include "fencing/processor/partition_task.h"

#include <algorithm>
#include <exception>

#include "client/routing/explained.h"
#include "fencing/takeover.h"
#include "fencing/topic_check.h"
#include "protocol/base/terminal_text.h"

namespace fencepost::fencing {

namespace {

constexpr Duration retry_backoff = milliseconds(100);
constexpr Duration topic_check_interval = std::chrono::seconds(30);
constexpr Duration group_wait_max = std::chrono::seconds(5);
// Heartbeats and other partitions share the thread with the fold, and run between its time slices.
constexpr Duration fold_slice = milliseconds(20);
constexpr Duration gap_between_slices = std::chrono::microseconds(200);

client::FetchOptions input_fetch_options(const PartitionTaskOptions& task) {
  client::FetchOptions options;
  options.isolation_level = client::IsolationLevel::read_committed;
  options.bytes_max = task.owner.recovery.fetch_bytes_max;
  options.call.own_connection = true;
  return options;
}

std::string current_exception_text() {
  try {
    throw;
  } catch (const std::exception& thrown) {
    return thrown.what();
  } catch (...) {
    return "an exception of unknown type";
  }
}

}  // namespace

PartitionTask::PartitionTask(const asio::any_io_executor& executor, client::ClusterClient& cluster,
                             PartitionTaskOptions options, GenerationFence::LiveMetadata live,
                             StoreFactory make_store, ProcessorCounters& counters)
    : cluster_(cluster),
      options_(std::move(options)),
      live_(std::move(live)),
      make_store_(std::move(make_store)),
      counters_(counters),
      reader_(cluster, options_.owner.input, input_fetch_options(options_)),
      stopping_(executor),
      ended_(executor) {
  options_.owner.commit_interval = options_.flush.offset_interval;
  RecoveryOptions& recovery = options_.owner.recovery;
  recovery.should_stop = [this] { return is_stopping(); };
  recovery.on_warning = [this](const std::string& text) { options_.log(LogLevel::warning, text); };
  recovery.on_record = [this](const protocol::Record& snapshot) { table_.restore(snapshot); };
}

client::Task<void> PartitionTask::run() {
  if (options_.owner.input == options_.owner.snapshots)
    after(invalid_argument("the input topic cannot also be the snapshot topic"));
  while (!is_stopping() && !failure_) {
    const bool is_owned = co_await take_over();
    if (is_owned) co_await process();
    if (store_ != nullptr) co_await store_->abandon();
    store_.reset();
    if (!is_owned && !failure_) co_await sleep(retry_backoff);
  }
  co_await reader_.close();
  ended_.set();
  if (failure_) co_return *failure_;
  co_return Result<void>();
}

void PartitionTask::stop(bool is_lost) {
  is_lost_ = is_lost;
  if (is_lost) ++counters_.lost_partitions;
  stopping_.set();
}

asio::awaitable<void> PartitionTask::sleep(Duration duration) {
  const Instant until = cluster_.clock().now() + duration;
  co_await client::wait_until(stopping_, cluster_.clock(), until);
}

// The input may have grown before the snapshot topic. Any other problem shows in the takeover.
asio::awaitable<bool> PartitionTask::has_snapshot_partition() {
  const TopicPartition& snapshots = options_.owner.snapshots;
  Result<PartitionCounts> counts =
      co_await count_partitions(cluster_, options_.owner.input.topic, snapshots.topic);
  topics_checked_at_ = cluster_.clock().now();
  if (!counts || snapshots.partition < counts->snapshots) co_return true;
  warn_once("waiting for partition " + to_string(snapshots) + ": the topic has only " +
            std::to_string(counts->snapshots) + " of the " + std::to_string(counts->input) +
            " that the input needs");
  co_await sleep(std::chrono::seconds(1));
  co_return false;
}

asio::awaitable<bool> PartitionTask::take_over() {
  const bool has_partition = co_await has_snapshot_partition();
  if (!has_partition || is_stopping()) co_return false;
  table_.clear();
  store_ = make_store_(options_.owner);
  Result<TakenOver> taken = co_await store_->take_over();
  if (taken) co_return adopt(*taken);
  if (is_stopping()) co_return false;
  ++counters_.failed_takeovers;
  const bool is_truncated = taken.error().kind == ErrorKind::truncated;
  if (is_truncated) ++counters_.truncations;
  if (is_truncated && options_.owner.safety.on_data_loss != OffsetReset::refuse)
    warn_once(taken.error().text);
  else
    after(taken.error());
  co_return false;
}

bool PartitionTask::adopt(const TakenOver& taken) {
  // A store that does not use on_record returns its snapshots here.
  for (const auto& [key, value] : taken.recovery.snapshots)
    table_.restore({.key = SharedBytes::copy_of(key), .value = value});
  try {
    if (const auto key =
            table_.adopt_headerless(options_.source_in_value, taken.is_input_recreated))
      failure_ = malformed(
          "the value of key " + escape_controls(*key) + " in " +
          to_string(options_.owner.snapshots) +
          (options_.source_in_value
               ? " was written by no worker"
               : " has no fencepost.input header; set source_in_value to read such snapshots"));
  } catch (...) {
    after(malformed("source_in_value failed: " + current_exception_text()));
  }
  if (failure_) return false;
  topic_ids_ = taken.topic_ids;
  if (!taken.is_input_recreated) options_.owner.last_input_id = topic_ids_.input;
  newest_source_ = folded_position(taken);
  reader_.expect_topic(topic_ids_.input);
  seek(taken.position);
  ++counters_.takeovers;
  log(LogLevel::info, "taken over at offset " + std::to_string(position_.offset) + " with " +
                          std::to_string(table_.size()) + " keys");
  return true;
}

void PartitionTask::seek(InputPosition position) {
  position_ = sought_ = position;
  reader_.seek(position.offset, position.leader_epoch);
  fetched_.clear();
  folded_count_ = 0;
}

// Returns when the task stops, or when the table can no longer be trusted.
asio::awaitable<void> PartitionTask::process() {
  is_processing_ = true;
  ++counters_.partitions;
  Next next = Next::go_on;
  while (!is_stopping() && next != Next::take_over) {
    const client::GroupMetadata shown = live_();
    next = co_await step();
    if (next == Next::back_off) co_await sleep(retry_backoff);
    // A stale owner that kept trying would fence the valid one again and again.
    const Instant deadline = cluster_.clock().now() + group_wait_max;
    while (next == Next::wait_for_group && !is_stopping() && live_() == shown &&
           cluster_.clock().now() < deadline)
      co_await sleep(retry_backoff);
  }
  if (next != Next::take_over && !is_lost_)
    co_await release();
  else if (is_stopping() || failure_)
    log(LogLevel::info, is_lost_ ? "lost" : "given up");
  is_processing_ = false;
  --counters_.partitions;
}

asio::awaitable<PartitionTask::Next> PartitionTask::step() {
  // An idle task would never learn that the snapshot topic has a new id.
  if (cluster_.clock().now() >= topics_checked_at_ + topic_check_interval)
    co_await has_snapshot_partition();
  if (is_topic_recreated()) co_return Next::take_over;
  if (is_flush_due()) {
    const WriteOutcome flushed = co_await flush();
    co_return after(flushed);
  }
  if (folded_count_ < fetched_.size()) co_return co_await fold_fetched();
  position_ = InputPosition(reader_.position(), reader_.leader_epoch());
  if (table_.changed_keys() == 0) {
    store_->advance(position_);
    const WriteOutcome committed = co_await store_->commit_when_due();
    if (!committed.ok()) co_return after(committed);
  }
  co_return co_await fetch();
}

bool PartitionTask::is_topic_recreated() const {
  return is_recreated(topic_ids_.input, cluster_.topic_id(options_.owner.input.topic)) ||
         is_recreated(topic_ids_.snapshots, cluster_.topic_id(options_.owner.snapshots.topic));
}

// The interval counts only between Fetch responses and time slices, or a short one would give every
// record its own transaction.
bool PartitionTask::is_flush_due() const {
  const FlushPolicy& policy = options_.flush;
  if (table_.changed_keys() == 0) return false;
  if (policy.keys_max > 0 && table_.changed_keys() >= policy.keys_max) return true;
  if (table_.changed_bytes() >= policy.bytes_max) return true;
  return (folded_count_ == fetched_.size() || is_slice_over_) &&
         cluster_.clock().now() >= flush_deadline_;
}

asio::awaitable<PartitionTask::Next> PartitionTask::fetch() {
  Duration wait = options_.fetch_wait;
  if (table_.changed_keys() > 0)
    wait = std::clamp(flush_deadline_ - cluster_.clock().now() + milliseconds(1), Duration(), wait);
  reader_.set_max_wait(wait);
  Result<client::Fetched> fetched = co_await reader_.poll();
  if (!fetched) co_return after(fetched.error());
  if (fetched->error_code == protocol::ErrorCode::offset_out_of_range)
    co_return co_await handle_missing_records(fetched->truncation);
  if (fetched->error_code != protocol::ErrorCode::none) {
    Error error =
        client::error_of("Fetch of " + to_string(reader_.partition()), fetched->error_code);
    // The next lookup finds out whether a missing topic stays missing.
    if (protocol::is_retriable(fetched->error_code)) error.kind = ErrorKind::stalled;
    co_return after(error);
  }
  last_warning_.clear();
  fetched_ = std::move(fetched->records);
  folded_count_ = 0;
  co_return Next::go_on;
}

asio::awaitable<PartitionTask::Next> PartitionTask::fold_fetched() {
  const Instant begin = cluster_.clock().now();
  if (table_.changed_keys() == 0) flush_deadline_ = begin + options_.flush.interval;
  do {
    const protocol::Record& record = fetched_[folded_count_++];
    try {
      table_.apply(options_.fold, to_input_record(record, reader_.partition().partition));
    } catch (...) {
      after(Error{ErrorKind::refused, "the fold failed at offset " + std::to_string(record.offset) +
                                          ": " + current_exception_text()});
    }
    if (failure_) co_return Next::take_over;
    position_ = InputPosition(record.offset + 1, record.leader_epoch);
    ++counters_.records;
    is_slice_over_ = cluster_.clock().now() >= begin + fold_slice;
  } while (folded_count_ < fetched_.size() && !is_slice_over_ && !is_flush_due());
  if (is_slice_over_) co_await sleep(gap_between_slices);
  co_return Next::go_on;
}

asio::awaitable<WriteOutcome> PartitionTask::flush() {
  std::vector<protocol::NewRecord> changes = table_.changes(topic_ids_.input);
  WriteOutcome outcome = co_await store_->checkpoint(std::move(changes), position_);
  if (!outcome.ok()) co_return outcome;
  ++counters_.flushes;
  counters_.snapshots += static_cast<std::int64_t>(table_.changed_keys());
  table_.mark_flushed();
  co_return outcome;
}

asio::awaitable<PartitionTask::Next> PartitionTask::handle_missing_records(
    std::optional<client::Truncation> truncation) {
  const TopicPartition& input = reader_.partition();
  // Lost records do no harm unless they were committed. A new takeover drops the uncommitted ones,
  // and comes back here if the committed position is gone too.
  if (truncation) ++counters_.truncations;
  if (position_ != sought_ || is_topic_recreated()) {
    if (truncation || table_.changed_keys() == 0) co_return Next::take_over;
    const WriteOutcome flushed = co_await flush();
    co_return after(flushed);
  }
  UnsafeCondition condition;
  if (truncation) {
    condition.text = to_string(input) + " was truncated: " + to_string(*truncation);
    if (truncation->end_offset)
      condition.folded = InputPosition(*truncation->end_offset, truncation->end_epoch);
  } else {
    condition.text = "offset " + std::to_string(position_.offset) + " of " + to_string(input) +
                     " is out of range";
    condition.folded = newest_source_;
    condition.may_be_beyond_end = true;
  }
  Result<InputPosition> position =
      co_await reset_position(cluster_, options_.owner, std::move(condition));
  if (!position) co_return after(position.error());
  if (truncation || *position < newest_source_)
    table_.rewind(*position, *position < newest_source_);
  newest_source_ = std::min(newest_source_, *position);
  seek(*position);
  store_->rewind(*position);
  co_return Next::go_on;
}

asio::awaitable<void> PartitionTask::release() {
  WriteOutcome outcome;
  if (table_.changed_keys() > 0) {
    outcome = co_await flush();
  } else {
    store_->advance(position_);
    outcome = co_await store_->release();
  }
  if (outcome.status == WriteStatus::fenced) after(outcome);
  log(LogLevel::info, "given up, " + std::string(to_string(outcome.status)) +
                          (outcome.text.empty() ? "" : ": " + outcome.text));
}

PartitionTask::Next PartitionTask::after(const WriteOutcome& outcome) {
  switch (outcome.status) {
    case WriteStatus::committed:
      return Next::go_on;
    case WriteStatus::aborted:
      ++counters_.aborted;
      warn_once(outcome.text);
      return Next::back_off;
    case WriteStatus::unknown_generation:
    case WriteStatus::closed:
      return Next::back_off;
    case WriteStatus::fenced:
      ++(outcome.is_fenced_by_group() ? counters_.fenced_by_group : counters_.fenced_by_producer);
      return outcome.is_fenced_by_group() ? Next::wait_for_group : Next::take_over;
    case WriteStatus::unknown_outcome:
      ++counters_.unknown_outcomes;
      warn_once(outcome.text);
      return Next::take_over;
    case WriteStatus::refused:
      return after(Error{ErrorKind::refused, outcome.text});
  }
  return Next::take_over;
}

PartitionTask::Next PartitionTask::after(const Error& error) {
  if (is_retriable(error)) {
    warn_once(error.text);
    return Next::back_off;
  }
  failure_ = Error{error.kind, to_string(reader_.partition()) + ": " + error.text};
  return Next::take_over;
}

void PartitionTask::log(LogLevel level, const std::string& text) const {
  options_.log(level, to_string(reader_.partition()) + ": " + text);
}

void PartitionTask::warn_once(const std::string& text) {
  if (std::exchange(last_warning_, text) != text) log(LogLevel::warning, text);
}

}  // namespace fencepost::fencing

#include "fencing/partition/partition_flush.h"

#include <algorithm>
#include <asio/co_spawn.hpp>
#include <utility>

#include "client/routing/explained.h"
#include "protocol/base/terminal_text.h"

namespace fencepost::fencing {

PartitionFlusher::PartitionFlusher(const asio::any_io_executor& executor,
                                   const TaskContext& context, PartitionFolder& folder,
                                   FlushSchedule& schedule, FlushFailures& failures)
    : options_(context.options),
      services_(context.services),
      clock_(services_.cluster.clock()),
      state_(context.state),
      reporter_(context.reporter),
      folder_(folder),
      steps_(folder.steps()),
      schedule_(schedule),
      failures_(failures),
      executor_(executor),
      builder_(context, folder, schedule.last()),
      settled_(executor),
      checked_(executor) {
  settled_.set();
  checked_.set();
}

void PartitionFlusher::begin(const TakenOver& taken) {
  const std::optional<UnknownFlush> unknown = std::exchange(unknown_, std::nullopt);
  if (!unknown || unknown->offset != taken.committed_offset ||
      unknown->offset_metadata != taken.offset_metadata)
    return;
  steps_.count_flush(unknown->counts);
  failures_.forget();
}

// A hook must find exactly the records of its flush in the application's sink.
bool PartitionFlusher::allows_overlap(const StateStore& store) const {
  return store.is_transactional() && !options_.before_commit && !schedule_.is_requested() &&
         !steps_.depends_on_flush();
}

// The claims are those of DESIGN.md.
void PartitionFlusher::check_claims(const Checkpoint& checkpoint) const {
  const StepCounts counts = steps_.counts();
  // Claim 1: every changed key is written. Further records may carry the copy, and remove the
  // position record.
  const std::int64_t further = std::ssize(checkpoint.packed_snapshots) - counts.snapshots;
  CHECK(further >= 0 && further <= 2);
  // Claim 2: only a reset by the safety policy, which requests its flush, moves the offset back.
  CHECK(checkpoint.position.offset >= schedule_.last().offset || schedule_.is_requested());
  // Claim 3: the offset does not lead what has been folded.
  CHECK(checkpoint.position.offset <= folder_.input().position().offset);
  // Claim 7: each output record is written once.
  std::int64_t outputs = 0;
  for (const auto& it : checkpoint.packed_output) outputs += std::ssize(it.second);
  CHECK(outputs == counts.outputs);
}

// It runs while the group checks the offset, so the commit normally does not wait for it.
void PartitionFlusher::begin_partition_check(Checkpoint& checkpoint) {
  checked_.reset();
  if (state_.table.digest().keys > 0) services_.topics.note_state();
  asio::co_spawn(
      executor_,
      services_.topics.confirm_partitions(transactional_id_of(options_.owner), folder_.folded_at()),
      [this](const std::exception_ptr& thrown, Result<void> checked) {
        if (thrown) std::rethrow_exception(thrown);
        check_ = std::move(checked);
        checked_.set();
      });
  checkpoint.precondition = [this] { return end_partition_check(); };
}

client::Task<void> PartitionFlusher::end_partition_check() {
  if (!checked_.is_set()) co_await checked_.wait();
  co_return check_;
}

asio::awaitable<void> PartitionFlusher::send(StateStore& store, Commit& commit) {
  const Instant begin = clock_.now();
  if (commit.has_call && store.is_transactional()) begin_partition_check(commit.checkpoint);
  commit.outcome = co_await store.commit_flush(std::move(commit.checkpoint), commit.is_last);
  commit.elapsed = clock_.now() - begin;
  (void)co_await end_partition_check();  // a commit that fails early has not waited for it
}

// After a failure everything is as if `meanwhile` had not run, so no other code needs to know it.
asio::awaitable<void> PartitionFlusher::seal_and_send(StateStore& store, Commit& commit,
                                                      asio::awaitable<void> meanwhile) {
  PartitionInput& input = folder_.input();
  const InputPosition position = input.position();
  const Instant first_step_at = schedule_.first_step_at();
  const StateDigest sealed = state_.table.digest();
  check_claims(commit.checkpoint);
  steps_.seal();
  if (meanwhile.valid()) {
    settled_.reset();
    asio::co_spawn(executor_, send(store, commit), [this](const std::exception_ptr& thrown) {
      if (thrown) std::rethrow_exception(thrown);
      settled_.set();
      folder_.interrupt();
    });
    co_await std::move(meanwhile);
    while (is_committing()) co_await settled_.wait();
  } else {
    co_await send(store, commit);
  }
  const auto steps_ahead = static_cast<std::int64_t>(steps_.size().steps);
  services_.counters.folded_ahead += steps_ahead;
  if (commit.outcome.ok()) co_return;
  services_.counters.dropped_ahead += steps_ahead;
  steps_.unseal();
  if (input.position() != position) input.return_to(position);
  schedule_.note_first_step(first_step_at);
  CHECK(state_.table.digest() == sealed && input.position() == position);  // claim 1
}

client::Task<NextAction> PartitionFlusher::flush(StateStore& store, bool is_last,
                                                 asio::awaitable<void> meanwhile) {
  reporter_.note_waiting("a flush to commit");
  if (steps_.misplaced()) co_return co_await after_misplaced_key();
  const PartitionInput& input = folder_.input();
  const InputPosition position = input.position();
  const Result<Counts> counts = co_await builder_.count_output_partitions();
  if (!counts) co_return counts.error();
  const InputPosition folded = steps_.prepare_flush(position);
  Checkpoint checkpoint{{}, folded};
  const Result<void> added = co_await builder_.add_watermarks(checkpoint.output);
  if (!added) co_return added.error();
  Result<PackedOutput> output = steps_.output().route(*counts, options_.owner.input.partition);
  if (!output)
    co_return after_refusal(steps_.note_refused_output(steps_.output().misrouted(*counts)),
                            output.error().text);
  if (const Result<void> kept = co_await check_retention(*output); !kept) co_return kept.error();
  const Result<void> hook = co_await builder_.call_hook(position, folded.offset);
  if (!hook) {
    reporter_.warn({EventCause::commit_hook_failed,
                    "before_commit failed for offset " + std::to_string(folded.offset) +
                        ", so nothing is committed: " + escape_controls(hook.error().text)});
    roll_back();
    co_return Next::wait_for_repair;
  }
  co_await builder_.log_skipped_steps();
  // Without a snapshot, only the group's offset would say that this output was written.
  state_.owes_copy |= !output->empty() && services_.may_lose_offset(options_.owner.input);
  ByteArena arena;
  const CommittedState committed = builder_.add_state(checkpoint, arena, copy_need(store, is_last));
  checkpoint.packed_output = std::move(*output);
  const bool has_snapshots = !checkpoint.packed_snapshots.empty();
  const bool has_writes = has_snapshots || !checkpoint.packed_output.empty();
  const FlushSize size = steps_.size();
  Commit commit{std::move(checkpoint), is_last, steps_.has_call()};
  co_await seal_and_send(store, commit, std::move(meanwhile));
  const WriteOutcome& outcome = commit.outcome;
  const Duration elapsed = commit.elapsed;
  if (outcome.status == WriteStatus::unknown_outcome)
    unknown_ = UnknownFlush{folded.offset, to_offset_metadata(state_.topic_ids, committed),
                            steps_.counts()};
  Result<Next> next = Next::go_on;
  if (outcome.ok()) {
    // Watermarks and timers keep committing while the input cannot be fetched.
    const bool is_progress = position != schedule_.last().position ||
                             folded.offset != schedule_.last().offset || input.has_records() ||
                             input.is_at_stable_end();
    // A store without transactions commits its offset only at its own interval.
    const bool is_offset_owed =
        (has_writes || schedule_.is_requested()) && !store.is_transactional();
    if (state_.log_offset >= 0)
      state_.log_offset = std::max(state_.log_offset, store.acknowledged_offset() + 1);
    after_commit({position, clock_.now(), committed.input_partitions, is_offset_owed, folded.offset,
                  committed.awaited_ms},
                 size, elapsed);
    note_stored(folded, committed, has_snapshots);
    if (is_progress) reporter_.note_progress();
  } else if (builder_.drop_refused_carrier(outcome)) {
    co_return co_await flush(store, is_last, asio::awaitable<void>());
  } else if (!is_last && client::is_missing(outcome.error_code)) {
    next = co_await after_denied_partition(outcome, *counts);
  } else if (!is_last || outcome.status == WriteStatus::fenced) {
    next = after_failure(store, outcome, *counts, elapsed);
  } else if (state_.limits.after_failure(size, elapsed)) {
    // The next owner meets whatever else went wrong.
    warn_of_slow_flush(size, elapsed);
  }
  if (is_last) log_last_flush(outcome);
  co_return next;
}

FlushBuilder::CopyNeed PartitionFlusher::copy_need(const StateStore& store, bool is_last) const {
  using Need = FlushBuilder::CopyNeed;
  if (!store.is_transactional()) return Need::none;
  return is_last || schedule_.is_requested() ? Need::exact : Need::routine;
}

void PartitionFlusher::note_stored(InputPosition position, const CommittedState& committed,
                                   bool has_snapshots) {
  CHECK(state_.flush_number == committed.flush_number);  // a takeover compares these
  if (has_snapshots) state_.position_copy = builder_.copy_of(position, committed);
  state_.owes_copy = false;
  state_.had_keys = committed.digest.keys > 0 || committed.is_emptied;
  state_.has_position_record = committed.has_position_record;
  state_.is_unused = committed.is_unused;
}

void PartitionFlusher::log_last_flush(const WriteOutcome& outcome) {
  reporter_.info(
      {outcome.status == WriteStatus::fenced ? EventCause::flush_fenced : EventCause::none,
       "given up, " + std::string(to_string(outcome.status)) +
           (outcome.text.empty() ? "" : ": " + outcome.text),
       EventAction::given_up});
}

void PartitionFlusher::after_commit(const LastCommit& commit, const FlushSize& size,
                                    Duration elapsed) {
  steps_.mark_committed();
  schedule_.note_commit(commit);
  if (state_.limits.after_commit(size, elapsed, clock_.now())) {
    warn_of_slow_flush(size, elapsed);
    roll_back();  // what was folded meanwhile may exceed the new limit
  }
  failures_.forget();
  folder_.publish_position(commit.offset);
}

Result<NextAction> PartitionFlusher::after_failure(const StateStore& store,
                                                   const WriteOutcome& outcome,
                                                   const Counts& counts, Duration elapsed) {
  if (is_for_one_record(outcome.error_code) && store.is_transactional()) {
    const std::vector<RefusedWrite> named =
        steps_.output().refused(outcome, counts, options_.owner.input.partition);
    return after_refusal(
        named.empty() ? steps_.note_refusal(outcome) : steps_.note_refused_output(named),
        outcome.text);
  }
  const FlushSize size = steps_.size();
  Result<Next> next = failures_.after(outcome);
  if (state_.limits.after_failure(size, elapsed)) {
    warn_of_slow_flush(size, elapsed);
    if (next.ok() && *next != Next::take_over && store.is_transactional()) roll_back();
  }
  return next;
}

client::Task<NextAction> PartitionFlusher::after_denied_partition(const WriteOutcome& outcome,
                                                                  const Counts& counts) {
  std::vector<TopicPartition> partitions;
  for (const std::string& topic : steps_.output().topics())
    partitions.push_back({topic, counts[partitions.size()] - 1});
  for (const std::string& topic : options_.time.downstream_topics) partitions.push_back({topic, 0});
  partitions.push_back(options_.owner.input);
  partitions.push_back(options_.owner.snapshots);
  const bool is_deleted = co_await is_any_deleted(services_.cluster, std::move(partitions));
  if (is_deleted) co_return failures_.after(outcome);
  failures_.note(outcome.text);
  reporter_.warn({EventCause::flush_failed, outcome.text}, static_cast<int>(outcome.error_code));
  co_return Next::take_over;
}

// The key may fit a partition count that this instance did not know when it folded the record.
client::Task<NextAction> PartitionFlusher::after_misplaced_key() {
  const MisplacedKey misplaced = steps_.misplaced().value();
  TopicWatch& topics = services_.topics;
  topics.note_state();
  const Result<void> confirmed =
      co_await topics.confirm_partitions(transactional_id_of(options_.owner), folder_.folded_at());
  if (!confirmed) co_return confirmed.error();
  if (topics.input_partitions() == misplaced.partitions) co_return refuse(misplaced.event);
  roll_back();
  co_return Next::go_on;
}

client::Task<void> PartitionFlusher::check_retention(const PackedOutput& output) {
  const Result<std::optional<ProcessorEvent>> expired = co_await services_.retention.check(output);
  if (!expired) co_return expired.error();
  if (const std::optional<ProcessorEvent>& cause = *expired) co_return refuse(*cause);
  co_return Result<void>();
}

Error PartitionFlusher::refuse(const ProcessorEvent& cause) {
  reporter_.note_recovery_event(cause);
  return Error{ErrorKind::refused, to_string(cause)};
}

Result<NextAction> PartitionFlusher::after_refusal(Blame blame, const std::string& text) {
  if (blame == Blame::unknown)
    return Error{ErrorKind::refused,
                 steps_.bad_steps() > 0 ? to_string(steps_.problem()) + "; then " + text : text};
  roll_back();
  if (blame == Blame::step) return Next::go_on;
  reporter_.warn({EventCause::timestamp_refused, text + refused_timestamp_advice});
  return Next::wait_for_repair;
}

void PartitionFlusher::roll_back() {
  if (folder_.roll_back(schedule_.last().position)) schedule_.note_rollback();
}

void PartitionFlusher::warn_of_slow_flush(const FlushSize& size, Duration elapsed) {
  ++services_.counters.shrunk_flushes;
  reporter_.warn({EventCause::slow_flush,
                  "a flush of " + std::to_string(size.bytes) + " bytes took " +
                      std::to_string(to_milliseconds(elapsed)) +
                      " ms, and transaction.timeout.ms is " +
                      std::to_string(to_milliseconds(options_.owner.transaction_timeout)) +
                      "; a producer quota may be the cause. Flushes are now limited to " +
                      std::to_string(state_.limits.bytes_max()) + " bytes"});
}

}  // namespace fencepost::fencing

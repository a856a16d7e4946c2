#include "fencing/partition/partition_task.h"

#include <algorithm>

#include "client/routing/explained.h"
#include "fencing/partition/lost_input.h"

namespace fencepost::fencing {

namespace {

constexpr Duration group_poll_interval = milliseconds(100);
constexpr Duration admission_poll_interval = milliseconds(10);
constexpr Duration repair_backoff = std::chrono::seconds(1);
constexpr Duration group_wait_max = std::chrono::seconds(5);
constexpr Duration paused_lag_interval = std::chrono::seconds(10);
constexpr Duration folding_time_min = milliseconds(20);

}  // namespace

PartitionTask::PartitionTask(const asio::any_io_executor& executor,
                             std::shared_ptr<TaskServices> services, PartitionTaskOptions options,
                             GenerationFence::LiveMetadata live, StoreFactory make_store,
                             std::shared_ptr<PartitionState> kept)
    : options_(std::move(options)),
      services_(std::move(services)),
      clock_(services_->cluster.clock()),
      live_(std::move(live)),
      make_store_(std::move(make_store)),
      state_(kept ? std::move(kept)
                  : std::make_shared<PartitionState>(options_.owner.transaction_timeout)),
      stopping_(executor),
      ended_(executor),
      reporter_(options_, *services_),
      context_{options_, *services_, *state_, reporter_},
      folder_(executor, context_),
      recovery_(options_, *services_, *state_, reporter_, folder_.job(),
                [this] { return is_stopping(); }),
      schedule_(options_, services_->topics, folder_),
      failures_(context_, schedule_.last(), live_, stopping_),
      flusher_(executor, context_, folder_, schedule_, failures_) {
  options_.owner.commit_interval = options_.flush.offset_interval;
  options_.owner.pipeline.is_cut_off = &is_abandoned_;
}

client::Task<void> PartitionTask::run() {
  if (options_.owner.input == options_.owner.snapshots)
    after(invalid_argument("the input topic cannot also be the snapshot topic"),
          {EventCause::takeover_failed});
  if (state_->failed_flushes) reporter_.set_flush_failure(state_->failed_flushes->diagnosis);
  recovery_.begin();
  // The fetcher has one stream for each partition.
  while (!is_stopping() && services_->abandoned.contains(options_.owner.input.partition))
    co_await sleep(group_poll_interval);
  while (!is_stopping() && !failure_) {
    const bool is_owned = co_await take_over();
    if (is_owned) co_await process();
    input_.suspend();
    if (store_ != nullptr) co_await store_->abandon();
    store_.reset();
    if (is_owned)
      recovery_.begin();
    else if (!failure_)
      co_await back_off();
  }
  reporter_.close(failure_, stop_cause_.cause);
  if (is_abandoned_) services_->abandoned.erase(options_.owner.input.partition);
  ended_.set();
  if (failure_) co_return *failure_;
  co_return Result<void>();
}

void PartitionTask::stop(bool is_lost) {
  if (is_stopping()) return;
  stopped_at_ = clock_.now();
  is_lost_ = is_lost;
  if (is_lost) ++services_->counters.lost_partitions;
  stopping_.set();
  folder_.interrupt();
}

asio::awaitable<void> PartitionTask::wait_until_stopped() {
  while (!ended_.is_set() && !is_abandoned_) {
    const Instant deadline = std::max(stopped_at_, folder_.job().busy_until()) + stop_grace;
    if (clock_.now() >= deadline)
      abandon();
    else
      co_await client::wait_until(ended_, clock_, deadline);
  }
}

// To the brokers this looks like a crash, so the next owner's takeover settles what is left open.
void PartitionTask::abandon() {
  is_abandoned_ = is_lost_ = true;
  services_->abandoned.insert(options_.owner.input.partition);
  ++services_->counters.abandoned_partitions;
  folder_.job().close();
  if (std::exchange(is_counted_, false)) --services_->counters.partitions;
  reporter_.info({EventCause::none,
                  "given up after waiting " + std::to_string(to_milliseconds(stop_grace)) +
                      " ms for the brokers; the next owner continues from the last commit",
                  EventAction::given_up});
  reporter_.close(failure_, stop_cause_.cause);
}

asio::awaitable<void> PartitionTask::back_off() {
  const Instant now = clock_.now();
  if (!backoff_ || live_().generation == client::unknown_generation)
    backoff_.emplace(client::RetryPolicy(), now, services_->cluster.seed());
  return sleep(backoff_->next(now) - now);
}

asio::awaitable<void> PartitionTask::sleep_with_jitter(Duration pause) {
  const Instant now = clock_.now();
  return sleep(client::Backoff({.backoff_first = pause}, now, services_->cluster.seed()).next(now) -
               now);
}

asio::awaitable<void> PartitionTask::sleep(Duration duration) {
  co_await client::wait_until(stopping_, clock_, clock_.now() + duration);
}

asio::awaitable<bool> PartitionTask::await_admission() {
  DeploymentWatch& deployment = services_->deployment;
  Instant report_at = clock_.now() + deployment_log_stall_time;
  bool is_stalled = false;
  while (!deployment.is_admitted()) {
    if (is_stopping() || fail_if_refused() || recovery_.timeout_error()) co_return false;
    deployment.look(live_().generation);
    const std::optional<Error>& problem = deployment.problem();
    if (clock_.now() >= report_at || (problem && !is_stalled)) {
      is_stalled = true;
      report_at = clock_.now() + deployment_log_stall_time;
      reporter_.note_recovery_event(
          {EventCause::lookup_failed,
           problem ? problem->text
                   : "cannot check the deployment's record: " + options_.deployment->log_topic +
                         " does not respond",
           EventAction::stalled});
    }
    co_await sleep(is_stalled ? group_poll_interval : admission_poll_interval);
  }
  if (is_stalled) reporter_.note_progress();
  co_return true;
}

// The input may have grown before the snapshot topic. A permanent error shows in the takeover.
asio::awaitable<bool> PartitionTask::has_snapshot_partition() {
  TopicWatch& topics = services_->topics;
  topics_checked_at_ = clock_.now();
  co_await topics.refresh(topics_checked_at_);
  if (fail_if_refused()) co_return false;
  const TopicPartition& snapshots = options_.owner.snapshots;
  const Result<PartitionCounts> counts = topics.counts();
  if (!counts && is_retriable(counts.error())) {
    reporter_.warn(EventCause::lookup_failed, counts.error());
    co_return false;
  }
  if (!counts || snapshots.partition < counts->snapshots) co_return true;
  reporter_.warn({EventCause::missing_snapshot_partition,
                  "waiting for partition " + to_string(snapshots) + ": the topic has only " +
                      std::to_string(counts->snapshots) + " of the " +
                      std::to_string(counts->input) + " that the input needs"});
  co_await sleep(std::chrono::seconds(1));
  co_return false;
}

asio::awaitable<bool> PartitionTask::take_over() {
  if (const std::optional<Error> timeout = recovery_.timeout_error()) {
    fail(Error{timeout->kind, to_string(options_.owner.input) + ": " + timeout->text},
         {reporter_.status().last_cause, timeout->text, EventAction::timed_out});
    co_return false;
  }
  const bool is_admitted = co_await await_admission();
  if (!is_admitted) co_return false;
  const bool has_partition = co_await has_snapshot_partition();
  // The InitProducerId of a member whose session is over would fence its successor's producer.
  if (!has_partition || is_stopping() || !services_->is_confirmed()) co_return false;
  steps_.reset();
  store_ = make_store_(recovery_.prepare());
  const Result<std::optional<TakenOver>> attempt = co_await recovery_.attempt(*store_);
  const ProcessorEvent cause = reporter_.take_failure(EventCause::takeover_failed);
  if (!attempt && !is_stopping()) after_failed_takeover(attempt.error(), cause);
  if (!attempt || !attempt->has_value() || is_abandoned_) co_return false;
  const TakenOver& taken = attempt->value();
  if (const auto stored = parse_committed_state(taken.offset_metadata);
      stored && !taken.is_input_recreated)
    services_->topics.adopt_ruled_out(options_.owner.input.partition, stored->ruled_out);
  if (fail_if_refused()) co_return false;
  folder_.resume(taken);
  schedule_.begin(taken, clock_.now());
  failures_.forget_if_overtaken();
  flusher_.begin(taken);
  co_return true;
}

void PartitionTask::after_failed_takeover(const Error& error, const ProcessorEvent& cause) {
  ++services_->counters.failed_takeovers;
  const bool is_truncated = error.kind == ErrorKind::truncated;
  if (is_truncated) ++services_->counters.truncations;
  // The timeout has ended it, and the last warning says more than this error.
  if (error.kind == ErrorKind::closed && recovery_.timeout_error()) return;
  if (is_truncated && options_.owner.safety.on_data_loss != OffsetReset::refuse)
    reporter_.warn(cause.cause, error);
  else if (recovery_.has_foreign_snapshot())
    fail(error, cause);  // it names its partition
  else
    after(error, cause);
}

// Returns when the task stops, or when the table can no longer be trusted.
asio::awaitable<void> PartitionTask::process() {
  activity_ = Activity::folding;
  backoff_.reset();
  is_counted_ = true;
  ++services_->counters.partitions;
  publish_position();
  reporter_.set_phase(PartitionPhase::running);
  Next next = Next::go_on;
  while (!is_stopping() && next != Next::take_over) {
    const client::GroupMetadata shown = live_();
    next = co_await step();
    if (next != Next::back_off) backoff_.reset();
    if (next == Next::back_off) co_await back_off();
    if (next == Next::wait_for_repair) co_await sleep_with_jitter(repair_backoff);
    // A stale owner that kept trying would fence the valid one again and again.
    const Instant deadline = clock_.now() + group_wait_max;
    while (next == Next::wait_for_group && !is_stopping() && live_() == shown &&
           clock_.now() < deadline)
      co_await sleep_with_jitter(group_poll_interval);
  }
  if (next != Next::take_over && !is_lost_ && services_->topics.input_partitions() > 0)
    co_await flush(true);
  else if (is_stopping() || failure_)
    reporter_.info({EventCause::none, is_lost_ ? "lost" : "given up", EventAction::given_up});
  if (is_lost_ && steps_.has_work())
    failures_.note(
        "the group has removed this member, as it does if the process is silent for "
        "session.timeout.ms, or one call takes max.poll.interval.ms");
  folder_.watch().reset();
  activity_ = Activity::recovering;
  if (std::exchange(is_counted_, false)) --services_->counters.partitions;
}

asio::awaitable<PartitionTask::Next> PartitionTask::step() {
  TopicWatch& topics = services_->topics;
  // Nothing is folded before the input has been checked for added partitions.
  if (topics.input_partitions() <= options_.owner.input.partition && !topics.refusal()) {
    co_await topics.refresh(clock_.now());
    if (!topics.counts() && !topics.refusal())
      reporter_.warn(EventCause::lookup_failed, topics.counts().error());
    co_return topics.input_partitions() > options_.owner.input.partition ? Next::go_on
                                                                         : Next::back_off;
  }
  // An idle task would never learn that a topic has a new id, or more partitions.
  if (clock_.now() >= topics_checked_at_ + topics.period()) {
    topics_checked_at_ = clock_.now();
    reporter_.note_waiting("metadata");  // the input is not watched meanwhile
    if (!topics.is_refreshing()) co_await topics.poll();
  }
  if (options_.deployment) services_->deployment.look(live_().generation);
  if (fail_if_refused() || is_topic_recreated()) co_return Next::take_over;
  const WallTimes wall = folder_.look_around();
  if (schedule_.is_required() || clock_.now() >= next_flush_time()) co_return co_await flush(false);
  if (activity_ == Activity::paused) co_return co_await stay_paused();
  if (steps_.gate().needs_reading()) co_return co_await reread(false);
  if (folder_.has_records() || steps_.has_due_timer(wall)) co_return co_await fold_slice(false);
  co_return co_await fetch();
}

// Fetched records get some time, or a short interval would give each its own transaction.
Instant PartitionTask::next_flush_time() const {
  if (!folder_.has_records()) return schedule_.flush_time();
  return std::max(schedule_.flush_time(), folding_since_ + folding_time_min);
}

asio::awaitable<PartitionTask::Next> PartitionTask::flush(bool is_last) {
  const bool overlaps = !is_last && can_fold_ahead() && flusher_.allows_overlap(*store_);
  asio::awaitable<void> meanwhile = overlaps ? fold_ahead() : asio::awaitable<void>();
  const Result<Next> next = co_await flusher_.flush(*store_, is_last, std::move(meanwhile));
  if (!services_->memory.is_short()) {
    services_->had_memory_at = clock_.now();
    services_->workers->wake_all();
  }
  if (!next && fail_if_refused()) co_return Next::take_over;
  if (!next) co_return after(next.error(), reporter_.take_failure(EventCause::flush_failed));
  if (*next == Next::go_on) folding_since_ = clock_.now();
  co_return *next;
}

// Only a backlog gains from it.
bool PartitionTask::can_fold_ahead() const {
  return activity_ == Activity::folding && !is_stopping() &&
         (folder_.has_records() || !input_.is_at_stable_end());
}

// Runs during a flush. It ends at anything unusual, which step() meets again after the flush.
asio::awaitable<void> PartitionTask::fold_ahead() {
  while (flusher_.is_committing() && can_fold_ahead() && !steps_.is_full()) {
    if (folder_.has_records()) {
      asio::awaitable<Next> work = steps_.gate().needs_reading() ? reread(true) : fold_slice(true);
      const Next next = co_await std::move(work);
      if (next != Next::go_on) break;
    } else {
      const Instant deadline = clock_.now() + TopicWatch::interval;
      const Result<client::Fetched> fetched = co_await input_.poll(deadline);
      if (!fetched || fetched->error_code != protocol::ErrorCode::none) break;
    }
  }
}

bool PartitionTask::is_topic_recreated() const {
  const client::ClusterClient& cluster = services_->cluster;
  const TopicIds& ids = state_->topic_ids;
  // The takeover may have found a newer input than the one whose partition count was checked.
  return is_recreated(ids.input, cluster.topic_id(options_.owner.input.topic)) ||
         is_recreated(ids.input, services_->topics.input_id()) ||
         is_recreated(ids.snapshots, cluster.topic_id(options_.owner.snapshots.topic));
}

asio::awaitable<PartitionTask::Next> PartitionTask::fetch() {
  reporter_.release(PartitionPhase::blocked);  // a timer of the wall clock may no longer be due
  publish_position();
  if (folder_.watch().needs_report() && input_.is_at_stable_end())
    co_await folder_.watch().report_open_transaction();
  Instant deadline =
      std::min({schedule_.flush_time(), topics_checked_at_ + services_->topics.period(),
                folder_.wake_time(), services_->downstream.next_look()});
  const bool is_idle = input_.is_at_stable_end() && !steps_.has_work();
  if (is_idle) {
    failures_.forget();
    reporter_.note_idle();
  } else {
    reporter_.note_waiting("input");
  }
  if (!is_idle || input_.position().offset < input_.high_watermark())
    deadline = std::min(deadline, clock_.now() + std::chrono::seconds(1));
  const Result<client::Fetched> fetched = co_await input_.poll(deadline);
  if (!fetched) co_return after(fetched.error(), {EventCause::fetch_failed});
  if (fetched->error_code == protocol::ErrorCode::offset_out_of_range)
    co_return co_await handle_missing_records(fetched->truncation);
  if (fetched->error_code != protocol::ErrorCode::none)
    co_return after_fetch_error(fetched->error_code);
  folding_since_ = clock_.now();
  co_return Next::go_on;
}

PartitionTask::Next PartitionTask::after_fetch_error(protocol::ErrorCode code) {
  Error error = client::error_of("Fetch of " + to_string(options_.owner.input), code);
  // The next lookup finds out whether a missing topic stays missing.
  if (protocol::is_retriable(code)) error.kind = ErrorKind::stalled;
  return after(error, {EventCause::fetch_failed});
}

asio::awaitable<PartitionTask::Next> PartitionTask::reread(bool is_ahead) {
  WaitingRecords& waiting = steps_.gate().waiting();
  const WaitingRecords::Offsets wanted = waiting.wanted();
  if (!is_ahead) reporter_.note_waiting("earlier input");
  const Instant deadline = clock_.now() + std::chrono::seconds(1);
  const Result<client::Fetched> fetched = co_await input_.reread(waiting, deadline);
  steps_.after_reading(input_.position());
  if (!steps_.gate().needs_reading() || waiting.wanted().begin != wanted.begin) {
    if (!is_ahead && !steps_.has_work()) reporter_.note_progress();
    folder_.watch().reset();
    co_return Next::go_on;
  }
  if (is_ahead) co_return Next::back_off;
  if (!fetched) co_return after(fetched.error(), {EventCause::fetch_failed});
  if (fetched->error_code == protocol::ErrorCode::none) {
    if (fetched->high_watermark < 0 || fetched->high_watermark >= wanted.end) co_return Next::go_on;
    input_.return_to(input_.position());  // its leader epoch tells whether the log was truncated
    co_return co_await fetch();
  }
  if (fetched->error_code != protocol::ErrorCode::offset_out_of_range)
    co_return after_fetch_error(fetched->error_code);
  if (is_topic_recreated()) co_return Next::take_over;
  const bool is_owner = co_await is_still_owner();
  if (!is_owner) co_return Next::take_over;
  co_return after_reset(co_await reset_waiting_records(context_, folder_, wanted.begin));
}

// `is_ahead` during a flush. Otherwise the slice gives way to the next flush, also in the queue.
asio::awaitable<PartitionTask::Next> PartitionTask::fold_slice(bool is_ahead) {
  if (is_stopping()) co_return Next::go_on;
  input_.refill();
  WallTimes wall = input_.wall_times();
  const bool begins_flush = !steps_.has_work();
  publish_position();
  reporter_.note_waiting(is_ahead ? "a flush to commit" : "a free thread");
  const Instant deadline = is_ahead ? clock_.now() + TopicWatch::interval : next_flush_time();
  const std::optional<StepResult> result = co_await folder_.fold_slice(wall, deadline);
  if (begins_flush) schedule_.note_first_step(folder_.job().began_at());
  if (is_ahead && result && result != StepResult::applied) co_return Next::back_off;
  if (result == StepResult::blocked) co_return co_await after_blocked_step();
  if (result) reporter_.release(PartitionPhase::blocked);
  if (result == StepResult::needs_flush) schedule_.request();
  if (result == StepResult::bad) co_return after_bad_step();
  // A step that has not moved the position was a timer.
  if (folder_.watch().needs_report() && result == StepResult::applied &&
      (input_.has_records() || steps_.has_due_timer(wall)))
    co_await folder_.watch().report_timers(steps_.next_timer_ms());
  co_return Next::go_on;
}

// What came before a step that has failed is committed first, and then it is tried once more.
bool PartitionTask::commits_earlier_steps() {
  if (input_.position() == schedule_.last().position && !steps_.has_work()) return false;
  schedule_.request();
  return true;
}

asio::awaitable<PartitionTask::Next> PartitionTask::after_blocked_step() {
  if (commits_earlier_steps()) {
    reporter_.release(PartitionPhase::blocked);
    co_return Next::go_on;
  }
  reporter_.hold(PartitionPhase::blocked, steps_.problem());
  if (input_.has_records()) input_.pause();
  if (clock_.now() >= lag_checked_at_ + paused_lag_interval) {
    lag_checked_at_ = clock_.now();
    co_await input_.refresh_high_watermark();
  }
  co_return Next::back_off;
}

PartitionTask::Next PartitionTask::after_bad_step() {
  if (commits_earlier_steps()) return Next::go_on;
  if (options_.on_bad_record != BadRecordPolicy::pause)
    return after(Error{ErrorKind::refused, to_string(steps_.problem())}, steps_.problem());
  activity_ = Activity::paused;
  input_.suspend();
  reporter_.set_phase(PartitionPhase::paused);
  ProcessorEvent event = steps_.problem();
  event.action = EventAction::paused;
  reporter_.warn(event, options_.owner.input.partition);
  return Next::go_on;
}

asio::awaitable<PartitionTask::Next> PartitionTask::stay_paused() {
  co_await input_.refresh_high_watermark();
  publish_position();
  reporter_.note_idle();
  co_await sleep(std::min(paused_lag_interval, schedule_.flush_time() - clock_.now()));
  co_return Next::go_on;
}

asio::awaitable<PartitionTask::Next> PartitionTask::handle_missing_records(
    std::optional<client::Truncation> truncation) {
  // Lost records do no harm unless they were committed. A new takeover drops the uncommitted ones,
  // and comes back here if the committed position is gone too.
  if (truncation) ++services_->counters.truncations;
  if (input_.has_moved_since_seek() || steps_.has_work() || is_topic_recreated()) {
    if (truncation || !steps_.has_work()) co_return Next::take_over;
    co_return co_await flush(false);
  }
  const bool is_owner = co_await is_still_owner();
  if (!is_owner) co_return Next::take_over;
  co_return after_reset(co_await reset_input(context_, folder_, *store_, truncation));
}

// The records that a stale owner misses are not lost if its successor has folded them.
asio::awaitable<bool> PartitionTask::is_still_owner() {
  if (is_lost_ || !services_->is_confirmed()) co_return false;
  const Result<void> confirmed = co_await store_->confirm_ownership();
  co_return confirmed.ok();
}

PartitionTask::Next PartitionTask::after_reset(const Result<void>& reset) {
  if (!reset) return after(reset.error(), reporter_.take_failure(EventCause::lookup_failed));
  schedule_.request();
  return Next::go_on;
}

PartitionTask::Next PartitionTask::after(const Error& error, const ProcessorEvent& cause) {
  if (is_retriable(error)) {
    reporter_.note_busy();
    reporter_.warn(cause.cause, error);
    return Next::back_off;
  }
  fail(Error{error.kind, to_string(options_.owner.input) + ": " + error.text}, cause);
  return Next::take_over;
}

void PartitionTask::fail(Error error, ProcessorEvent cause) {
  if (is_abandoned_) return;
  if (cause.action == EventAction::reported) cause = {cause.cause, error.text, EventAction::failed};
  cause.partition = options_.owner.input.partition;
  stop_cause_ = std::move(cause);
  failure_ = std::move(error);
}

bool PartitionTask::fail_if_refused() {
  const std::optional<ProcessorEvent>& refusal = services_->deployment.refusal()
                                                     ? services_->deployment.refusal()
                                                     : services_->topics.refusal();
  if (refusal) fail(Error{ErrorKind::refused, to_string(*refusal)}, *refusal);
  return refusal.has_value();
}

}  // namespace fencepost::fencing

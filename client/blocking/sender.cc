#include "client/blocking/sender.h"

#include <algorithm>
#include <utility>

#include "client/blocking/statuses.h"

namespace fencepost::client {

namespace {

constexpr const char* resend_advice = "the result of each record says whether to send it again";
// The first begin() needs a few round trips, even if send() must never block.
constexpr Duration begin_time_min = std::chrono::seconds(2);

Problem problem_of_sends(const ProducerOutcome& outcome, bool is_transactional) {
  Problem problem = problem_of(is_transactional ? Scope::transaction : Scope::record, outcome);
  if (!outcome.refused_records.empty()) {
    const RefusedRecord& first = outcome.refused_records.front();
    problem.detail += "; the broker refused record " + std::to_string(first.index) +
                      " for that partition, counting from 0" +
                      (first.reason.empty() ? "" : ": " + first.reason);
  }
  if (!is_transactional) {
    problem.may_have_happened = !needs_repair(problem.cause);
    problem.remedy = resend_advice;
  } else if (outcome.verdict == Verdict::fenced &&
             outcome.error_code != protocol::ErrorCode::invalid_producer_epoch) {
    problem.scope = Scope::client;
  } else if (needs_repair(problem.cause)) {
    problem.remedy = "abort the transaction, and correct this before trying again";
  }
  return problem;
}

}  // namespace

Sender::Sender(Runtime& runtime)
    : runtime_(runtime),
      settings_(runtime.settings().sender),
      is_transactional_(settings_.producer.transactional_id.has_value()),
      producer_(runtime.executor(), runtime.cluster(), settings_.producer),
      pipeline_(producer_.pipeline()),
      router_(runtime),
      // A commit retries first its batches and then EndTxn, and each last attempt needs a lookup.
      step_time_max_(2 * settings_.producer.pipeline.delivery_timeout +
                     4 * runtime.settings().cluster.connection.request_timeout),
      end_(runtime.failure()) {}

void Sender::note_failure(const Problem& problem) {
  if (problem.scope == Scope::client && !end_) end_ = problem;
  if (!*failure_) *failure_ = problem;
}

void Sender::take_pipeline_failure() {
  if (is_transactional_ && !is_open_) return;
  if (const auto outcome = is_transactional_ ? pipeline_.failure() : pipeline_.take_failure())
    note_failure(problem_of_sends(*outcome, is_transactional_));
}

Failure Sender::take_turn(Lock& lock, Instant deadline) {
  if (!runtime_.wait(lock, deadline, [this] { return !is_step_awaited_; }))
    return runtime_.timed_out("another thread is still in begin(), commit() or abort()", deadline);
  return end_ ? end_ : runtime_.failure();
}

Failure Sender::need_transaction(const char* call) {
  take_pipeline_failure();
  if (is_open_) return end_ ? end_ : *failure_;
  return wrong_call(
      std::string(call) + " was called outside of a transaction",
      is_transactional_ ? "call begin() first" : "set transactional.id, or call flush()");
}

Failure Sender::flush(Lock& lock, std::optional<Duration> timeout) {
  if (end_ || runtime_.failure()) return end_ ? end_ : runtime_.failure();
  const Instant begin = runtime_.now();
  const std::shared_ptr<Failure> failure = failure_;
  const Instant deadline = begin + timeout.value_or(step_time_max_);
  const bool is_routed =
      runtime_.wait(lock, deadline, [&] { return !unrouted_.has_any_from(begin); });
  const std::uint64_t mark = pipeline_.mark();
  pipeline_.end_linger();
  if (!is_routed || !runtime_.wait(lock, deadline, [&] { return pipeline_.is_settled(mark); })) {
    Problem problem = runtime_.timed_out("not all records were acknowledged in time", begin);
    problem.may_have_happened = is_closing_ ? pipeline_.has_sent() : !timeout;
    return problem;
  }
  take_pipeline_failure();
  if (!is_open_ && *failure && failure == failure_) failure_ = std::make_shared<Failure>();
  if (end_ || !*failure || is_closing_ || next_step_of(**failure) != NextStep::retry)
    return end_ ? end_ : *failure;
  // The failed record is gone, so a second flush() would succeed without it.
  Problem problem = **failure;
  problem.may_have_happened = true;
  problem.remedy = resend_advice;
  return problem;
}

asio::awaitable<void> Sender::track(asio::awaitable<Failure> step,
                                    std::shared_ptr<std::optional<Failure>> result) {
  Failure failure = co_await std::move(step);
  is_step_running_ = false;
  result->emplace(std::move(failure));
}

std::optional<Failure> Sender::run_step(Lock& lock, asio::awaitable<Failure> step, Instant deadline,
                                        const Meanwhile& meanwhile) {
  const auto result = std::make_shared<std::optional<Failure>>();
  is_step_awaited_ = true;
  if (runtime_.wait(lock, deadline, [this] { return !is_step_running_; })) {
    is_step_running_ = true;
    runtime_.spawn(track(std::move(step), result));
    if (meanwhile) {
      const Duration left = deadline - runtime_.now();
      is_step_awaited_ = false;
      meanwhile();
      is_step_awaited_ = true;
      deadline = runtime_.now() + left;
    }
    runtime_.wait(lock, deadline, [&result] { return result->has_value(); });
  }
  is_step_awaited_ = false;
  runtime_.monitor()->notify();
  return *result;
}

asio::awaitable<Failure> Sender::open_transaction(Instant deadline) {
  ProducerOutcome outcome;
  if (std::exchange(needs_init_, false)) {
    const std::function<bool()> is_late = [this, deadline] { return runtime_.now() >= deadline; };
    outcome = co_await producer_.init(is_late);
    if (!outcome.ok()) needs_init_ = true;
    fence_event_ = runtime_.host().event_number();
  }
  if (outcome.ok() && !producer_.is_in_transaction()) outcome = co_await producer_.begin();
  if (outcome.verdict == Verdict::fenced && !needs_init_) end_ = problem_of(Scope::client, outcome);
  co_return end_ || outcome.ok() ? end_ : problem_of(Scope::call, outcome);
}

Failure Sender::prepare(Lock& lock, Instant begin) {
  const Instant deadline = begin + std::max(settings_.block_max, begin_time_min);
  if (std::optional<Failure> result = run_step(lock, open_transaction(deadline), deadline))
    return *result;
  return runtime_.timed_out("InitProducerId did not succeed within max.block.ms", begin);
}

Failure Sender::restart(Lock& lock) {
  // An InitProducerId that has outlasted the last call is as good as a new one.
  if (std::exchange(end_, std::nullopt) || is_open_) needs_init_ = true;
  is_open_ = false;
  failure_->reset();
  return prepare(lock, runtime_.now());
}

Failure Sender::init(Lock& lock) {
  const Instant begin = runtime_.now();
  if (Failure failure = take_turn(lock, begin + settings_.block_max)) return failure;
  if (!is_transactional_) return wrong_call("init() needs the setting transactional.id");
  return is_open_ ? Failure() : prepare(lock, begin);
}

Failure Sender::begin(Lock& lock) {
  const Instant begin = runtime_.now();
  if (Failure failure = take_turn(lock, begin + settings_.block_max)) return failure;
  if (!is_transactional_) return wrong_call("begin() needs the setting transactional.id");
  if (is_open_) return wrong_call("a transaction is open already", "commit or abort it first");
  // A send() between two transactions has lost its record.
  if (*failure_) return *std::exchange(failure_, std::make_shared<Failure>());
  Failure failure = prepare(lock, begin);
  is_open_ = !failure;
  transaction_ = {};
  if (is_open_ && *failure_) (*failure_)->scope = Scope::transaction;
  return failure;
}

asio::awaitable<Failure> Sender::judge(asio::awaitable<ProducerOutcome> step) {
  const ProducerOutcome outcome = co_await std::move(step);
  if (outcome.ok()) co_return Failure();
  Problem problem = producer_.is_in_transaction() ? problem_of_sends(outcome, true)
                                                  : problem_of(Scope::client, outcome);
  problem.may_have_happened = outcome.verdict == Verdict::unknown_outcome;
  co_return problem;
}

Failure Sender::run_in_transaction(Lock& lock, asio::awaitable<ProducerOutcome> step,
                                   bool is_commit, const Meanwhile& meanwhile) {
  const Instant begin = runtime_.now();
  const std::optional<Failure> result =
      run_step(lock, judge(std::move(step)), begin + step_time_max_, meanwhile);
  is_open_ = result && producer_.is_in_transaction();
  if (result && !*result) {
    if (is_commit) committed_at_ = runtime_.now();
    return {};
  }
  Problem problem =
      result ? **result
             : runtime_.timed_out("the transaction's last requests did not finish in time", begin);
  if (!result) problem.scope = Scope::client;
  problem.may_have_happened = is_commit && (!result || problem.may_have_happened);
  if (problem.may_have_happened)
    problem.remedy =
        "the transaction may have committed; call init() on a new producer with "
        "this transactional.id, and then read the topic";
  note_failure(problem);
  return problem;
}

Failure Sender::commit(Lock& lock, const Meanwhile& meanwhile) {
  // Unrouted records expire, and try_send() adds none while this thread has its turn.
  if (Failure failure = take_turn(lock, runtime_.now() + step_time_max_)) return failure;
  if (is_open_ && unrouted_.size() > 0) {
    is_step_awaited_ = true;
    if (!runtime_.wait(lock, runtime_.now() + step_time_max_,
                       [this] { return unrouted_.size() == 0; }))
      unrouted_.fail_all(runtime_.timed_out("a record has no partition yet", runtime_.now()));
    is_step_awaited_ = false;
    runtime_.monitor()->notify();
  }
  if (is_open_ && transaction_.has_unstored_input && transaction_.offsets.empty() &&
      transaction_.first_output != 0)
    note_failure(
        wrong_call("the transaction has no offsets: with enable.auto.offset.store=false, "
                   "positions() has only those of store_offset()",
                   "call abort(), and store the offsets or use begin(consumer)"));
  if (is_open_ && runtime_.monitor()->current_thread()->has_unfinished_batch)
    note_failure(unfinished_batch());
  Failure failure = need_transaction("commit()");
  if (!failure) {
    failure = check_loops();
    if (failure) note_failure(*failure);
  }
  if (!failure) failure = run_in_transaction(lock, flush_and_commit(), true, meanwhile);
  report_commit(failure);
  return failure ? check_epoch(lock, *failure) : failure;
}

// TransactionalProducer::commit() would take a leader's word that this producer is fenced.
asio::awaitable<ProducerOutcome> Sender::flush_and_commit() {
  ProducerOutcome flushed = co_await pipeline_.flush();
  if (!flushed.ok()) co_return flushed;
  co_return co_await producer_.commit();
}

// A leader refuses an old epoch both after a successor's start and after a transaction timeout.
// Only the coordinator knows which it was, and it says so when it is asked to abort (KIP-588).
Failure Sender::check_epoch(Lock& lock, Problem problem) {
  if (end_ || !is_open_ || problem.code != protocol::ErrorCode::invalid_producer_epoch ||
      !producer_.is_in_transaction())
    return problem;
  if (Failure failure = run_in_transaction(lock, producer_.abort_or_fence(), false)) return failure;
  is_open_ = true;
  return problem;
}

Failure Sender::abort(Lock& lock, bool may_defer) {
  Failure failure = take_turn(lock, runtime_.now() + step_time_max_);
  if (failure || !is_transactional_) return failure;
  // For another thread that is in flush().
  note_failure({Scope::transaction, Cause::aborted, "the transaction was aborted"});
  unrouted_.fail_all(**failure_);
  if (!producer_.is_in_transaction()) is_open_ = false;  // check_epoch() has aborted it
  if (is_open_)
    failure = run_in_transaction(
        lock, may_defer ? producer_.abort_or_defer() : producer_.abort_or_fence(), false);
  if (!failure) report_abort();
  failure_ = std::make_shared<Failure>();
  return failure;
}

Failure Sender::close(Lock& lock, Duration timeout) {
  const Instant deadline = runtime_.now() + timeout;
  is_closing_ = true;
  runtime_.set_cutoff(deadline);
  Failure failure;
  if (!runtime_.wait(lock, deadline, [this] { return !is_step_awaited_; }))
    failure = Problem{.detail = "close() has cut short the call of another thread",
                      .may_have_happened = true};
  else if (!runtime_.monitor()->is_closed() && !end_)
    failure = is_open_ ? abort(lock) : flush(lock);
  else if (!runtime_.monitor()->is_closed() && !is_transactional_)
    failure = *failure_;
  runtime_.stop(lock);
  end_ = runtime_.failure();
  unrouted_.fail_all(
      {Scope::client, Cause::closed,
       "the record was not sent, because the producer was closed before it had metadata" +
           runtime_.cluster().last_failure({}),
       "create a new one"});
  reports_.abandon();
  return after_closing(std::move(failure), is_transactional_
                                               ? "the transaction will not commit"
                                               : "at least one record was not written");
}

void Sender::add_to(Health& health) const {
  if (end_)
    health.status =
        status_of(Problem{end_->scope, end_->cause, end_->detail, end_->remedy, end_->code});
  const Instant progressed_at =
      is_transactional_ ? committed_at_ : std::max(committed_at_, pipeline_.acknowledged_at());
  health.since_progress = std::max(health.since_progress, runtime_.now() - progressed_at);
  if (is_open_ || pipeline_.buffered_records() + unrouted_.size() > 0) health.has_backlog = true;
}

}  // namespace fencepost::client

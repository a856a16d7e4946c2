// The offsets enter the transaction while the handler runs, under the generation that assigned
// them, and EndTxn waits for the group's consent. From then on a successor cannot read them until
// the transaction has ended (KIP-447). The next batch is decoded during the commit. After any
// failure the session ends the transaction, and goes back to the resume positions.
#include "client/exactly_once_session.h"

#include <algorithm>
#include <exception>
#include <optional>

#include "client/blocking/receiver.h"
#include "client/blocking/sender.h"
#include "client/blocking/statuses.h"
#include "protocol/base/check.h"

namespace fencepost::client {

namespace {

// Positions that have only passed markers or aborted records are committed after this long.
constexpr Duration idle_commit_delay = milliseconds(200);
constexpr Duration session_leave_timeout = std::chrono::seconds(5);
// After stop(), the last transaction gets this long. Giving it up is safe: the coordinator or a
// successor ends it. With the time to leave, that is within the 30 s that Kubernetes allows.
constexpr Duration session_stop_timeout = std::chrono::seconds(20);
// Batches grow while the handler needs less than this, so that a slow one does not time out.
constexpr Duration handler_time_aim = milliseconds(100);
constexpr std::size_t first_batch_records_max = 500;
// Every transaction costs at least two round trips. So if the handler has time to spare and the
// transaction is quick, its size grows by this factor, besides being doubled.
constexpr int quick_growth = 4;
constexpr Duration quick_transaction_time = milliseconds(250);

}  // namespace

class ExactlyOnceSession::State {
 public:
  State(std::vector<std::string> topics, const ClientOptions& options, Signals signals)
      : topics_(std::move(topics)),
        stops_on_signals_(signals == Signals::stop),
        runtime_(options, ClientRole::session) {}
  ~State() {
    Lock lock = runtime_.enter();
    runtime_.stop(lock);
  }

  Failure run(const Handler& handler);
  [[nodiscard]] const Runtime& runtime() const { return runtime_; }
  void stop() {
    const Lock lock = runtime_.enter();
    note_stop();
  }
  Statistics statistics() {
    const Lock lock = runtime_.enter();
    Statistics all = runtime_.statistics();
    sender_.add_to(all);
    receiver_.assignment().add_to(all);
    return all;
  }

  Health health() {
    const Lock lock = runtime_.enter();
    Health health = runtime_.health();
    receiver_.add_to(health);
    // The session revives its producer by itself.
    const Status status = health.status;
    sender_.add_to(health);
    health.status = !status || health.membership == Membership::member
                        ? status
                        : status_of(Problem{.detail = "the session has not joined its group"});
    return health;
  }

 private:
  Failure process_batches(Lock& lock, const Handler& handler);
  Failure transact(Lock& lock, const Handler& handler, const std::vector<CommittedOffset>& offsets);
  void call_handler(Lock& lock, const Handler& handler);
  Failure recover(Lock& lock, const Problem& problem);
  BatchWriter& next_batch();
  void rewind();
  void back_off(Lock& lock);
  void note_stop() {
    if (std::exchange(is_stopping_, true)) return;
    cutoff_ = runtime_.now() + (is_working_ ? session_stop_timeout : Duration());
    runtime_.set_cutoff(cutoff_);
    receiver_.wake();
  }

  std::vector<std::string> topics_;
  bool stops_on_signals_;
  Runtime runtime_;
  Sender sender_{runtime_};
  Receiver receiver_{runtime_};
  Batch batch_;
  std::optional<BatchWriter> writer_;  // while batch_ is being filled
  Failure read_failure_;               // during the last commit
  std::size_t records_max_ = first_batch_records_max;
  std::optional<Backoff> backoff_;  // while transactions keep failing
  Instant cutoff_{};                // after stop()
  std::exception_ptr thrown_;       // by the handler
  bool has_time_to_spare_ = false;  // the handler, with the last batch
  bool has_run_ = false;
  bool is_working_ = false;
  bool is_stopping_ = false;
};

Failure ExactlyOnceSession::State::run(const Handler& handler) {
  Lock lock = runtime_.enter();
  if (runtime_.failure()) return runtime_.failure();
  if (topics_.empty() || !handler)
    return wrong_call("a session needs at least one topic and a handler");
  if (std::exchange(has_run_, true)) return wrong_call("the session is running already");
  if (stops_on_signals_)
    if (const Result<void> set = runtime_.host().on_stop_signal([this] { note_stop(); }); !set)
      return problem_of(Scope::client, set.error());
  // This ends the transaction of a predecessor, which would hold up the offsets.
  Failure failure = sender_.init(lock);
  is_working_ = true;
  if (!failure) failure = receiver_.subscribe(lock, topics_, {});
  if (!failure) failure = process_batches(lock, handler);
  if (failure && failure->cause == Cause::passing && is_stopping_) failure.reset();
  runtime_.set_cutoff(Instant::max());
  if (const Failure left = receiver_.leave(lock, session_leave_timeout))
    runtime_.cluster().warn("leaving", status_of(left).text, WarningCause::closing);
  runtime_.stop(lock);
  if (thrown_) std::rethrow_exception(thrown_);
  return failure;
}

Failure ExactlyOnceSession::State::process_batches(Lock& lock, const Handler& handler) {
  while (!is_stopping_) {
    Failure unread = std::exchange(read_failure_, std::nullopt);
    if (!unread) unread = receiver_.poll(lock, next_batch(), idle_commit_delay);
    writer_.reset();
    if (unread) return unread;
    const std::vector<CommittedOffset> offsets = receiver_.assignment().delivered_positions(true);
    if (receiver_.assignment().orphaned()) {
      rewind();
      continue;
    }
    if (offsets.empty() && batch_.empty()) continue;
    const std::size_t size = batch_.size();
    const Instant begin = runtime_.now();
    has_time_to_spare_ = false;
    if (const Failure failure = transact(lock, handler, offsets)) {
      if (size > 0) records_max_ = std::min(records_max_, size) / 2;
      if (Failure lasting = recover(lock, *failure)) return lasting;
      continue;
    }
    receiver_.assignment().note_committed(offsets);
    if (has_time_to_spare_ && !backoff_ && runtime_.now() < begin + quick_transaction_time)
      records_max_ *= quick_growth;
    backoff_.reset();
  }
  return {};
}

Failure ExactlyOnceSession::State::transact(Lock& lock, const Handler& handler,
                                            const std::vector<CommittedOffset>& offsets) {
  CHECK(!sender_.is_open() && !writer_ && !thrown_);
  if (Failure failure = sender_.begin(lock)) return failure;
  int handlings = 0;
  const auto handle = [&] {
    ++handlings;
    if (!batch_.empty()) call_handler(lock, handler);
  };
  if (Failure failure = sender_.send_offsets(lock, offsets, receiver_.group_metadata(), handle)) {
    // The other input topics go on without a deleted one.
    if (failure->cause == Cause::missing) failure->cause = Cause::aborted;
    return failure;
  }
  CHECK(handlings == 1);  // offsets without output would skip the batch
  return sender_.commit(lock, [&] {
    CHECK(!thrown_);
    read_failure_ = receiver_.read_ahead(
        lock, next_batch(), [this] { return is_stopping_ || !sender_.is_step_running(); });
  });
}

BatchWriter& ExactlyOnceSession::State::next_batch() {
  records_max_ =
      std::clamp<std::size_t>(records_max_, 1, runtime_.settings().receiver.poll_records_max);
  const std::size_t bytes_max = std::max(
      BatchWriter::default_bytes_max, runtime_.settings().receiver.fetcher.buffered_bytes_max / 2);
  if (!writer_) return writer_.emplace(batch_, records_max_, bytes_max);
  writer_->set_records_max(records_max_);
  return *writer_;
}

void ExactlyOnceSession::State::rewind() {
  writer_.reset();
  receiver_.assignment().rewind(true);
  CHECK(!sender_.is_open() && !receiver_.assignment().has_uncommitted());
}

void ExactlyOnceSession::State::call_handler(Lock& lock, const Handler& handler) {
  Transaction transaction(sender_);
  const Instant begin = runtime_.clock().now();
  thrown_ = run_unlocked(lock, [&] { handler(batch_, transaction); });
  if (thrown_) sender_.note_failure(wrong_call("the handler threw an exception"));
  // The work of a slow handler still gets its chance to commit.
  if (is_stopping_)
    runtime_.set_cutoff(std::max(cutoff_, runtime_.now() + std::chrono::seconds(3)));
  const Duration taken = runtime_.clock().now() - begin;
  has_time_to_spare_ = taken * quick_growth < handler_time_aim && batch_.size() == records_max_;
  if (taken < handler_time_aim && batch_.size() == records_max_) records_max_ *= 2;
  if (taken > 10 * handler_time_aim) records_max_ = batch_.size() / 2;
}

// If the abort fails, or a commit's outcome is unknown, InitProducerId ends the transaction one way
// or the other. The committed offsets then say which.
Failure ExactlyOnceSession::State::recover(Lock& lock, const Problem& problem) {
  const bool is_final = (needs_repair(problem.cause) && problem.scope != Scope::client) || thrown_;
  if (is_final) note_stop();
  if (!is_final)
    runtime_.cluster().warn("transaction", "going back to the committed offsets: " + problem.detail,
                            WarningCause::transaction);
  Failure failure = sender_.abort(lock, true);
  while (failure) {
    failure = sender_.restart(lock);
    if (!failure || needs_repair(failure->cause) || runtime_.failure() || is_stopping_) break;
    back_off(lock);
  }
  if (is_final || failure) return is_final ? problem : failure;
  rewind();
  back_off(lock);
  return {};
}

void ExactlyOnceSession::State::back_off(Lock& lock) {
  if (!backoff_)
    backoff_.emplace(RetryPolicy{.backoff_first = milliseconds(20)}, runtime_.now(),
                     runtime_.cluster().seed());
  runtime_.wait(lock, backoff_->next(runtime_.now()), [this] { return is_stopping_; });
}

ExactlyOnceSession::ExactlyOnceSession(std::vector<std::string> topics,
                                       const ClientOptions& options, Signals signals)
    : state_(std::make_unique<State>(std::move(topics), options, signals)) {}

ExactlyOnceSession::~ExactlyOnceSession() = default;

Status ExactlyOnceSession::run(const Handler& handler) {
  return state_->runtime().report(state_->run(handler));
}

void ExactlyOnceSession::stop() {
  state_->stop();
}

Statistics ExactlyOnceSession::statistics() const {
  return state_->statistics();
}

Health ExactlyOnceSession::health() const {
  return state_->health();
}

void Transaction::send(const OutgoingRecord& record) {
  Lock lock = sender_.runtime().enter();
  sender_.send(lock, record, nullptr);
}

void Transaction::abort() {
  const Lock lock = sender_.runtime().enter();
  sender_.note_failure(
      {Scope::transaction, Cause::aborted, "the handler has aborted its transaction"});
}

}  // namespace fencepost::client

// The offsets enter the transaction before the handler runs, under the generation that assigned
// them. From then on a successor cannot read them until the transaction has ended (KIP-447). After
// any failure the session ends the transaction, and trusts only the offsets that the coordinator
// has.
#include "client/exactly_once_session.h"

#include <algorithm>
#include <asio/signal_set.hpp>
#include <csignal>
#include <exception>
#include <optional>

#include "client/blocking/receiver.h"
#include "client/blocking/sender.h"
#include "client/blocking/statuses.h"

namespace fencepost::client {

namespace {

// Positions that have only passed markers or aborted records are committed after this long.
constexpr Duration idle_commit_delay = milliseconds(200);
constexpr Duration session_leave_timeout = std::chrono::seconds(5);
// Batches grow while the handler needs less than this, so that a slow one does not time out.
constexpr Duration handler_time_aim = milliseconds(100);
constexpr std::size_t first_batch_records_max = 500;

}  // namespace

class ExactlyOnceSession::State {
 public:
  State(std::vector<std::string> topics, const ClientOptions& options, Signals signals)
      : topics_(std::move(topics)),
        stops_on_signals_(signals == Signals::stop),
        runtime_(options, ClientRole::session) {}
  ~State() {
    Lock lock = runtime_.monitor()->enter();
    runtime_.stop(lock);
  }

  Status run(const Handler& handler);
  void stop() {
    const Lock lock = runtime_.monitor()->enter();
    note_stop();
  }

 private:
  Status process_batches(Lock& lock, const Handler& handler);
  Status transact(Lock& lock, const Handler& handler, const std::vector<CommittedOffset>& offsets);
  void call_handler(Lock& lock, const Handler& handler);
  Status recover(Lock& lock, const Status& failure);
  void note_stop() {
    is_stopping_ = true;
    receiver_.wake();
  }

  std::vector<std::string> topics_;
  bool stops_on_signals_;
  Runtime runtime_;
  Sender sender_{runtime_};
  Receiver receiver_{runtime_};
  Batch batch_;
  std::size_t records_max_ = first_batch_records_max;
  std::optional<Instant> failing_since_;
  std::exception_ptr thrown_;  // by the handler
  bool has_run_ = false;
  bool is_stopping_ = false;
};

Status ExactlyOnceSession::State::run(const Handler& handler) {
  Lock lock = runtime_.monitor()->enter();
  if (!runtime_.status()) return runtime_.status();
  if (topics_.empty() || !handler)
    return failed(NextStep::fix, "a session needs at least one topic and a handler");
  if (std::exchange(has_run_, true)) return failed(NextStep::fix, "the session is running already");
  if (stops_on_signals_) runtime_.host().on_stop_signal([this] { note_stop(); });
  // This ends the transaction of a predecessor, which would hold up the offsets.
  Status status = sender_.init(lock, [this] { return is_stopping_; });
  if (status.ok()) status = receiver_.subscribe(lock, topics_, {});
  if (status.ok()) status = process_batches(lock, handler);
  if (status.next == NextStep::retry && is_stopping_) status = {};
  if (const Status left = receiver_.leave(lock, session_leave_timeout); !left)
    runtime_.cluster().warn("leaving", left.text);
  runtime_.stop(lock);
  if (thrown_) std::rethrow_exception(thrown_);
  return status;
}

Status ExactlyOnceSession::State::process_batches(Lock& lock, const Handler& handler) {
  while (!is_stopping_) {
    records_max_ =
        std::clamp<std::size_t>(records_max_, 1, runtime_.settings().receiver.poll_records_max);
    if (Status polled = receiver_.poll(lock, batch_, idle_commit_delay, records_max_); !polled)
      return polled;
    const std::vector<CommittedOffset> offsets = receiver_.assignment().positions(true);
    if (offsets.empty() && batch_.empty()) continue;
    const Status status = transact(lock, handler, offsets);
    if (status.ok()) {
      receiver_.assignment().note_committed(offsets);
      failing_since_.reset();
    } else if (Status recovered = recover(lock, status); !recovered) {
      return recovered;
    }
  }
  return {};
}

Status ExactlyOnceSession::State::transact(Lock& lock, const Handler& handler,
                                           const std::vector<CommittedOffset>& offsets) {
  // The lock has been held since the poll, so this is the generation that the records came under.
  const GroupMetadata group = receiver_.metadata_for(offsets);
  if (group.generation == unknown_generation)
    return failed(NextStep::abort, "the member has lost its partitions");
  if (Status begun = sender_.begin(lock); !begun) return begun;
  if (Status staged = sender_.commit_offsets(lock, group, offsets); !staged) return staged;
  if (!batch_.empty()) call_handler(lock, handler);
  return sender_.commit(lock);
}

void ExactlyOnceSession::State::call_handler(Lock& lock, const Handler& handler) {
  Transaction transaction(sender_);
  const Instant begin = runtime_.clock().now();
  lock.unlock();
  try {
    handler(batch_, transaction);
  } catch (...) {
    thrown_ = std::current_exception();
  }
  lock.lock();
  if (thrown_) sender_.note_failure(failed(NextStep::fix, "the handler threw an exception"));
  const Duration taken = runtime_.clock().now() - begin;
  if (taken < handler_time_aim && batch_.size() == records_max_) records_max_ *= 2;
  if (taken > 10 * handler_time_aim) records_max_ = batch_.size() / 2;
}

// If the abort fails, or a commit's outcome is unknown, InitProducerId ends the transaction one way
// or the other. The committed offsets then say which.
Status ExactlyOnceSession::State::recover(Lock& lock, const Status& failure) {
  const bool is_final = failure.next == NextStep::fix || thrown_;
  Status ended = sender_.abort_or_defer(lock);
  const Instant begin = failing_since_.value_or(runtime_.clock().now());
  failing_since_ = begin;
  while (!ended) {
    ended = sender_.init(lock, [this, is_final] { return is_stopping_ || is_final; });
    if (ended.next != NextStep::retry || is_stopping_ || is_final) break;
    runtime_.monitor()->wait(lock, milliseconds(100), [this] { return is_stopping_; });
  }
  if (is_final) return failure;
  if (!ended) return ended;
  runtime_.cluster().warn("transaction", "going back to the committed offsets: " +
                                             failure.text.substr(0, failure.text.rfind(';')));
  receiver_.assignment().rewind();
  if (!batch_.empty()) records_max_ = std::min(records_max_, batch_.size()) / 2;
  const Duration pause =
      std::clamp((runtime_.clock().now() - begin) / 2, milliseconds(20), milliseconds(1000));
  runtime_.monitor()->wait(lock, pause, [this] { return is_stopping_; });
  return {};
}

ExactlyOnceSession::ExactlyOnceSession(std::vector<std::string> topics,
                                       const ClientOptions& options, Signals signals)
    : state_(std::make_unique<State>(std::move(topics), options, signals)) {}

ExactlyOnceSession::~ExactlyOnceSession() = default;

Status ExactlyOnceSession::run(const Handler& handler) {
  return state_->run(handler);
}

void ExactlyOnceSession::stop() {
  state_->stop();
}

void Transaction::send(const OutgoingRecord& record) {
  Lock lock = sender_.runtime().monitor()->enter();
  sender_.send(lock, record, nullptr);
}

void Transaction::abort() {
  const Lock lock = sender_.runtime().monitor()->enter();
  sender_.note_failure(failed(NextStep::abort, "the handler has aborted its transaction"));
}

}  // namespace fencepost::client

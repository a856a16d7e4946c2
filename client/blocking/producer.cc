// Producer: each call takes the lock, and turns the result of a Sender into a Status.
#include "client/producer.h"

#include <atomic>

#include "client/blocking/bound_consumer.h"
#include "client/blocking/readiness.h"
#include "client/blocking/sender.h"
#include "client/blocking/statuses.h"

namespace fencepost::client {

struct Producer::State {
  explicit State(const ClientOptions& options) : runtime(options, ClientRole::producer) {}

  // Closes the producer, and runs every callback that is left.
  void close_quietly() {
    Lock lock = enter();
    if (const Failure failure = sender.close(lock, std::chrono::seconds(30)))
      runtime.logger().warn(WarningCause::closing,
                            "closing the producer: " + status_of(failure).text);
    release_consumer(lock);
    if (sender.reports().serve_all(lock))
      runtime.logger().warn(WarningCause::closing,
                            "closing the producer: a delivery callback threw an exception");
  }

  Status flush(std::optional<Duration> timeout) {
    Lock lock = enter();
    if (const Failure misuse = sender.reports().may_serve()) return runtime.report(misuse);
    const Instant deadline =
        runtime.now() +
        timeout.value_or(runtime.settings().sender.producer.pipeline.delivery_timeout);
    const Failure failure = sender.flush(lock, timeout);
    sender.reports().serve(lock, deadline);
    // After a success, the caller may destroy what its callbacks use.
    if (!failure && sender.reports().is_serving())
      return runtime.report(Problem{.detail = "another thread is still in a delivery callback"});
    return runtime.report(failure);
  }

  Failure commit_bound(Lock& lock) {
    std::vector<CommittedOffset> offsets;
    ConsumerGroupMetadata group;
    const BoundConsumer source = *consumer;
    lock.unlock();
    const Failure refusal = source.take_offsets(last_abort, offsets, group);
    lock.lock();
    if (refusal) sender.note_failure(*refusal);
    // commit() reports its failure.
    if (const Failure unsent = sender.send_offsets(lock, std::move(offsets), group))
      sender.note_failure(*unsent);
    Failure failure = sender.commit(lock);
    if (!failure && consumer) consumer->end();
    if (!failure) return {};
    if (failure->scope == Scope::client)
      release_consumer(lock);
    else if (next_step_of(*failure) == NextStep::abort)
      failure->remedy = "call abort(), discard what was computed from the records, and poll again";
    return failure;
  }

  // With two consumers, abort() could not tell whose batch the application has dropped.
  Failure bind(BoundConsumer source, bool begins) {
    Lock lock = enter();
    if (!lock.owns_lock()) return runtime.failure();
    const std::optional<BoundConsumer> other = consumer;
    lock.unlock();
    if (other && !other->is_same(source) && !other->is_closed())
      return wrong_call("the producer is bound to another consumer",
                        "give each consumer a producer of its own, or use begin(), send_offsets() "
                        "and rewind() for all of them");
    Failure failure = source.bind(begins);
    lock.lock();
    if (!failure) failure = begins ? sender.begin(lock) : sender.init(lock);
    if (!sender.is_open() || (begins && !failure)) consumer = std::move(source);
    return failure;
  }

  void rewind_consumer(Lock& lock) {
    if (!consumer || !lock.owns_lock()) return;
    const BoundConsumer source = *consumer;
    consumer->end();
    lock.unlock();
    source.rewind();
    lock.lock();
  }

  // Records that were polled between transactions may go to the next producer.
  void release_consumer(Lock& lock) {
    if (consumer && consumer->has_begun()) rewind_consumer(lock);
    if (lock.owns_lock()) consumer.reset();
  }

  [[nodiscard]] Lock enter() const { return runtime.monitor()->enter(); }

  Runtime runtime;
  Sender sender{runtime};
  std::optional<BoundConsumer> consumer;
  // An event. The abort of a plain transaction does not count.
  std::atomic<std::uint64_t> last_abort = 0;
  Readiness readiness{runtime, [this] { return sender.reports().due_count() > 0; }};
};

Producer::Producer(const ClientOptions& options) : state_(std::make_unique<State>(options)) {}
// A callback may still call this producer, so it closes before state_ is destroyed.
Producer::~Producer() {
  if (state_ != nullptr) state_->close_quietly();
}
Producer::Producer(Producer&&) noexcept = default;
Producer& Producer::operator=(Producer&& other) noexcept {
  if (this == &other) return *this;
  if (state_ != nullptr) state_->close_quietly();
  state_ = std::move(other.state_);
  return *this;
}

Delivery Producer::send(const OutgoingRecord& record) {
  Delivery delivery;
  Lock lock = state_->enter();
  state_->sender.send(lock, record, &delivery);
  return delivery;
}

void Producer::send(const OutgoingRecord& record, DeliveryCallback on_delivery) {
  Lock lock = state_->enter();
  state_->sender.send(lock, record, nullptr, std::move(on_delivery));
}

Status Producer::try_send(const OutgoingRecord& record, DeliveryCallback on_delivery) {
  const Lock lock = state_->enter();
  return state_->runtime.report(state_->sender.try_send(record, std::move(on_delivery)));
}

std::size_t Producer::poll(std::chrono::milliseconds timeout) {
  Lock lock = state_->enter();
  DeliveryReports& reports = state_->sender.reports();
  if (reports.may_serve()) return 0;
  const Instant deadline = state_->runtime.now() + bounded(timeout);
  const bool has_any =
      state_->runtime.wait(lock, deadline, [&reports] { return reports.due_count() > 0; });
  const std::size_t count = has_any ? reports.serve(lock, deadline) : 0;
  state_->readiness.renew();
  return count;
}

Status Producer::descriptor(int& readable) {
  const Lock lock = state_->enter();
  return state_->runtime.report(state_->readiness.open(readable));
}

Status Producer::flush() {
  return state_->flush(std::nullopt);
}

Status Producer::flush(std::chrono::milliseconds timeout) {
  return state_->flush(bounded(timeout));
}

Status Producer::init() {
  Lock lock = state_->enter();
  return state_->runtime.report(state_->sender.init(lock));
}

Status Producer::init(Consumer& consumer) {
  return state_->runtime.report(state_->bind(consumer.bind(), false));
}

Status Producer::begin() {
  Lock lock = state_->enter();
  const Failure failure = state_->sender.begin(lock);
  if (!failure) state_->consumer.reset();
  return state_->runtime.report(failure);
}

Status Producer::begin(Consumer& consumer) {
  return state_->runtime.report(state_->bind(consumer.bind(), true));
}

Status Producer::send_offsets(const std::vector<CommittedOffset>& offsets,
                              const ConsumerGroupMetadata& group) {
  Lock lock = state_->enter();
  if (state_->consumer && state_->sender.is_open())
    state_->sender.note_failure(wrong_call("send_offsets() was called after begin(consumer)",
                                           "call abort(); to choose the offsets, use begin()"));
  return state_->runtime.report(state_->sender.send_offsets(lock, offsets, group));
}

Status Producer::commit() {
  Lock lock = state_->enter();
  if (state_->consumer && state_->sender.is_open() && lock.owns_lock())
    return state_->runtime.report(state_->commit_bound(lock));
  return state_->runtime.report(state_->sender.commit(lock));
}

Status Producer::abort() {
  Lock lock = state_->enter();
  if (state_->consumer || !state_->sender.is_open())
    state_->last_abort = state_->runtime.host().event_number();
  const Failure failure = state_->sender.abort(lock);
  state_->rewind_consumer(lock);
  return state_->runtime.report(failure);
}

Status Producer::close(std::chrono::milliseconds timeout) {
  Lock lock = state_->enter();
  if (const Failure misuse = state_->sender.reports().may_serve())
    return state_->runtime.report(misuse);
  const Failure failure = state_->sender.close(lock, bounded(timeout));
  state_->release_consumer(lock);
  if (const std::exception_ptr thrown = state_->sender.reports().serve_all(lock))
    std::rethrow_exception(thrown);
  return state_->runtime.report(failure);
}

Statistics Producer::statistics() const {
  const Lock lock = state_->enter();
  Statistics all = state_->runtime.statistics();
  state_->sender.add_to(all);
  return all;
}

Health Producer::health() const {
  const Lock lock = state_->enter();
  Health health = state_->runtime.health();
  state_->sender.add_to(health);
  return health;
}

Admin Producer::admin() const {
  return Admin(state_->runtime);
}

}  // namespace fencepost::client

// Consumer: each call takes the lock, and turns the result of a Receiver into a Status.
#include "client/consumer.h"

#include <exception>

#include "client/blocking/bound_consumer.h"
#include "client/blocking/readiness.h"
#include "client/blocking/receiver.h"
#include "client/blocking/statuses.h"

namespace fencepost::client {

struct Consumer::State {
  explicit State(const ClientOptions& options) : runtime(options, ClientRole::consumer) {}

  void close_quietly() {
    Lock lock = enter();
    receiver.abandon_batch(is_unwinding());
    for (bool has_thrown = true; std::exchange(has_thrown, false); runtime.stop(lock)) {
      try {
        if (const Status closed = close(lock, std::chrono::seconds(30)); !closed)
          runtime.logger().warn(WarningCause::closing, "closing the consumer: " + closed.text);
      } catch (...) {
        has_thrown = true;
        runtime.logger().warn(WarningCause::closing,
                              "closing the consumer: a callback threw an exception");
      }
    }
  }

  [[nodiscard]] bool is_unwinding() const {
    return std::uncaught_exceptions() > exceptions_at_start;
  }
  [[nodiscard]] Lock enter() const { return runtime.monitor()->enter(); }
  Status close(Lock& lock, Duration timeout) {
    if (runtime.monitor()->is_nested()) return runtime.report(runtime.failure());
    Failure failure;
    if (!runtime.failure()) {
      if (const Failure misuse = receiver.may_rebalance()) return runtime.report(misuse);
      failure = after_closing(receiver.leave(lock, timeout),
                              "the records since the last commit may be delivered again");
    }
    runtime.stop(lock);
    receiver.abandon_commits(lock);
    return runtime.report(failure);
  }

  Status change(const TopicPartition& id,
                const std::function<Failure(Assignment::Partition&)>& action) {
    const Lock lock = enter();
    if (runtime.failure()) return runtime.report(runtime.failure());
    Assignment::Partition* partition = receiver.assignment().find(id);
    if (partition == nullptr)
      return runtime.report(wrong_call(to_string(id) + " is not assigned to this consumer",
                                       "after subscribe(), wait for on_assigned"));
    return runtime.report(action(*partition));
  }
  Status move(const TopicPartition& id, Assignment::Start start, std::int64_t offset = -1,
              bool is_replay = false) {
    if (start == Assignment::Start::known && offset < 0)
      return runtime.report(wrong_call("the offset " + std::to_string(offset) + " is negative",
                                       "use seek_to_beginning() or seek_to_end()"));
    return change(
        id, [&](auto& it) { return receiver.assignment().seek(it, start, offset, is_replay); });
  }
  Status set_paused(const TopicPartition& id, bool is_paused) {
    return change(id, [is_paused](Assignment::Partition& it) {
      Assignment::set_paused(it, is_paused);
      return Failure();
    });
  }

  Runtime runtime;
  Receiver receiver{runtime};
  Readiness readiness{runtime, [this] { return receiver.needs_poll(); }};
  const ReceiverSettings& settings = runtime.settings().receiver;
  int exceptions_at_start = std::uncaught_exceptions();
};

Consumer::Consumer(const ClientOptions& options) : state_(std::make_unique<State>(options)) {}

// A callback may still call this consumer, so it closes before state_ is destroyed.
Consumer::~Consumer() {
  if (state_ != nullptr) state_->close_quietly();
}

Consumer::Consumer(Consumer&&) noexcept = default;

Consumer& Consumer::operator=(Consumer&& other) noexcept {
  if (this == &other) return *this;
  if (state_ != nullptr) state_->close_quietly();
  state_ = std::move(other.state_);
  return *this;
}

Status Consumer::subscribe(const std::vector<std::string>& topics, RebalanceListener listener) {
  Lock lock = state_->enter();
  return state_->runtime.report(state_->receiver.subscribe(lock, topics, std::move(listener)));
}

Status Consumer::assign(const std::vector<TopicPartition>& partitions) {
  Lock lock = state_->enter();
  return state_->runtime.report(state_->receiver.assign(lock, partitions));
}

Status Consumer::incremental_assign(const std::vector<TopicPartition>& partitions) {
  Lock lock = state_->enter();
  return state_->runtime.report(state_->receiver.change_assignment(lock, partitions, true));
}

Status Consumer::incremental_unassign(const std::vector<TopicPartition>& partitions) {
  Lock lock = state_->enter();
  return state_->runtime.report(state_->receiver.change_assignment(lock, partitions, false));
}

std::vector<TopicPartition> Consumer::assignment() const {
  const Lock lock = state_->enter();
  return state_->receiver.assignment().partitions();
}

Status Consumer::poll(Batch& batch, std::chrono::milliseconds timeout) {
  Lock lock = state_->enter();
  BatchWriter writer(batch, state_->settings.poll_records_max);
  const Failure failure = state_->receiver.poll(lock, writer, bounded(timeout));
  state_->readiness.renew();
  return state_->runtime.report(failure);
}

Status Consumer::descriptor(int& readable) {
  const Lock lock = state_->enter();
  const bool was_open = state_->readiness.is_open();
  const Failure failure = state_->readiness.open(readable);
  if (!failure && !was_open) state_->runtime.spawn(state_->receiver.watch_poll_time());
  return state_->runtime.report(failure);
}

void Consumer::wake() {
  const Lock lock = state_->enter();
  state_->receiver.wake();
}

Status Consumer::commit() {
  Lock lock = state_->enter();
  return state_->runtime.report(state_->receiver.commit_positions(
      lock, state_->runtime.now() + state_->settings.api_timeout));
}

Status Consumer::commit(const std::vector<CommittedOffset>& offsets) {
  Lock lock = state_->enter();
  return state_->runtime.report(state_->receiver.commit(lock, offsets));
}

Status Consumer::commit_async(CommitCallback on_commit) {
  const Lock lock = state_->enter();
  return state_->runtime.report(state_->receiver.commit_async(std::nullopt, std::move(on_commit)));
}

Status Consumer::commit_async(const std::vector<CommittedOffset>& offsets,
                              CommitCallback on_commit) {
  const Lock lock = state_->enter();
  return state_->runtime.report(state_->receiver.commit_async(offsets, std::move(on_commit)));
}

Status Consumer::store_offset(const ConsumedRecord& record) {
  const Lock lock = state_->enter();
  return state_->runtime.report(state_->receiver.store(
      {{std::string(record.topic), record.partition}, record.offset + 1, record.leader_epoch}));
}

Status Consumer::store_offset(const TopicPartition& partition, std::int64_t offset) {
  const Lock lock = state_->enter();
  return state_->runtime.report(state_->receiver.store({partition, offset}));
}

Status Consumer::committed(const TopicPartition& partition, std::int64_t& offset) {
  Lock lock = state_->enter();
  return state_->runtime.report(state_->receiver.committed(lock, partition, offset));
}

std::vector<CommittedOffset> Consumer::positions() {
  const Lock lock = state_->enter();
  if (state_->runtime.monitor()->is_nested()) return {};
  return state_->receiver.positions();
}

ConsumerGroupMetadata Consumer::group_metadata() const {
  const Lock lock = state_->enter();
  return state_->receiver.group_metadata();
}

BoundConsumer Consumer::bind() {
  return {state_->runtime.monitor(), state_->receiver};
}

Status Consumer::rewind() {
  const Lock lock = state_->enter();
  if (!state_->runtime.failure()) state_->receiver.assignment().rewind(false);
  return state_->runtime.report(state_->runtime.failure());
}

std::optional<std::int64_t> Consumer::position(const TopicPartition& partition) const {
  const Lock lock = state_->enter();
  const Assignment::Partition* assigned = state_->receiver.assignment().find(partition);
  if (assigned == nullptr || assigned->start != Assignment::Start::known) return std::nullopt;
  return assigned->stream.position();
}

Status Consumer::seek(const TopicPartition& partition, std::int64_t offset) {
  return state_->move(partition, Assignment::Start::known, offset);
}

Status Consumer::replay(const TopicPartition& partition, std::int64_t offset) {
  return state_->move(partition, Assignment::Start::known, offset, true);
}

Status Consumer::seek_to_beginning(const TopicPartition& partition) {
  return state_->move(partition, Assignment::Start::earliest);
}

Status Consumer::seek_to_end(const TopicPartition& partition) {
  return state_->move(partition, Assignment::Start::latest);
}

Status Consumer::pause(const TopicPartition& partition) {
  return state_->set_paused(partition, true);
}

Status Consumer::resume(const TopicPartition& partition) {
  return state_->set_paused(partition, false);
}

Status Consumer::close(std::chrono::milliseconds timeout) {
  Lock lock = state_->enter();
  if (!state_->is_unwinding() && !state_->receiver.may_rebalance()) {
    state_->receiver.assignment().return_to_unfinished();
    state_->receiver.assignment().finish_batch();
  }
  return state_->close(lock, bounded(timeout));
}

Statistics Consumer::statistics() const {
  const Lock lock = state_->enter();
  Statistics all = state_->runtime.statistics();
  state_->receiver.assignment().add_to(all);
  return all;
}

Health Consumer::health() const {
  const Lock lock = state_->enter();
  Health health = state_->runtime.health();
  state_->receiver.add_to(health);
  return health;
}

Admin Consumer::admin() const {
  return Admin(state_->runtime);
}

}  // namespace fencepost::client

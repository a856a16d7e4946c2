// Producer: each call takes the lock, and turns the result of a Sender into a Status.
#include "client/producer.h"

#include "client/blocking/sender.h"
#include "client/blocking/statuses.h"

namespace fencepost::client {

struct Producer::State {
  explicit State(const ClientOptions& options) : runtime(options, ClientRole::producer) {}
  ~State() {
    Lock lock = enter();
    const Status closed = status_of(sender.close(lock, std::chrono::seconds(30)));
    if (!closed) runtime.settings().on_warning("closing the producer: " + closed.text);
  }
  [[nodiscard]] Lock enter() const { return runtime.monitor()->enter(); }

  Runtime runtime;
  Sender sender{runtime};
};

Producer::Producer(const ClientOptions& options) : state_(std::make_unique<State>(options)) {}
Producer::~Producer() = default;
Producer::Producer(Producer&&) noexcept = default;
Producer& Producer::operator=(Producer&&) noexcept = default;

Delivery Producer::send(const OutgoingRecord& record) {
  Delivery delivery;
  Lock lock = state_->enter();
  state_->sender.send(lock, record, &delivery);
  return delivery;
}

Status Producer::flush() {
  Lock lock = state_->enter();
  Status status = status_of(state_->sender.flush(lock));
  // The failed record is gone, so a second flush() would succeed without it.
  if (status.next == NextStep::retry) {
    status.next = NextStep::verify;
    status.text = "send the records again whose Delivery has failed: " + status.text;
  }
  return status;
}

Status Producer::begin() {
  Lock lock = state_->enter();
  return status_of(state_->sender.begin(lock));
}

Status Producer::commit() {
  Lock lock = state_->enter();
  return status_of(state_->sender.commit(lock));
}

Status Producer::abort() {
  Lock lock = state_->enter();
  return status_of(state_->sender.abort(lock));
}

Status Producer::close(std::chrono::milliseconds timeout) {
  Lock lock = state_->enter();
  return status_of(state_->sender.close(lock, bounded(timeout)));
}

}  // namespace fencepost::client

// How a Sender takes a record: at once, after a wait, or not at all.
#include "client/blocking/sender.h"
#include "protocol/records/borrowed_bytes.h"

namespace fencepost::client {

namespace {

void borrow_record(protocol::NewRecord& to, const OutgoingRecord& from) {
  to.timestamp = from.timestamp.value_or(protocol::no_timestamp);
  protocol::borrow_text(to.key, from.key);
  protocol::borrow_text(to.value, from.value);
  to.headers.resize(from.headers.size());
  for (std::size_t i = 0; i < from.headers.size(); ++i) {
    to.headers[i].key = from.headers[i].key;
    protocol::borrow_text(to.headers[i].value, from.headers[i].value);
  }
}

}  // namespace

Failure Sender::borrow(const OutgoingRecord& record, std::size_t& bytes) {
  if (end_) return end_;
  if (record.timestamp.value_or(0) < 0)
    return wrong_call("a record's timestamp is " + std::to_string(*record.timestamp) +
                      ", but must not be negative");
  if (settings_.key_refusal && record.key && !record.partition) return settings_.key_refusal;
  borrow_record(borrowed_, record);
  bytes = size_of(borrowed_);
  if (bytes <= settings_.record_bytes_max) return std::nullopt;
  Problem problem =
      wrong_call("a record of " + std::to_string(bytes) + " bytes is above the limit of " +
                 std::to_string(settings_.record_bytes_max) +
                 " that max.request.size and buffer.memory set (in librdkafka's names, "
                 "message.max.bytes and queue.buffering.max.kbytes)");
  problem.code = protocol::ErrorCode::message_too_large;
  return problem;
}

bool Sender::takes_records() const {
  return !is_closing_ && !runtime_.monitor()->is_closed() && !runtime_.monitor()->is_nested() &&
         (!is_transactional_ ||
          (is_open_ && !is_step_awaited_ && !*failure_ && !pipeline_.failure()));
}

Failure Sender::why_no_records() {
  if (runtime_.failure()) return runtime_.failure();
  if (is_closing_)
    return Problem{Scope::client, Cause::closed, "the producer is being closed",
                   "create a new one"};
  return is_transactional_ ? need_transaction("send()") : std::nullopt;
}

bool Sender::has_room(std::size_t bytes) const {
  return pipeline_.buffered_bytes() + unrouted_.bytes() + bytes <=
             settings_.producer.buffered_bytes_max &&
         pipeline_.buffered_records() + unrouted_.size() < settings_.buffered_records_max;
}

bool Sender::can_route(const OutgoingRecord& record) {
  unrouted_.follow_metadata();
  return router_.knows(record);
}

void Sender::send(Lock& lock, const OutgoingRecord& record, Delivery* delivery,
                  DeliveryCallback callback) {
  std::size_t bytes = 0;
  Failure failure = borrow(record, bytes);
  if (!failure && !(takes_records() && has_room(bytes) && can_route(record))) {
    failure = wait_to_send(lock, record, bytes);
    if (failure && is_closing_) failure = why_no_records();
    borrow_record(borrowed_, record);  // another thread may have used it meanwhile
  }
  if (!failure) {
    note_output();
    return enqueue(router_.choose(record, bytes), borrowed_, delivery, callback);
  }
  const Problem problem = note_refusal(*failure);
  if (delivery != nullptr)
    delivery->refusal_ = std::make_shared<const Status>(runtime_.report(problem));
  reports_.refuse(problem, std::move(callback));
}

// Each wait releases the lock, so everything is checked again after it.
Failure Sender::wait_to_send(Lock& lock, const OutgoingRecord& record, std::size_t bytes) {
  const Instant begin = runtime_.now();
  const Instant deadline = begin + settings_.block_max;
  while (true) {
    if (Failure failure = take_turn(lock, deadline)) return failure;
    if (Failure failure = why_no_records()) return failure;
    if (!can_route(record)) {
      if (Failure unknown = router_.look_up(lock, record, deadline)) return unknown;
      continue;
    }
    if (has_room(bytes)) return {};
    pipeline_.end_linger();
    if (!runtime_.wait(lock, deadline, [&] { return has_room(bytes); }))
      return runtime_.timed_out("buffer.memory stayed full for max.block.ms", begin);
  }
}

Failure Sender::try_send(const OutgoingRecord& record, DeliveryCallback callback) {
  std::size_t bytes = 0;
  if (const Failure failure = borrow(record, bytes)) return note_refusal(*failure);
  if (const Failure failure = check_topic_name(record.topic)) return note_refusal(*failure);
  if (is_step_awaited_)
    return Problem{.detail = "another thread is in begin(), commit() or abort()"};
  if (!takes_records()) return note_refusal(why_no_records().value());
  if (!has_room(bytes)) {
    pipeline_.end_linger();
    return Problem{.detail = "the buffer is full (buffer.memory, queue.buffering.max.messages)"};
  }
  note_output();
  if (can_route(record))
    enqueue(router_.choose(record, bytes), borrowed_, nullptr, callback);
  else
    unrouted_.add(record, borrowed_, std::move(callback));
  return std::nullopt;
}

void Sender::take_routed(UnroutedRecords::Entry& entry, const Failure& failure) {
  Failure refusal = failure || !is_transactional_ ? failure : need_transaction("send()");
  if (!refusal)
    return enqueue(router_.choose(entry.address(), size_of(entry.record)), entry.record, nullptr,
                   entry.callback);
  if (is_transactional_) refusal->scope = std::max(refusal->scope, Scope::transaction);
  note_failure(*refusal);
  reports_.refuse(*refusal, std::move(entry.callback));
}

void Sender::enqueue(const TopicPartition& partition, protocol::NewRecord& record,
                     Delivery* delivery, DeliveryCallback& callback) {
  ProduceBatch& batch = *pipeline_.enqueue(partition, record);
  if (delivery == nullptr && !callback) return;
  if (batch.receipt == nullptr)
    batch.receipt =
        std::make_shared<CallbackReceipt>(CallbackReceipt{{partition, is_transactional_, {}}, {}});
  if (delivery == nullptr) return reports_.await(batch, std::move(callback));
  delivery->monitor_ = runtime_.monitor();
  delivery->receipt_ = batch.receipt;
  delivery->index_ = batch.last_index();
}

void Sender::note_output() {
  if (transaction_.first_output == 0) transaction_.first_output = runtime_.host().event_number();
}

Problem Sender::note_refusal(Problem problem) {
  if (is_open_ && !is_step_awaited_) problem.scope = std::max(problem.scope, Scope::transaction);
  problem.may_have_happened = false;  // this record, whatever has ended the producer
  take_pipeline_failure();
  if (!is_closing_) note_failure(problem);
  return problem;
}

void Sender::add_to(Statistics& statistics) const {
  statistics.queued_records = pipeline_.buffered_records() + unrouted_.size();
  statistics.queued_bytes = pipeline_.buffered_bytes() + unrouted_.bytes();
  statistics.due_callbacks = reports_.due_count();
}

}  // namespace fencepost::client

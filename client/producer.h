// A blocking producer with one I/O thread of its own. It is idempotent by default, and
// transactional if transactional.id is set. To consume and produce in one transaction, use
// ExactlyOnceSession or begin(consumer).
#pragma once

#include <chrono>
#include <cstdint>
#include <initializer_list>
#include <memory>
#include <span>
#include <string_view>

#include "client/admin.h"
#include "client/client_options.h"
#include "client/consumer_group_metadata.h"
#include "client/health.h"
#include "client/records.h"
#include "client/statistics.h"
#include "client/status.h"

namespace fencepost::client {

struct BatchReceipt;
class Consumer;
class Monitor;

// The result of one send(). It may be ignored, because flush() and commit() report failures too.
// It is thread-safe, and may outlive its producer.
class Delivery {
 public:
  // Waits until the brokers have acknowledged the record; in a transaction it still needs commit().
  // Errors, after which the record is not written: retry, abort and fix. After verify it may be
  // written; that is also the result when the timeout passes first, and is_done() is false then.
  Status wait(std::chrono::milliseconds timeout = std::chrono::minutes(3)) const;
  // Whether wait() would return at once.
  [[nodiscard]] bool is_done() const;
  // -1 if send() failed before it chose one.
  [[nodiscard]] std::int32_t partition() const;
  // -1 until the record is acknowledged, and always with acks=0.
  [[nodiscard]] std::int64_t offset() const;

 private:
  friend class Sender;
  friend class Producer;
  Delivery() = default;

  std::shared_ptr<const Status> refusal_;  // if send() did not queue the record
  std::shared_ptr<Monitor> monitor_;
  std::shared_ptr<const BatchReceipt> receipt_;
  std::int64_t index_ = 0;
};

// The same results, for a callback.
struct DeliveryReport {
  Status status;
  std::int32_t partition = -1;
  std::int64_t offset = -1;
};

// Runs once for its record, inside Producer::poll(), flush() or close(), and may make any call but
// these: poll() then returns 0, and the others fix. Callbacks run one at a time, and an exception
// passes through to the caller.
using DeliveryCallback = std::function<void(const DeliveryReport&)>;

// Any thread may make any call, except that the destructor must be the last. While begin(),
// commit() or abort() runs, other calls wait for it.
class Producer {
 public:
  // Reads the settings. It connects at the first call.
  explicit Producer(const ClientOptions& options);
  // Calls close(), and passes its error to on_warning.
  ~Producer();
  Producer(Producer&&) noexcept;
  Producer& operator=(Producer&&) noexcept;

  // Copies the record into a batch. It waits up to max.block.ms in all, for the metadata of a new
  // topic and for room in buffer.memory. With a transactional.id it needs an open transaction,
  // which cannot commit after any send has failed.
  Delivery send(const OutgoingRecord& record);
  Delivery send(std::string_view topic, NullableBytes key, NullableBytes value,
                std::span<const Header> headers = {}) {
    return send({topic, key, value, headers});
  }
  Delivery send(std::string_view topic, NullableBytes key, NullableBytes value,
                std::initializer_list<Header> headers) {
    return send({topic, key, value, {headers.begin(), headers.size()}});
  }
  // The callback gets every result, also that of a record which was refused at once.
  void send(const OutgoingRecord& record, DeliveryCallback on_delivery);
  // Never waits. It returns retry if the buffer is full or another thread is in begin(), commit()
  // or abort(); only that error does not count as a failed send. After any error, the record is not
  // sent and the callback never runs. A record for a topic without metadata waits for that in the
  // buffer, up to delivery.timeout.ms, before its own delivery.timeout.ms begins.
  Status try_send(const OutgoingRecord& record, DeliveryCallback on_delivery = {});
  // Waits up to the timeout for a result, runs the callbacks that are due, and returns their
  // number. They take memory until then.
  std::size_t poll(std::chrono::milliseconds timeout = {});
  // As Consumer::descriptor(): it is readable while poll() has a callback to run.
  Status descriptor(int& readable);
  // Waits for the results of the records sent so far, at most delivery.timeout.ms. Other threads
  // can go on sending. Returns the first failure of the transaction, or else since the last
  // flush(). Each record's Delivery says whether to send it again.
  Status flush();
  // The same, but returns retry when the timeout passes first. The records stay in the buffer.
  Status flush(std::chrono::milliseconds timeout);

  // Fences older producers with this transactional.id, and ends their open transaction. Call it
  // before a consumer reads the offsets that they commit. It waits up to max.block.ms, but at least
  // 2 s. After a success, another call does nothing. Errors: retry, fix, close.
  Status init();
  // The same, and binds the consumer as begin(consumer) does, so that abort() also rewinds a batch
  // that fails before the first transaction.
  Status init(Consumer& consumer);
  // Opens a transaction, after init() if that is still needed. Errors: retry, fix, close.
  Status begin();
  // Opens a transaction for all records that the consumer has polled since its last commit, and
  // polls until this one. The consumer needs a group.id and enable.auto.commit=false.
  // commit() adds its positions. It returns abort if the consumer has lost a partition, or given
  // one up with uncommitted records, and fix if a loop or store_offset() has left out a record.
  // abort() rewinds the consumer to the first of those records, also after a failed begin() and
  // between transactions. Poll before you send or commit again, or commit() returns fix. close(),
  // and a commit() that finishes this producer, rewind the records of the open transaction.
  // The consumer stays bound until it closes, or until a plain begin(); another one gets fix.
  // These calls count as uses of the consumer, and its rebalance callbacks may make them.
  Status begin(Consumer& consumer);
  // Adds a consumer's offsets to the open transaction, and waits as long as commit() may. The
  // consumer needs enable.auto.commit=false. After any error, the transaction cannot commit.
  // Errors: fix; close; abort, also if the group has moved on or a partition is not this member's
  // any more. Then call abort() and Consumer::rewind(), and discard what was computed from the
  // records. Positions that rest on an outdated offset, as from before init(), give abort.
  // After a rewind of polled records, it gives fix unless a poll came before this transaction's
  // output.
  Status send_offsets(const std::vector<CommittedOffset>& offsets,
                      const ConsumerGroupMetadata& group);
  // Flushes and commits. After abort or fix, nothing is committed: call abort(). After close,
  // nothing is committed either. After verify the outcome is unknown and this producer is finished;
  // the init() of a new one settles the transaction, and a read_committed consumer then shows how.
  Status commit();
  // Aborts the open transaction, if there is one. After an error (close), it still never commits.
  Status abort();

  // Aborts an open transaction, or else flushes, and ends the I/O thread. Later calls return close.
  // Every callback has run when it returns: it waits for those on other threads without a limit.
  Status close(std::chrono::milliseconds timeout = std::chrono::seconds(30));

  [[nodiscard]] Statistics statistics() const;
  // Returns at once. While it is called regularly, the client stays in touch with every broker.
  [[nodiscard]] Health health() const;
  // It uses this client's connections, and must not outlive it.
  [[nodiscard]] Admin admin() const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace fencepost::client

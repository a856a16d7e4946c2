// The sending half of a producer: records gather in batches per partition, and each leader gets up
// to five requests at once, with the next batch of each of its partitions. Order and sequences hold
// through retries: while a batch of a partition is repeated, nothing overtakes it.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "client/network/event.h"
#include "client/producer/produce_batch.h"
#include "client/producer/producer_outcome.h"
#include "client/producer/transactional_session.h"

namespace fencepost::client {

class CodecWorkers;

// Whether the broker refused a batch for its size.
bool is_too_large(protocol::ErrorCode code);

struct PipelineOptions {
  protocol::CompressionType compression = protocol::CompressionType::none;
  // Below the brokers' message.max.bytes. A topic that takes less gets smaller ones.
  std::size_t batch_bytes_max = 1'000'000;
  int in_flight_max = 5;  // requests a leader; it remembers five batches
  Duration delivery_timeout = std::chrono::minutes(2);  // from the first sending of a batch
  std::uint64_t seed = 0;                               // of the jitter
  Duration linger{};  // how long a batch that is not full waits for records, unless it is flushed
  // Limits the time from a batch's first record to its result, also while it waits for a leader, a
  // quota or a response (KIP-91).
  std::optional<Duration> batch_age_max = std::nullopt;
  std::size_t request_bytes_max = 8'000'000;  // only a single batch may exceed it
  // Without idempotence, a retry can write a duplicate, and each partition has one batch in flight.
  bool is_idempotent = true;
  std::int16_t acks = -1;       // 0 and 1 only without idempotence
  int retries_max = INT32_MAX;  // of one batch
  // Runs the encoding of batches. Meanwhile, other threads may enqueue records.
  std::function<void(const std::function<void()>&)> run_unlocked = {};
  std::optional<int> compression_level = std::nullopt;  // as for Codecs::set_level()
  CodecWorkers* workers = nullptr;  // if set, they compress all but small requests
  // Once it is true, the producer sends nothing more, as if its process had died.
  const bool* is_cut_off = nullptr;
};

// All its coroutines hold it by shared_ptr; the session's cluster must outlive them: shut_down()
// waits for their end.
class ProducePipeline : public std::enable_shared_from_this<ProducePipeline> {
 public:
  ProducePipeline(asio::any_io_executor executor, ClusterClient& cluster,
                  std::shared_ptr<TransactionalSession> session, PipelineOptions options);
  ~ProducePipeline();

  // Nothing is in a transaction yet. `markers_are_pending`: the last transaction of this producer
  // may still be written down by its coordinator.
  void begin_transaction(bool markers_are_pending);
  // The coordinator has let this transaction begin: no more reason to wait for the last one.
  void open_gate();
  // Records of this transaction will come while its TxnOffsetCommit is in flight.
  void expect_records();
  bool expects_to_send() const { return expects_records_ || !unsettled_.empty(); }

  // Queues a record; it is sent when the caller lets go of the executor. After a failure in a
  // transaction it is given up like the others.
  void append(const TopicPartition& partition, protocol::NewRecord record);
  // The same, but leaves the record to the caller, with its timestamp set. Returns the batch that
  // now ends with it; null if it is given up.
  ProduceBatch* enqueue(const TopicPartition& partition, protocol::NewRecord& record);
  // Lets the batches go that wait for more records.
  void end_linger();
  std::size_t buffered_bytes() const { return buffered_bytes_; }
  std::size_t buffered_records() const { return buffered_records_; }
  // False when wait_for_room() has something to wait for, or to tell.
  bool has_room(std::size_t buffered_bytes_max) const {
    return !failure_.has_value() && buffered_bytes_ <= buffered_bytes_max && !has_full_batch_;
  }
  // Waits until no more than so many bytes are neither acknowledged nor refused, and lets a batch
  // that has become full go out while the next one is made. The failure when there is one.
  asio::awaitable<ProducerOutcome> wait_for_room(std::size_t buffered_bytes_max);
  // Waits until every batch has its result. In a transaction, a failure gives up all of them.
  asio::awaitable<ProducerOutcome> flush();
  // Drops what was not sent and waits for what was: afterwards no batch of ours is on its way,
  // except one whose answer never came.
  asio::awaitable<void> drain();
  // Gives up everything, and waits until nothing runs any more.
  asio::awaitable<void> shut_down();

  const std::optional<ProducerOutcome>& failure() const { return failure_; }
  // Without a transaction: the first failure since the last call.
  std::optional<ProducerOutcome> take_failure() { return std::exchange(failure_, std::nullopt); }
  // Whether all batches have their result that existed when mark() returned this.
  std::uint64_t mark() const { return last_serial_; }
  bool is_settled(std::uint64_t mark) const {
    return unsettled_.empty() || unsettled_.begin()->first > mark;
  }
  // The base offset of the batch that the partition's leader acknowledged last; -1 without one.
  std::int64_t acknowledged_offset(const TopicPartition& partition) const;
  // When a leader last acknowledged a batch.
  Instant acknowledged_at() const { return acknowledged_at_; }
  // Whether something has reached, or may have reached, a broker since begin_transaction().
  bool has_sent() const { return has_sent_; }
  // Whether a sequence was used that its partition may not hold, or a batch may still arrive: the
  // next transaction needs another epoch (KIP-360, unless EndTxn bumps it).
  bool needs_new_epoch() const { return needs_new_epoch_; }
  // Whether a Produce of this epoch got no response, and may still reach its leader.
  bool may_write_late() const { return late_write_ != LateWrite::none; }
  // The same, for a leader that would append it without asking the coordinator (before Kafka 3.6).
  bool may_write_unverified() const { return late_write_ == LateWrite::unverified; }
  void begin_epoch();

 private:
  using Batch = ProduceBatch;
  // Whether a batch that was given up has left a gap in its partition's sequences.
  enum class Gap { none, possible, certain };

  // Without a transaction, each partition has an epoch of its own, as the brokers allow (KIP-360).
  // A failure then renumbers the batches of one partition, and does not concern the others.
  struct Numbering {
    ProducerIdentity identity;
    std::int32_t next_sequence = 0;
    Gap gap = Gap::none;
  };

  struct Queue {
    TopicPartition partition;
    std::deque<std::shared_ptr<Batch>> batches;  // in the order of their sequences
    std::size_t batch_bytes_max = 0;   // less than the options' once the topic takes no more
    std::size_t last_batch_bytes = 0;  // the guess for the next one
    Numbering numbering;
    std::shared_ptr<Connection> leader;
    std::int32_t leader_epoch = -1;
    bool is_looking = false;          // for the leader
    bool needs_fresh_lookup = false;  // and not from memory
    bool is_added = false;            // by AddPartitionsToTxn
    Uuid added_topic_id;              // zero until it is known
    bool has_begun = false;           // the leader has a batch of this transaction
    bool is_repeating = false;        // one at a time until the repeated one is in
    int in_flight = 0;
    Instant not_before{};
    std::int64_t acknowledged_offset = -1;
    std::uint64_t acknowledged_serial = 0;
    std::int64_t appended = 0;  // records since begin_transaction()
  };

  struct Lane {
    int in_flight = 0;
    int beginning = 0;          // those of them with a partition that is new to the transaction
    int wide = 0;               // those of them with many batches
    std::uint64_t planned = 0;  // requests, which have to be sent in that order
    std::uint64_t sent = 0;
  };

  struct Request {
    std::shared_ptr<Connection> leader;
    std::vector<std::pair<Queue*, std::shared_ptr<Batch>>> parts;
    std::vector<std::pair<Batch*, protocol::RecordBatchOptions>> to_encode;
    std::size_t bytes = 0;
    std::uint64_t place = 0;  // in its lane
    bool begins = false;
  };

  using Plans = std::map<std::string, Request>;  // by leader

  // Starts a coroutine that shut_down() waits for.
  void run(asio::awaitable<void> task);
  Queue& queue_of(const TopicPartition& partition);
  void begin_batch(Queue& queue);
  void post_pump();
  void pump();
  bool plan_round(Plans* plans);
  std::shared_ptr<Batch> sendable(const Queue& queue, Instant now) const;
  void number(Queue& queue, Batch& batch, Request& request);
  // These five are in produce_encoding.cc.
  protocol::Codecs& codecs();
  bool is_worth_a_job(std::size_t bytes) const;
  void compress(const std::vector<std::shared_ptr<Batch>>& batches);
  void start_encoding(const Request& request);
  std::vector<EncodedBatch> encode(const Request& request);
  bool passes_gate();
  void add_missing_partitions();
  void settle(Queue& queue, const std::shared_ptr<Batch>& batch, const ProduceAnswer& answer,
              bool knows_new_leader);
  void settle(Queue& queue, const std::shared_ptr<Batch>& batch, const Error& error);
  void take_response(const Request& request, const Result<protocol::ProduceResponse>& response);
  void refuse(Queue& queue, const std::shared_ptr<Batch>& batch, const ProduceAnswer& answer);
  // Replaces the batch by its pieces, and returns them.
  std::vector<std::shared_ptr<Batch>> split(Queue& queue, const std::shared_ptr<Batch>& batch,
                                            const std::set<std::int64_t>& cuts);
  // Fails the batch, and with it a transaction.
  void give_up(Queue& queue, const std::shared_ptr<Batch>& batch, const ProducerOutcome& outcome);
  void note_missing_leader(Queue& queue, const Error& error);
  void close_gap(Queue& queue);
  void repeat(Queue& queue, bool with_fresh_lookup, Instant again);
  // A null `failure` means that the batch is acknowledged.
  void remove(Queue& queue, const std::shared_ptr<Batch>& batch, std::int64_t base_offset,
              const std::shared_ptr<const ProducerOutcome>& failure);
  void drop_what_waits(const std::optional<ProducerOutcome>& reason);
  void fail(const ProducerOutcome& outcome);
  std::string name_of(const Queue& queue) const;  // of its Produce, as an error tells it
  std::size_t request_overhead() const;
  RetryPolicy retry_policy() const;
  Backoff new_backoff();
  // Reports a retry, unless the first attempt was only a moment ago.
  void warn_of_retry(const Backoff& backoff, const char* step, const std::string& subject,
                     const std::string& problem);
  bool is_transactional() const { return session_->transactional_id().has_value(); }
  bool is_halted() const { return failure_ && (is_transactional() || shutting_down_.is_set()); }

  static asio::awaitable<void> find_leader(std::shared_ptr<ProducePipeline> self, Queue* queue);
  static asio::awaitable<void> send(std::shared_ptr<ProducePipeline> self, Request request);
  static asio::awaitable<void> add_partitions(std::shared_ptr<ProducePipeline> self,
                                              std::vector<TopicPartition> partitions);
  static asio::awaitable<void> take_identity(std::shared_ptr<ProducePipeline> self);
  static asio::awaitable<void> await_markers(std::shared_ptr<ProducePipeline> self);
  static asio::awaitable<void> linger(std::shared_ptr<ProducePipeline> self);
  static asio::awaitable<void> expire(std::shared_ptr<ProducePipeline> self);
  static asio::awaitable<void> pump_at(std::shared_ptr<ProducePipeline> self, Instant time);

  asio::any_io_executor executor_;
  ClusterClient& cluster_;
  std::shared_ptr<TransactionalSession> session_;
  PipelineOptions options_;
  std::map<TopicPartition, std::unique_ptr<Queue>> queues_;
  std::vector<Queue*> recent_queues_;  // by partition number; saves a lookup for each record
  std::map<std::string, Lane> lanes_;  // by leader
  std::optional<ProducerOutcome> failure_;
  Event changed_;
  Event encoded_{executor_};  // only woken, when a request may have become ready to send
  Event shutting_down_{executor_};
  std::optional<Event> linger_over_;  // while linger() runs
  std::size_t buffered_bytes_ = 0;
  std::size_t buffered_records_ = 0;
  std::multimap<std::uint64_t, Queue*> unsettled_;  // an entry for each batch, by its serial
  std::uint64_t last_serial_ = 0;
  Instant acknowledged_at_{};
  std::uint64_t seen_changes_ = 0;  // of the metadata
  bool has_full_batch_ = false;     // since the last wait_for_room()
  int at_work_ = 0;                 // requests on their way
  int running_ = 0;                 // coroutines
  bool is_expiring_ = false;
  bool is_pump_posted_ = false;
  bool is_adding_ = false;
  bool is_gated_ = false;
  bool is_asking_ = false;  // for what the gate needs
  bool has_sent_ = false;
  bool expects_records_ = false;
  bool needs_new_epoch_ = false;
  enum class LateWrite { none, verified, unverified } late_write_ = LateWrite::none;
};

}  // namespace fencepost::client

// Drives a TransactionalProducer for blocking callers. It remembers every failed send, including
// those that never reached the pipeline, so that none can be followed by a commit.
#pragma once

#include <functional>
#include <vector>

#include "client/blocking/delivery_reports.h"
#include "client/blocking/loop_log.h"
#include "client/blocking/topic_router.h"
#include "client/blocking/unrouted_records.h"
#include "client/producer.h"

namespace fencepost::client {

// All calls need the runtime's lock, and may release it. Producer documents their results.
class Sender {
 public:
  // Work of the calling thread while a request is under way. It is left out if none is started.
  using Meanwhile = std::function<void()>;

  explicit Sender(Runtime& runtime);

  // At most one of `delivery` and `callback` gets the result.
  void send(Lock& lock, const OutgoingRecord& record, Delivery* delivery,
            DeliveryCallback callback = {});
  Failure try_send(const OutgoingRecord& record, DeliveryCallback callback);
  // With a timeout of its own, the caller can repeat the call.
  Failure flush(Lock& lock, std::optional<Duration> timeout = {});
  // Bumps the producer epoch, which settles the last transaction and revives a finished producer.
  Failure restart(Lock& lock);
  Failure init(Lock& lock);
  Failure begin(Lock& lock);
  Failure send_offsets(Lock& lock, std::vector<CommittedOffset> offsets,
                       const ConsumerGroupMetadata& group, const Meanwhile& meanwhile = {});
  Failure commit(Lock& lock, const Meanwhile& meanwhile = {});
  // `may_defer` is as TransactionalProducer::abort_or_defer(). A failure then asks for restart().
  Failure abort(Lock& lock, bool may_defer = false);
  Failure close(Lock& lock, Duration timeout);
  // Keeps the first failure for commit() or flush().
  void note_failure(const Problem& problem);

  [[nodiscard]] bool is_open() const { return is_open_; }
  [[nodiscard]] bool is_step_running() const { return is_step_running_; }
  Runtime& runtime() { return runtime_; }
  DeliveryReports& reports() { return reports_; }
  void add_to(Statistics& statistics) const;
  void add_to(Health& health) const;

 private:
  struct PartitionOffset {
    TopicPartition partition;
    Checkpoint::Position position;
    std::shared_ptr<Checkpoint> checkpoint;
    std::shared_ptr<LoopLog> loops;
  };
  struct Contents {
    std::uint64_t first_output = 0;  // an event
    std::vector<PartitionOffset> offsets = {};
    bool has_unstored_input = false;  // send_offsets() got nothing, for lack of store_offset()
  };

  // Records, in sender_records.cc.
  Failure borrow(const OutgoingRecord& record, std::size_t& bytes);
  [[nodiscard]] bool takes_records() const;
  Failure why_no_records();
  bool can_route(const OutgoingRecord& record);
  void enqueue(const TopicPartition& partition, protocol::NewRecord& record, Delivery* delivery,
               DeliveryCallback& callback);
  void take_routed(UnroutedRecords::Entry& entry, const Failure& failure);
  void note_output();
  Problem note_refusal(Problem problem);
  [[nodiscard]] bool has_room(std::size_t bytes) const;
  Failure wait_to_send(Lock& lock, const OutgoingRecord& record, std::size_t bytes);

  // Transactions, in sender.cc.
  void take_pipeline_failure();
  // Waits for the step of another thread. Fails if the producer can do nothing more.
  Failure take_turn(Lock& lock, Instant deadline);
  Failure need_transaction(const char* call);
  // Steps run one at a time. One that outlasts its caller goes on, and the next waits for it.
  std::optional<Failure> run_step(Lock& lock, asio::awaitable<Failure> step, Instant deadline,
                                  const Meanwhile& meanwhile = {});
  asio::awaitable<void> track(asio::awaitable<Failure> step,
                              std::shared_ptr<std::optional<Failure>> result);
  Failure prepare(Lock& lock, Instant begin);
  asio::awaitable<Failure> open_transaction(Instant deadline);
  Failure run_in_transaction(Lock& lock, asio::awaitable<ProducerOutcome> step, bool is_commit,
                             const Meanwhile& meanwhile = {});
  asio::awaitable<Failure> judge(asio::awaitable<ProducerOutcome> step);
  Failure check_epoch(Lock& lock, Problem problem);
  asio::awaitable<ProducerOutcome> flush_and_commit();
  static Problem unfinished_batch();

  // Offsets, in sender_offsets.cc.
  // Adds the topic ids, and lowers the generation to the oldest that assigned one of the
  // partitions.
  static Failure adopt(std::vector<CommittedOffset>& offsets, const ConsumerGroupMetadata& group,
                       GroupMetadata& member);
  asio::awaitable<ProducerOutcome> stage(GroupMetadata member, std::vector<CommittedOffset> offsets,
                                         std::vector<PartitionOffset> unfenced);
  // Replaces each position with the group's offset.
  asio::awaitable<ProducerOutcome> read_group(std::string group_id,
                                              std::vector<PartitionOffset>& offsets);
  // Fails if the offsets include a record that a loop has not finished.
  [[nodiscard]] Failure check_loops() const;
  void report_commit(const Failure& failure);
  void report_abort();

  Runtime& runtime_;
  const SenderSettings& settings_;
  const bool is_transactional_;
  TransactionalProducer producer_;
  ProducePipeline& pipeline_;
  TopicRouter router_;
  DeliveryReports reports_{runtime_};
  UnroutedRecords unrouted_{runtime_, router_, [this](auto& entry, const Failure& failure) {
                              take_routed(entry, failure);
                            }};
  protocol::NewRecord borrowed_;  // reused, so that its headers keep their memory
  const Duration step_time_max_;
  Instant committed_at_ = runtime_.now();

  Contents transaction_;
  std::vector<std::shared_ptr<Checkpoint>> inputs_;  // of the last send_offsets()
  std::uint64_t fence_event_ = 0;  // the event number of the last InitProducerId's response
  bool needs_init_ = true;
  bool is_open_ = false;  // as the application knows; the producer may have begun the next already
  bool is_step_running_ = false;
  bool is_step_awaited_ = false;
  bool is_closing_ = false;
  // Of the open transaction, or else since the last flush(). Overlapping flushes all report it.
  std::shared_ptr<Failure> failure_ = std::make_shared<Failure>();
  Failure end_;  // why the producer is finished
};

}  // namespace fencepost::client

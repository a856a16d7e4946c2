// An untidy relay of a Consumer and a Producer: it stops inside batches, stores offsets, warms a
// cache from old input and throws anywhere. It always means to copy each record once. So the
// checker requires exactly that, and a call may be refused only if the program has broken a rule.
#include "client/consumer.h"
#include "client/producer.h"
#include "tests/client/simulation/actor.h"

namespace fencepost::simulation::workload {

namespace {

struct LoopFailure {};

constexpr std::int64_t unknown_end = -2;  // of a warm-up, until the group has been asked

class TransactionLoop {
 public:
  explicit TransactionLoop(Actor& actor) : actor_(actor) {}

  void run() {
    if (actor_.dice.one_in(2))
      (void)actor_.call("Producer::init", limit_,
                        [&] { return is_bound_ ? producer_.init(consumer_) : producer_.init(); });
    for (Status status = start(); actor_.is_running() && status.next < NextStep::verify;) {
      try {
        if (actor_.program.assigns && happens(4)) rewind();
        if (happens(4)) start_warm_up(consumer_.assignment());
        status = poll(std::chrono::seconds(1));
        if (status.next == NextStep::close) break;
        end_warm_ups();
        if (has_sought_back_ && happens(2)) throw LoopFailure();
        if (!work_.empty()) status = is_bound_ ? transact_bound() : transact();
      } catch (const LoopFailure&) {
        status = {NextStep::abort};
      }
      // After an abort, its old input would come again and be refused for ever.
      if (has_warmed_ && status.next == NextStep::fix) break;
      if (!status) status = recover(status);
    }
    actor_.unlocked([this] {
      (void)producer_.close();
      (void)consumer_.close();
    });
  }

 private:
  bool happens(int one_in) { return !actor_.is_calm() && actor_.dice.one_in(one_in); }

  // Without regular refreshes, it can stay with a deposed broker until that is back.
  [[nodiscard]] client::ClientOptions consumer_options() const {
    client::ClientOptions options = actor_.options();
    if (actor_.program.assigns &&
        std::ranges::none_of(actor_.plan.script.faults, &Fault::is_permanent))
      options.settings.emplace_back("metadata.max.age.ms=300000");
    return options;
  }

  Status start() {
    const auto topics = std::span(actor_.plan.topics).first(actor_.plan.relays_both ? 2 : 1);
    if (!actor_.program.assigns) {
      const auto forget = [this](const std::vector<TopicPartition>& partitions) {
        for (const TopicPartition& it : partitions) warming_.erase(it);
      };
      const auto warm = [this](const std::vector<TopicPartition>& partitions) {
        const auto lock = actor_.lock();
        start_warm_up(partitions);
      };
      return consumer_.subscribe({topics.begin(), topics.end()}, {warm, forget, forget});
    }
    std::vector<TopicPartition> partitions;
    for (const auto& it : std::span(actor_.plan.script.cluster.topics).first(topics.size()))
      for (int i = 0; i < it.partition_count; ++i) partitions.push_back({it.name, i});
    Status status = consumer_.assign(partitions);
    start_warm_up(partitions);
    return status;
  }

  Status recover(Status status) {
    if (status.next < NextStep::verify)
      status = actor_.call("Producer::abort", limit_, [&] { return producer_.abort(); });
    if (!is_bound_) rewind();
    warming_.clear();
    if (std::exchange(has_sought_back_, false)) actor_.history.paths.insert(warm_abort_path);
    if (status && is_bound_ && !work_.empty() && happens(4)) status = send_dead_letter();
    work_ = {};
    actor_.sleep(100, 300);
    if (status || !happens(2)) return status;
    actor_.history.paths.insert("a consumer outlives its producer");
    const client::ClientOptions options = actor_.options();
    actor_.unlocked([&] { producer_ = client::Producer(options); });
    return actor_.call("Producer::init", limit_, [&] { return producer_.init(); });
  }

  // The program takes the aborted batch for done, apart from one record.
  Status send_dead_letter() {
    actor_.history.paths.insert(dead_letter_path);
    if (actor_.call("Producer::begin", limit_, [&] { return producer_.begin(consumer_); })) {
      send(work_.back());
      const Status status =
          actor_.call("Producer::commit", 2 * limit_, [&] { return producer_.commit(); });
      actor_.require(!status, "dead letter", "it has committed without a poll");
    }
    return actor_.call("Producer::abort", limit_, [&] { return producer_.abort(); });
  }

  void rewind() {
    (void)actor_.call("Consumer::rewind", {}, [&] { return consumer_.rewind(); });
    warming_.clear();
  }

  // Reads one partition from its start into a cache, while the others go on working.
  void start_warm_up(const std::vector<TopicPartition>& partitions) {
    if (!warms_ || !may_seek_ || actor_.is_calm() || partitions.empty() || !warming_.empty())
      return;
    const TopicPartition id = actor_.dice.pick(partitions);
    const std::int64_t end = consumer_.position(id).value_or(unknown_end);
    if (!(happens(2) ? consumer_.seek_to_beginning(id) : consumer_.seek(id, 0))) {
      actor_.history.paths.insert(refused_seek_path);
      return;
    }
    has_warmed_ = true;
    warming_[id] = end;
  }

  [[nodiscard]] bool is_for_cache(const client::ConsumedRecord& record) const {
    const auto it = warming_.find({std::string(record.topic), record.partition});
    return it != warming_.end() && record.offset < it->second;
  }

  // A warm partition returns to its offset, or just reads on.
  void end_warm_ups() {
    std::erase_if(warming_, [this](const auto& it) {
      const auto& [id, end] = it;
      if (end <= 0 || consumer_.position(id) < end) return false;
      const auto is_other = [&id](const client::ConsumedRecord& record) {
        return record.topic != id.topic || record.partition != id.partition;
      };
      if (std::ranges::any_of(work_, is_other) || happens(2)) {
        actor_.history.paths.insert(read_past_path);
        return false;
      }
      work_ = {};
      return has_sought_back_ = consumer_.seek(id, end).ok();
    });
  }

  // Leaves the end of the batch for the next poll.
  void hand_back() {
    if (!may_seek_ || has_warmed_ || work_.empty() || !happens(6)) return;
    const auto kept =
        static_cast<std::size_t>(actor_.dice.between(0, static_cast<int>(work_.size()) - 1));
    for (; work_.size() > kept; work_ = work_.first(work_.size() - 1)) {
      const client::ConsumedRecord& last = work_.back();
      (void)consumer_.seek({std::string(last.topic), last.partition}, last.offset);
    }
  }

  Status poll(std::chrono::milliseconds timeout) {
    // It may have to join again, after a TxnOffsetCommit without a response.
    Status status = actor_.call("Consumer::poll of a relay",
                                actor_.program.time("default.api.timeout.ms") + timeout,
                                [&] { return consumer_.poll(batch_, timeout); });
    work_ = {batch_.empty() ? nullptr : &batch_[0], batch_.size()};
    for (auto& [id, end] : warming_)
      if (end == unknown_end && !consumer_.committed(id, end)) throw LoopFailure();
    for (const client::ConsumedRecord& it : batch_) {
      Position unknown;
      actor_.note_read(it, unknown);
    }
    return status;
  }

  void send(const client::ConsumedRecord& it) {
    actor_.unlocked([&] { producer_.send(actor_.plan.output, it.key, it.value, it.headers); });
  }

  // Returns false if it has stopped early, which it does not tell the client.
  bool send_batch() {
    const int size = static_cast<int>(work_.size());
    if (!warming_.empty()) actor_.history.paths.insert(warm_commit_path);
    bool is_left = false;
    try {
      for (const client::ConsumedRecord& it : batch_) {
        if (&it == work_.data() + size) break;
        if (is_for_cache(it)) continue;
        if (happens(10 * size)) throw LoopFailure();
        send(it);
        if (stores_) (void)consumer_.store_offset(it);
        is_left = work_.size() == batch_.size() && happens((stores_ ? 4 : 20) * size);
        if (is_left) break;
      }
    } catch (const LoopFailure&) {
      if (work_.size() < batch_.size() || !happens(2)) throw;
      is_left = true;
    }
    if (is_left) actor_.history.paths.insert(left_transaction_path);
    return !is_left;
  }

  // It spans polls without a rebalance callback, so only the library protects it.
  Status transact_bound() {
    hand_back();
    dawdle();
    Status status =
        actor_.call("Producer::begin", limit_, [&] { return producer_.begin(consumer_); });
    bool is_whole = true;
    for (; status; status = poll(std::chrono::milliseconds(500))) {
      hand_back();
      is_whole = send_batch();
      dawdle();
      if (!is_whole || !happens(2)) break;
    }
    if (!status) return status;
    status = actor_.call("Producer::commit", 2 * limit_, [&] { return producer_.commit(); });
    actor_.require(status.next != NextStep::fix || !is_whole || may_be_refused(), "bound commit",
                   status.text);
    return status;
  }

  Status transact() {
    hand_back();
    dawdle();
    Status status = actor_.call("Producer::begin", limit_, [&] { return producer_.begin(); });
    const bool has_offsets_first = actor_.dice.one_in(2);
    if (status && has_offsets_first) status = send_offsets();
    if (!status) return status;
    const bool is_whole = send_batch();
    if (!has_offsets_first || stores_ || actor_.dice.one_in(5)) status = send_offsets();
    dawdle();
    // Also after an error, which must prevent the commit.
    status = actor_.call("Producer::commit", limit_, [&] { return producer_.commit(); });
    actor_.require(status.next != NextStep::fix || !is_whole || may_be_refused(), "commit",
                   status.text);
    if (status && !is_whole) rewind();
    return status;
  }

  Status send_offsets() {
    dawdle();
    const client::ConsumerGroupMetadata group = consumer_.group_metadata();
    dawdle();
    Status status = actor_.call("Producer::send_offsets", limit_, [&] {
      return producer_.send_offsets(consumer_.positions(), group);
    });
    actor_.require(status.ok() || status.next == NextStep::abort ||
                       status.next == NextStep::close ||
                       (status.next == NextStep::fix && may_be_refused()),
                   "send_offsets", status.text);
    return status;
  }

  [[nodiscard]] bool may_be_refused() const {
    return has_warmed_ ||
           actor_.plan.script.has(FaultKind::withdraw_credentials, FaultKind::lose_tail);
  }

  void dawdle() {
    if (happens(8)) actor_.sleep(0, actor_.dice.one_in(5) ? 6'000 : 500);
    if (happens(15)) throw LoopFailure();
  }

  Actor& actor_;
  const bool is_bound_ = actor_.dice.one_in(2);
  const Duration limit_ = 2 * actor_.program.time("delivery.timeout.ms") +
                          4 * actor_.program.time("request.timeout.ms");
  const bool stores_ = actor_.program.has("enable.auto.offset.store", "false");
  // An offset that the application passes in has no topic id.
  const bool may_seek_ =
      !actor_.plan.relays_both || !actor_.plan.script.has(FaultKind::delete_topic);
  const bool warms_ = actor_.dice.one_in(2);
  std::map<TopicPartition, std::int64_t> warming_;  // the offset at which its work begins
  bool has_warmed_ = false;
  bool has_sought_back_ = false;
  client::Batch batch_;
  std::span<const client::ConsumedRecord> work_;  // the part of the batch that is to be sent
  client::Consumer consumer_{consumer_options()};
  client::Producer producer_{actor_.options()};
};

}  // namespace

void relay_with_send_offsets(Actor& actor) {
  TransactionLoop(actor).run();
}

}  // namespace fencepost::simulation::workload

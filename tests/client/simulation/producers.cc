// Random calls of Producer and Delivery, with and without transactions.
#include "client/producer.h"
#include "tests/client/simulation/actor.h"
#include "tools/simulation/record_generator.h"

namespace fencepost::simulation::workload {

namespace {

// One thread's sends.
class Writer {
 public:
  Writer(Actor& actor, client::Producer& producer, std::optional<std::size_t> transaction = {})
      : actor_(actor),
        history_(actor.history),
        producer_(producer),
        transaction_(transaction),
        number_(++history_.writers),
        records_(actor.seed + static_cast<std::uint64_t>(number_), {2'000, 20}) {}

  void send_burst() {
    Dice& dice = actor_.dice;
    const std::vector<std::string>& topics = actor_.plan.topics;
    const auto usable = std::span(topics).first(transaction_ ? 2 : topics.size());
    std::string topic = dice.pick(usable);
    for (int count = dice.between(1, dice.one_in(12) ? 70 : 6); count > 0; --count) {
      if (dice.one_in(3)) topic = dice.pick(usable);
      DrawnRecord record = records_.next();
      if (topic == actor_.plan.compacted && dice.one_in(20)) record.key.reset();
      if (actor_.is_calm()) record.key = "valid";
      send(topic, dice.one_in(4) ? std::optional(0) : std::nullopt, record, false);
      if (actor_.is_calm()) break;
    }
  }

  void race_close() {
    is_racing_close_ = true;
    send_burst();
  }

  void send_probes() {
    // From anywhere, because a small buffer takes only the first ones.
    std::vector<TopicPartition> all(history_.available.begin(), history_.available.end());
    std::rotate(all.begin(), all.begin() + actor_.dice.between(0, static_cast<int>(all.size())),
                all.end());
    for (const TopicPartition& it : all)
      if (it.topic != actor_.plan.output) send(it.topic, it.partition, {"probe", "", {}}, true);
  }

  void wait_for_one() {
    if (pending_.empty()) return;
    const Duration timeout = milliseconds(actor_.dice.between(0, 500));
    if (!pending_.back().delivery) return poll(timeout);
    (void)actor_.call("Delivery::wait", timeout,
                      [&] { return pending_.back().delivery->wait(in_ms(timeout)); });
  }

  void flush(bool is_alone) {
    const Duration timeout = milliseconds(actor_.dice.between(0, 300));
    const bool has_timeout = actor_.dice.one_in(3);
    // A record of try_send() may wait for metadata first.
    const Duration limit =
        (actor_.program.uses_callbacks ? 2 : 1) * actor_.program.time("delivery.timeout.ms");
    const Instant begin = actor_.instance.now();
    const Status status =
        has_timeout ? actor_.call("Producer::flush with a timeout", timeout,
                                  [&] { return producer_.flush(in_ms(timeout)); })
                    : actor_.call("Producer::flush", limit, [&] { return producer_.flush(); });
    if (status.next == NextStep::retry)
      return actor_.require(has_timeout && actor_.instance.now() >= begin + timeout, "flush",
                            "a repeated call would send nothing");
    collect();
    const bool has_failed = std::exchange(has_failed_, false);
    if (!status) return;
    actor_.require(pending_.empty(), "flush", "it succeeded before a record had its result");
    actor_.require(!is_alone || !has_failed, "flush", "it succeeded although a send failed");
  }

  // Moves the results that have come into the history.
  void collect() {
    const Program& program = actor_.program;
    const Instant expired =
        actor_.instance.now() - program.time("delivery.timeout.ms") - history_.slack;
    const auto is_old = [&](const Pending& it) {
      return std::max(it.sent_at, history_.held_until(actor_.instance)) + it.grace < expired;
    };
    if (program.uses_callbacks) poll({});
    await_callbacks([&] {
      return std::ranges::none_of(pending_, [&](const Pending& it) {
        return !it.delivery && !it.report->has_value() && is_old(it);
      });
    });
    const bool looks_idle =
        program.is_operated && !pending_.empty() && !producer_.health().has_backlog;
    pending_.remove_if([&](const Pending& it) {
      if (it.delivery ? it.delivery->is_done() : it.report->has_value())
        return note_result(it), true;
      actor_.require(!looks_idle || !it.delivery, "health", "a record waits without a backlog");
      actor_.require(!is_old(it), "delivery.timeout.ms", "a record has no result after it");
      return false;
    });
    const auto fits = [&] { return bytes_without_result() <= program.number("buffer.memory"); };
    await_callbacks(fits);
    actor_.require(fits(), "buffer.memory", "it is exceeded");
    const client::Statistics now = producer_.statistics();
    const std::size_t records_max = program.number("queue.buffering.max.messages");
    actor_.require(now.queued_bytes <= program.number("buffer.memory") &&
                       (now.queued_bytes == 0) == (now.queued_records == 0) &&
                       (records_max == 0 || now.queued_records <= records_max),
                   "statistics", "the queue is wrong");
  }

  void collect_after_close() {
    collect();
    actor_.require(pending_.empty(), "closing", "a record has no result");
  }

 private:
  struct Pending {
    std::size_t id;
    std::size_t bytes;
    bool is_valid;
    Instant sent_at{};
    Duration grace{};  // for the metadata
    std::optional<client::Delivery> delivery = {};
    std::shared_ptr<std::optional<client::DeliveryReport>> report =
        std::make_shared<std::optional<client::DeliveryReport>>();
  };

  [[nodiscard]] std::size_t bytes_without_result() const {
    std::size_t bytes = 0;
    // A real thread may be in the middle of a callback.
    for (const Pending& it : pending_)
      if (it.delivery || (history_.mutex == nullptr && !it.report->has_value())) bytes += it.bytes;
    return bytes;
  }

  void poll(Duration timeout) {
    (void)actor_.call("Producer::poll", timeout,
                      [&] { return producer_.poll(in_ms(timeout)), Status(); });
  }

  // A record has its result, and has left the buffer, when its callback is due. Another thread may
  // be running the callbacks, and poll() waits for that only with a timeout.
  void await_callbacks(const std::function<bool()>& is_enough) {
    for (int i = 0; i < 100 && !is_enough() && producer_.statistics().due_callbacks > 0; ++i)
      poll(milliseconds(1));
  }

  [[nodiscard]] bool has_large_buffer() const {
    return actor_.program.number("buffer.memory") > 1'000'000 &&
           actor_.program.has("queue.buffering.max.messages", "0");
  }

  // Uses one of the three calls at random.
  void hand_over(const client::OutgoingRecord& record, Pending it) {
    const auto callback = [&actor = actor_, &producer = producer_,
                           report = it.report](const client::DeliveryReport& given) {
      const auto lock = actor.lock();
      actor.require(!std::exchange(*report, given), "delivery callback",
                    "a record has two results");
      if (actor.program.is_operated && actor.history.mutex == nullptr && given.offset % 64 == 0)
        actor.require(producer.flush().next == NextStep::fix, "call from a callback",
                      "it is not refused");
    };
    const int way = actor_.program.uses_callbacks ? actor_.dice.between(0, 3) : 0;
    if (way < 2) {
      (void)actor_.call("Producer::send", actor_.program.time("max.block.ms"), [&] {
        if (way == 0)
          it.delivery = producer_.send(record);
        else
          producer_.send(record, callback);
        return Status();
      });
    } else {
      it.grace = actor_.program.time("delivery.timeout.ms");
      const Status status = actor_.call("Producer::try_send", {},
                                        [&] { return producer_.try_send(record, callback); });
      if (!status) *it.report = {status};
      if (status.next == NextStep::retry) {
        history_.sent[it.id].result = status;
        history_.sent[it.id].transaction.reset();
        return actor_.require(!has_large_buffer(), "try_send", status.text);
      }
    }
    it.sent_at = actor_.instance.now();
    pending_.push_back(std::move(it));
  }

  void send(const std::string& topic, std::optional<int> partition, const DrawnRecord& record,
            bool is_probe) {
    const std::size_t id = history_.sent.size();
    const std::string id_text = std::to_string(id);
    std::vector<client::Header> headers;
    headers.reserve(record.headers.size() + 1);
    for (const protocol::RecordHeader& it : record.headers)
      headers.push_back(
          {it.key, it.value ? client::NullableBytes(it.value->text()) : std::nullopt});
    headers.push_back({"id", id_text});
    history_.sent.push_back({topic,
                             digest_of(record.key, record.value, headers),
                             number_,
                             transaction_,
                             is_probe,
                             {},
                             partition.value_or(-1)});
    hand_over({topic, record.key, record.value, headers, partition},
              {id, record.value.value_or("").size(), record.key || topic != actor_.plan.compacted});
  }

  void note_result(const Pending& it) {
    if (it.delivery)
      *it.report = {actor_.call("Delivery::wait", {}, [&] { return it.delivery->wait(); }),
                    it.delivery->partition(), it.delivery->offset()};
    const auto [status, partition, offset] = it.report->value();
    Sent& sent = history_.sent[it.id];
    sent.offset = offset;
    sent.partition = partition;
    if (!actor_.instance.is_killed()) sent.result = status;
    if (status && sent.is_probe) history_.acknowledged_probes.insert({sent.topic, sent.partition});
    if (status) return;
    has_failed_ = true;
    if (it.is_valid && !transaction_ && !actor_.plan.harms(sent.topic))
      demand_a_cause(sent, status,
                     it.grace > Duration() ? it.grace : actor_.program.time("max.block.ms"));
  }

  void demand_a_cause(const Sent& sent, const Status& status, Duration patience) const {
    const Script& script = actor_.plan.script;
    const std::string text = "a valid record for " + sent.topic + " failed: " + status.text;
    if (sent.partition >= 0)
      return actor_.require(actor_.plan.is_disturbed(), "scope of a failure", text);
    if (status.next == NextStep::close && is_racing_close_) return;
    const bool may_wait = patience >= std::chrono::seconds(3) && has_large_buffer();
    const bool has_one_bad_broker =
        script.faults.size() == 1 && script.has(FaultKind::crash_broker, FaultKind::isolate_broker);
    actor_.require(!may_wait || (actor_.plan.is_disturbed() && !has_one_bad_broker),
                   "send to a healthy topic", text);
  }

  Actor& actor_;
  History& history_;
  client::Producer& producer_;
  std::optional<std::size_t> transaction_;
  int number_;
  RecordGenerator records_;
  std::list<Pending> pending_;
  bool is_racing_close_ = false;
  bool has_failed_ = false;  // since the last flush
};

void close_producer(Actor& actor, client::Producer& producer) {
  const Duration timeout =
      milliseconds(actor.plan.is_disturbed() && actor.dice.one_in(3) ? 20 : 3'000);
  (void)actor.call("Producer::close", timeout, [&] { return producer.close(in_ms(timeout)); });
}

// Returns false if the producer is finished.
bool run_transaction(Actor& actor, client::Producer& producer) {
  const Duration limit =
      2 * actor.program.time("delivery.timeout.ms") + 4 * actor.program.time("request.timeout.ms");
  const bool is_calm = actor.is_calm();
  const std::size_t number = actor.history.transactions.size();
  Ending& ending = actor.history.transactions.emplace_back(Ending::not_committed);
  std::list<Writer> writers;
  actor.run_threads(actor.dice.one_in(6) ? 2 : 1, [&](int) {
    Writer& writer = writers.emplace_back(actor, producer, number);
    for (int bursts = actor.dice.between(is_calm ? 1 : 0, 2); bursts > 0; --bursts) {
      writer.send_burst();
      if (actor.dice.one_in(4)) writer.flush(true);
      if (actor.dice.one_in(3)) actor.sleep(0, 600);
    }
  });
  if (!is_calm && actor.dice.one_in(20)) return false;
  Status status{NextStep::abort};
  if (is_calm || !actor.dice.one_in(4)) {
    ending = Ending::unknown;
    status = actor.call("Producer::commit", limit, [&] { return producer.commit(); });
    if (actor.instance.is_killed()) return false;
    if (status.next != NextStep::verify)
      ending = status ? Ending::committed : Ending::not_committed;
    if (status && is_calm) actor.standing->has_committed = true;
  }
  if (status.next == NextStep::abort || status.next == NextStep::fix)
    status = actor.call("Producer::abort", limit, [&] { return producer.abort(); });
  for (Writer& it : writers) it.collect();
  return status.ok();
}

}  // namespace

void produce(Actor& actor) {
  client::Producer producer(actor.options());
  actor.nested_call = [&producer] { return producer.flush(); };
  const int threads = actor.dice.between(1, 2);
  std::list<Writer> writers;
  bool restarts = false;
  actor.run_threads(threads, [&](int thread) {
    Writer& writer = writers.emplace_back(actor, producer);
    while (actor.is_running() && !restarts) {
      if (!actor.is_calm()) {
        writer.send_burst();
        if (actor.dice.one_in(5)) writer.flush(threads == 1);
        if (actor.dice.one_in(5)) writer.wait_for_one();
        if (actor.dice.one_in(30)) restarts = true;
      } else if (thread == 0) {
        writer.send_probes();
        actor.sleep(300, 300);
      }
      writer.collect();
      if (actor.program.is_operated) actor.check_health(producer.health());
      if (!restarts) actor.sleep(0, 1'200 * threads);
    }
  });
  actor.run_threads(threads, [&](int thread) {
    if (thread == 0) return close_producer(actor, producer);
    actor.sleep(0, 3);
    writers.back().race_close();
  });
  actor.require(threads > 1 || producer.statistics().due_callbacks == 0, "closing",
                "a callback has not run");
  for (Writer& it : writers) it.collect_after_close();
}

void transact(Actor& actor) {
  client::Producer producer(actor.options());
  const Duration limit = std::max(actor.program.time("max.block.ms"), milliseconds(2'000));
  while (actor.is_running()) {
    const Status begun = actor.call("Producer::begin", limit, [&] { return producer.begin(); });
    if (begun ? !run_transaction(actor, producer) : begun.next == NextStep::close) break;
    if (!begun || !actor.dice.one_in(4)) actor.sleep(1, 2'000);
  }
  close_producer(actor, producer);
}

}  // namespace fencepost::simulation::workload

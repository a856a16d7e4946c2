// A slow handler works off a backlog that exceeds its consumer's memory, beside a quiet topic. The
// run checks the bound on a partition's wait that client/REFERENCE.md states, and that health does
// not call the wait a stall.
#include <fmt/format.h>

#include "client/consumer.h"
#include "client/producer.h"
#include "tests/client/simulation/runs.h"
#include "tools/simulation/host/process.h"
#include "tools/simulation/search/dice.h"
#include "tools/simulation/supervisor/supervisor.h"

namespace fencepost::simulation::workload {

namespace {

// Sizes are in records, each of which takes about 1 KiB in a batch.
struct Backlog {
  explicit Backlog(std::uint64_t seed) : dice(seed, "backlog") {}

  // How many records of other partitions may come before the next one of a partition.
  [[nodiscard]] int wait_max() const {
    return memory + 2 * (partitions + 1) * std::max({fetch, batch, poll});
  }

  Dice dice;
  int partitions = dice.of_any_magnitude(3, 40);
  int fetch = dice.of_any_magnitude(2, 24);
  int batch = dice.of_any_magnitude(1, fetch + 2);
  int poll = dice.of_any_magnitude(1, fetch);
  int memory = fetch * dice.between(2, 8);
  int length = 4 * wait_max() / partitions;
  Duration handler_time = milliseconds(dice.of_any_magnitude(50, 1'500));
  TopicPartition quiet{dice.one_in(2) ? "alerts" : "urgent", 0};
  bool is_growing = dice.one_in(2);
  bool is_transactional = dice.one_in(4);
  std::string codec = dice.one_in(4) ? "lz4" : "none";
};

class BacklogReader {
 public:
  BacklogReader(Backlog& plan, Instance& self, Findings& findings)
      : plan_(plan), self_(self), findings_(findings) {}

  void run() {
    std::vector<TopicPartition> all{plan_.quiet};
    for (char& it : value_) it = static_cast<char>(plan_.dice.between(0, 255));
    for (int i = 0; i < plan_.partitions; ++i)
      write(all.emplace_back(TopicPartition{"bulk", i}), plan_.length);
    require(writer_.flush());
    if (plan_.is_transactional) require(committer_.init(consumer_));
    require(consumer_.assign(all));
    while (!findings_.is_over && delivered_ < 3 * plan_.wait_max()) {
      take_batch();
      if (waits_[plan_.quiet].unread == 0 && plan_.dice.one_in(8)) write(plan_.quiet, 1);
      if (plan_.is_growing) write(plan_.dice.pick(all), 1);
      require(writer_.flush());
      check();
    }
  }

 private:
  struct Wait {
    int unread = 0;
    int since = 0;  // a value of delivered_
  };

  client::ClientOptions options_with(const std::vector<std::string>& settings) {
    client::ClientOptions options = self_.options();
    options.settings.insert(options.settings.end(), settings.begin(), settings.end());
    return options;
  }

  void require(const client::Status& status) {
    if (!status) findings_.violate("backlog: " + status.text);
  }

  // Values differ, so that a codec leaves their size as it is.
  void write(const TopicPartition& id, int count) {
    Wait& wait = waits_[id];
    if (wait.unread == 0) wait.since = delivered_;
    wait.unread += count;
    for (int i = 0; i < count; ++i) {
      for (char& it : value_) ++it;
      writer_.send({id.topic, {}, value_, {}, id.partition});
    }
  }

  void take_batch() {
    client::Batch batch;
    require(consumer_.poll(batch, std::chrono::seconds(5)));
    if (batch.empty()) findings_.violate("backlog: a poll is empty");
    for (const client::ConsumedRecord& it : batch) {
      Wait& wait = waits_[{std::string(it.topic), it.partition}];
      wait = {wait.unread - 1, ++delivered_};
    }
    self_.sleep(plan_.handler_time);
    if (!plan_.is_transactional) return;
    require(committer_.begin(consumer_));
    require(committer_.commit());
  }

  void check() {
    for (const auto& [id, wait] : waits_)
      if (wait.unread > 0 && delivered_ - wait.since > plan_.wait_max())
        findings_.violate(fmt::format(
            "fairness: {} has waited for over {} records; there are {} partitions, and the records "
            "in memory, a Fetch, a batch and a poll are {}, {}, {} and {}",
            to_string(id), plan_.wait_max(), plan_.partitions, plan_.memory, plan_.fetch,
            plan_.batch, plan_.poll));
    const Duration stall = consumer_.health().since_progress;
    if (stall > plan_.handler_time + std::chrono::seconds(3))
      findings_.violate(fmt::format("health: a busy consumer reports {} ms without progress",
                                    to_milliseconds(stall)));
  }

  Backlog& plan_;
  Instance& self_;
  Findings& findings_;
  std::string value_ = std::string(1'000, ' ');
  std::map<TopicPartition, Wait> waits_;
  int delivered_ = 0;
  client::Producer writer_{options_with(
      {fmt::format("batch.size={}", plan_.batch << 10), "compression.type=" + plan_.codec})};
  client::Consumer consumer_{
      options_with({"group.id=backlog", "enable.auto.commit=false", "auto.offset.reset=earliest",
                    fmt::format("queued.max.messages.kbytes={}", plan_.memory),
                    fmt::format("max.partition.fetch.bytes={}", plan_.fetch << 10),
                    fmt::format("max.poll.records={}", plan_.poll)})};
  client::Producer committer_{options_with({"transactional.id=backlog"})};
};

}  // namespace

Findings run_backlog(std::uint64_t seed, const RunOptions& options) {
  Backlog plan(seed);
  Script script = draw_cluster(seed);
  minibroker::ClusterSettings& cluster = script.cluster;
  cluster.broker_count = plan.dice.between(1, 3);
  drop_replication(cluster);
  cluster.topics = {{"bulk", plan.partitions, 1}, {plan.quiet.topic, 1, 1}};
  if (plan.dice.one_in(5)) cluster.max_incremental_fetch_session_cache_slots = 0;
  Supervisor supervisor(script, options.trace);
  Findings& findings = supervisor.around().findings;
  bool has_ended = false;
  supervisor.add("reader", blocking([&](Instance& self) {
                   BacklogReader(plan, self, findings).run();
                   has_ended = true;
                 }));
  supervisor.run_until([] { return true; }, {});
  supervisor.await_exits(std::chrono::hours(4));
  if (!has_ended) findings.violate("backlog: the reader does not finish");
  return supervisor.finish();
}

}  // namespace fencepost::simulation::workload

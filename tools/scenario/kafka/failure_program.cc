#include "tools/scenario/kafka/failure_program.h"
#include <fmt/format.h>
#include <array>
#include "protocol/base/random.h"

namespace fencepost::kafka {

namespace {

constexpr int broker_count = 3;
constexpr std::array<std::string_view, 2> producers{"P", "Q"};

// Partition N of each topic starts on broker N + 1. Topic `single` has no other replica.
class ProgramWriter {
 public:
  explicit ProgramWriter(std::uint64_t seed) : random_(seed, "failures") {
    text_ = fmt::format(R"(title: Broker failures, seed {}
brokers: 3
settings: {{offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3}}
topics:
  replicated: {{partitions: 3, replication_factor: {}}}
  single: {{partitions: 3}}
steps:
)",
                        seed, 2 + pick(2));
  }

  std::string write() {
    for (const std::string_view producer : producers) initialize(producer);
    for (int round = 0; round < 2; ++round) {
      const int broker = 1 + pick(broker_count);
      if (pick(2) == 0) step("sync: {}", broker);
      for (const std::string_view producer : producers) write_transaction(producer);
      fail(broker);
    }
    observe();
    return text_;
  }

 private:
  int pick(int count) { return static_cast<int>(random_.below(static_cast<std::uint64_t>(count))); }

  template <class... Arguments>
  void step(std::string_view format, const Arguments&... arguments) {
    text_ += "  - " + fmt::format(fmt::runtime(format), arguments...) + "\n";
  }

  void initialize(std::string_view producer) {
    step("{0}.init_producer_id: {{transactional_id: {0}, transaction_timeout: 15m}}", producer);
  }

  void produce(std::string_view producer, std::string_view topic) {
    step("{}.produce: {{to: {}-{}, key: k, value: v{}}}", producer, topic, pick(broker_count),
         ++values_);
  }

  void write_transaction(std::string_view producer) {
    produce(producer, "replicated");
    produce(producer, "single");
    if (pick(2) == 0)
      step("{0}.txn_offset_commit: {{group: {0}, offsets: {{single-0: {1}}}}}", producer, values_);
  }

  void end(std::string_view producer) {
    step("{}.end_txn: {}", producer, pick(3) == 0 ? "abort" : "commit");
  }

  // Clients stay away from a paused or isolated broker, where responses depend on timing.
  void fail(int broker) {
    const int kind = pick(5);
    const bool is_crash = kind > 1;
    if (kind == 0) step("pause: {}", broker);
    if (kind == 1) step("partition: {{between: broker-{}, and: controller}}", broker);
    if (is_crash) step("crash: {{broker: {}, unsynced: {}}}", broker, kind == 2 ? "lost" : "kept");
    step("clock.advance: 10s");
    if (is_crash) {
      produce("P", "replicated");
      end("P");
      step("restart: {}", broker);
    }
    if (kind == 0) step("resume: {}", broker);
    if (kind == 1) step("heal: {{}}");
    step("clock.advance: 5s");
    if (!is_crash) end("P");
    if (pick(3) == 0)
      initialize("Q");
    else
      end("Q");
  }

  void observe() {
    for (const std::string_view producer : producers) {
      step("R.describe_transactions: {}", producer);
      step("R.offset_fetch: {{group: {}, partitions: single-0, require_stable: false}}", producer);
    }
    for (const std::string_view topic : {"replicated", "single"})
      for (int partition = 0; partition < broker_count; ++partition)
        for (const std::string_view verb : {"watermarks", "read", "describe_producers"})
          step("R.{}: {}-{}", verb, topic, partition);
  }

  Random random_;
  std::string text_;
  int values_ = 0;
};

}  // namespace

std::string failure_program(std::uint64_t seed) {
  return ProgramWriter(seed).write();
}

}  // namespace fencepost::kafka

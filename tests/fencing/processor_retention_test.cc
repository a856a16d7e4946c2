// Output whose timestamps are older than its topic's retention.
#include "tests/fencing/processor_world.h"

namespace fencepost::fencing {

namespace {

using minibroker::sim::FaultAction;
using protocol::ApiKey;
using TopicConfig = std::map<std::string, std::string>;

constexpr const char* expired_text = "retention would delete the output for out-0 at once";

// A record's value is the age of its result in hours. By default, out keeps records for 168 hours.
struct RetentionWorld : ProcessorWorld {
  explicit RetentionWorld(const TopicConfig& config = {}) : ProcessorWorld(with_output(config)) {
    context_fold = [](KeyState, const InputRecord& record, Context& context) {
      const std::int64_t age_ms = std::stoll(std::string(record.value.value())) * 3'600'000;
      context.emit({.topic = "out",
                    .key = record.key,
                    .value = record.value,
                    .timestamp = context.now() - age_ms});
      return NewState();
    };
  }
  static minibroker::ClusterSettings with_output(const TopicConfig& config) {
    minibroker::ClusterSettings chosen = settings();
    chosen.start = Instant(std::chrono::hours(500'000));
    chosen.topics.at(2).config = config;
    return chosen;
  }

  // Long enough for the brokers to apply the retention.
  std::size_t count_kept_results() {
    wait(600);
    return output().size();
  }
};

}  // namespace

TEST_CASE("Output that retention would delete at once is not committed", "[processor][retention]") {
  RetentionWorld world(GENERATE(TopicConfig{}, TopicConfig{{"cleanup.policy", "compact,delete"}}));
  world.options.on_bad_record = GENERATE(BadRecordPolicy::stop, BadRecordPolicy::skip);
  world.produce({"a=720", "b=719"});
  for (int start = 0; start < 2; ++start) {
    const std::string error = world.process();
    CHECK(mentions(error, expired_text));
    CHECK(mentions(error, "Raise retention.ms of topic out"));
    CHECK(world.host->processor().stop_cause().cause == EventCause::expired_output);
  }
  CHECK(world.offset() <= 0);
  CHECK(world.partition("out", 0).log_end_offset == 0);
}

TEST_CASE("Old output is committed to a topic that keeps it", "[processor][retention]") {
  RetentionWorld world(GENERATE(TopicConfig{{"retention.ms", "-1"}},
                                TopicConfig{{"retention.ms", "3600000000"}},
                                TopicConfig{{"cleanup.policy", "compact"}},
                                TopicConfig{{"message.timestamp.type", "LogAppendTime"}}));
  world.produce_and_process({"a=720", "b=719"});
  CHECK(world.count_kept_results() == 2);
  CHECK(world.warnings.empty());
}

TEST_CASE("Expired output passes if its commit marker keeps its segment",
          "[processor][retention]") {
  const auto [key, value, is_kept] = GENERATE(table<std::string, std::string, bool>({
      {"segment.ms", "604800000", true},
      {"segment.ms", "3600000", false},
      {"segment.jitter.ms", "604000000", false},
      {"segment.bytes", "1048576", false},
  }));
  RetentionWorld world({{"retention.ms", "3600000"}, {key, value}});
  world.produce({"a=24"});
  CHECK(world.process().contains(expired_text) == !is_kept);
  CHECK(world.count_kept_results() == (is_kept ? 1 : 0));
}

TEST_CASE("One old result among recent ones is committed and kept", "[processor][retention]") {
  RetentionWorld world;
  SECTION("in one flush") {
    world.produce_and_process({"a=720", "b=0"});
  }
  SECTION("alone in its flush, after a restart") {
    world.produce_and_process({"a=0"});
    world.produce_and_process({"b=720"});
  }
  CHECK(world.count_kept_results() == 2);
}

TEST_CASE("A recent result does not save the batches before it", "[processor][retention]") {
  RetentionWorld world;
  world.options.settings.emplace_back("batch.size=200");
  const std::string key(100, 'k');
  world.produce({key + "=720", key + "=720", key + "=720", "b=0"});
  CHECK(mentions(world.process(), expired_text));
}

TEST_CASE("Recent output causes no request, and old output waits for an answer",
          "[processor][retention]") {
  RetentionWorld world;
  world.start();
  const std::uint64_t rule = world.fault(FaultAction::close, ApiKey::describe_configs, -1);
  world.produce({"a=0"});
  world.wait();
  CHECK(world.output().size() == 1);
  CHECK(world.hits(rule) == 0);
  world.produce({"b=720"});
  world.wait(10);
  CHECK(world.output().size() == 1);
  world.brokers().end_faults(world.now());
  world.wait(5);
  CHECK(world.stop().empty());
  CHECK(world.output().size() == 2);
}

TEST_CASE("A user who may not read the topic's configuration is warned once",
          "[processor][retention]") {
  RetentionWorld world;
  world.start();
  world.brokers().faults().add({.action = FaultAction::error,
                                .api_key = ApiKey::describe_configs,
                                .count = -1,
                                .error = protocol::ErrorCode::topic_authorization_failed});
  for (const char* record : {"a=720", "b=720"}) {
    world.produce({record});
    world.wait(40);
  }
  CHECK(world.stop().empty());
  CHECK(world.offset() == 2);
  CHECK(world.count_kept_results() == 1);  // the first commit's marker protects only the second
  CHECK(world.warnings ==
        "cannot verify that topic out keeps output with old timestamps: "
        "TOPIC_AUTHORIZATION_FAILED; that check needs DescribeConfigs on the topic\n");
}

TEST_CASE("Old output outlasts a crash of its leader", "[processor][retention]") {
  minibroker::ClusterSettings chosen = RetentionWorld::with_output({});
  chosen.broker_count = 3;
  chosen.offsets_topic_replication_factor = chosen.transaction_state_log_replication_factor = 3;
  for (minibroker::TopicSettings& topic : chosen.topics) topic.replication_factor = 3;
  ProcessorWorld world(chosen);
  world.context_fold = RetentionWorld().context_fold;
  world.produce({"a=0"});
  world.start();
  world.brokers().crash(world.partition("out", 0).leader_id, minibroker::sim::Unsynced::kept,
                        world.now());
  world.produce({"b=720"});
  world.wait(60);
  CHECK(world.stop().empty());
  CHECK(world.output() == Texts{"a=0", "b=720"});
}

}  // namespace fencepost::fencing

// A scenario's cluster applies its settings as Kafka does, or the run says that it does not.
#include "tools/scenario/language/settings.h"
#include "minibroker/config/adjusted_settings.h"
#include "minibroker/config/configuration.h"
#include "tests/golden.h"
#include "tests/tools/scenario/scenario_text.h"

#include "tests/catch.h"

namespace fencepost::scenario {
namespace {

TEST_CASE("A coordinator exists only if its topic has the given replicas", "[tools][settings]") {
  const std::string prefix = GENERATE("offsets.topic", "transaction.state.log");
  const int brokers = GENERATE(1, 2, 3);
  const int replicas = GENERATE(1, 2, 3);
  CHECK(is_green("variants: [{name: v, brokers: " + std::to_string(brokers) + ", settings: {" +
                     prefix + ".replication.factor: " + std::to_string(replicas) + "}}]\n",
                 std::string("  - A.find_coordinator: {key: k, type: ") +
                     (prefix == "offsets.topic" ? "group" : "transaction") + "}\n    expect: " +
                     (replicas > brokers ? "COORDINATOR_NOT_AVAILABLE" : "NONE")));
}

TEST_CASE("Coordinators move to added partitions only after a restart", "[tools][settings]") {
  Scenario scenario = from_file("tests/tools/kafka/coordinator-topics-grow.yaml");
  CHECK(run(scenario).ok);
  scenario.brokers = 2;
  scenario.steps.erase(std::ranges::find(scenario.steps, find_world_verb("stop"), &Step::verb),
                       scenario.steps.end());
  CHECK(run(scenario).ok);
}

TEST_CASE("Transactional ids expire although their tombstones exceed one batch",
          "[tools][settings]") {
  const std::string count = GENERATE("1", "4", "30");
  CHECK(is_green(
      "variants: [{name: v, settings: {message.max.bytes: 600}}]\n",
      "  - {P.init_producer_id: " + std::string(150, 't') + "$i, repeat: " + count +
          "}\n  - clock.advance: 8d\n  - {O.list_transactions: {}, expect: {transactions: {}}}"));
}

TEST_CASE("An actor's first step reaches the broker that it names", "[tools][settings]") {
  CHECK(is_green("brokers: 2\n", R"(
  - A.alter_configs: {broker: 2, set: {message.max.bytes: 80}}
  - {B.describe_configs: {broker: 2, key: message.max.bytes}, expect: {value: 80}}
  - {C.describe_configs: {broker: 1, key: message.max.bytes}, expect: {value: 1048588}}
)"));
}

TEST_CASE("A run names the settings that it does not apply as written", "[tools][settings]") {
  RunOptions old;
  old.as_version = "2.8";
  const Ran ran = run(parsed(R"(title: t
features: {transaction.version: 1}
settings: {max.connections: 1, producer.id.expiration.ms: 9}
topics: {a: {flush.ms: 1, retention.ms: 1}}
steps: [O.alter_configs: {set: {num.io.threads: 9}}])"),
                      old);
  CHECK(contains(ran, "in the simulation: flush.ms of topic a, max.connections, num.io.threads\n"));
  CHECK(contains(ran, "ignored: a 2.8 cluster has no feature 'transaction.version'"));
  CHECK(contains(ran, "Kafka 2.8 would ignore producer.id.expiration.ms"));
}

TEST_CASE("A setting is named exactly where the real release lacks it", "[tools][settings]") {
  std::map<std::string, std::set<std::string>> keys;
  for (const golden::Row& row : golden::rows("release-settings.tsv.gz"))
    keys[row[0]].insert(row[1]);
  for (const std::string& key : keys.rbegin()->second) {
    if (!minibroker::takes_effect(key) || minibroker::is_ignored_topic_setting(key)) continue;
    for (const auto& release : keys) {
      INFO(key + " in " + release.first);
      minibroker::ClusterSettings settings;
      settings.era = era_named(release.first).value();
      settings.broker_config[key] = "1";
      CHECK(later_release_warnings(settings).empty() == release.second.contains(key));
    }
  }
}

}  // namespace
}  // namespace fencepost::scenario

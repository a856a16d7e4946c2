// Expectations that cannot be compared or are never evaluated, and what a step sends by default.
#include <fmt/format.h>

#include "tests/tools/scenario/scenario_text.h"
#include "tools/scenario/explore/explorer.h"
#include "tools/scenario/parse/parser.h"

#include "tests/catch.h"

namespace fencepost::scenario {
namespace {

// The mistakes of the file, or the report of a run that is not green.
std::string complaints_about(const std::string& steps) {
  const ParsedScenario file = parse_scenario("f", R"(title: t
topics: {a: {}}
variants: [{name: x, as_version: "3.5"}, {name: y}]
steps:
  - P.produce: {to: a-0, records: [k=v]}
  - {M.request: {api: Metadata, fields: {topics: {name: a}}}, save: {broker: brokers.0, host: brokers.0.host}}
)" + steps);
  if (!file.mistakes.empty()) return file.mistakes.front().text;
  const Ran ran = run(file.scenario, {}, ReportMode::quiet);
  return ran.ok ? "" : ran.text;
}

TEST_CASE("No number of negations makes an incomparable expectation hold", "[tools][expectation]") {
  const char* fetch = "request: {api: Fetch, fields: {topics: {topic: a, partitions: {}}}}";
  // The step, a field of its result, the expected value, and a part of the message.
  const std::vector<std::array<std::string, 4>> cases{
      {"request: ListGroups", "groups", "{groupType: classic}",
       "'groupType' exists from version 5"},
      {"request: Metadata", "brokers", "{host: $broker.host}", "'host' cannot be compared"},
      {"request: Metadata", "brokers", "{host: {at_least: 1}}", "at 'brokers.host'"},
      {"request: Metadata", "brokers", "[{host: {at_most: 1}}]", "at 'brokers.host'"},
      {"request: Metadata", "controllerId", "$host", "'controllerId' has to be a whole number"},
      {"list_offsets: a-0", "offset", "$broker", "'offset' has to be a whole number"},
      {"read: a-0", "records", "[{vaule: v}]", "'vaule'"},
      {"read: a-0", "records", "[[k=v]]", "'records' has to be"},
      {"read: a-0", "records", "[{value: {at_least: 1}}]", "at 'records.value'"},
      {"read: a-0", "records", "[{headers: null}]", "at 'records.headers'"},
      {"describe_groups: g", "state", "{not: dead}", "'state' is never 'dead'"},
      {"join: {group: g, topics: a}", "partitions", "[{not: a}]", "TOPIC-INDEX"},
      {fetch, "responses", "{partitions: {records: {not: {marker: abort}}}}", "COMMIT, ABORT"},
      {fetch, "responses", "{partitions: {records: {not: abort}}}", "write ABORT"},
  };
  for (auto [step, field, value, message] : cases)
    for (int negations = 0; negations < 3; ++negations) {
      CHECK(contains(
          complaints_about(fmt::format("  - O.{}\n    expect: {{{}: {}}}\n", step, field, value)),
          message));
      value = fmt::format("{{not: {}}}", value);
    }
}

TEST_CASE("Numbers and booleans are compared by value, and texts by spelling",
          "[tools][expectation]") {
  const std::string join = "  - A.join_group: {group: g, topics: a}\n    retry: TRUE\n    expect: ";
  CHECK(is_green("", join + "{leader: True, generation: 01}"));
  CHECK_FALSE(is_green("", join + "{leader: {not: True}}"));
  CHECK_FALSE(is_green("", join + "{generation: {not: 01}}"));
  CHECK(is_green("", R"(
  - P.produce: {to: a-0, key: 01, value: True}
  - {R.read: a-0, expect: {records: [{key: {not: 1}, value: {not: true}}]}}
  - M.request: {api: Metadata, fields: {topics: {name: a}, allowAutoTopicCreation: False}}
    expect: {topics: {isInternal: False}}
)"));
}

TEST_CASE("An expectation is evaluated in each variant that it is written for",
          "[tools][expectation]") {
  const std::string write =
      "  - P.produce: {to: a-0, value: v}\n    expect: {x: PRODUCER_FENCED}\n";
  CHECK(contains(complaints_about(write + "    as: w\n  - {await: w, expect: {y: NONE}}\n"),
                 "PRODUCER_FENCED"));
  CHECK(contains(complaints_about(write + "    hold: w\n  - {release: w, only: y}\n"),
                 "never checked"));
  CHECK(contains(complaints_about(write + "    only: y\n"), "never checked"));
  CHECK(complaints_about(R"(
  - {R.read: a-0, only: x, expect: &both {x: NONE, y: NONE}}
  - {R.fetch: a-0, only: y, expect: *both}
)")
            .empty());
}

TEST_CASE("Explore fails an expectation that it cannot evaluate", "[tools][expectation]") {
  const auto is_ok = [](const std::string& bounds, const std::string& expectation) {
    const Scenario file = in_a_small_world(
        "always: all_or_nothing\nexplore: " + bounds + "\n",
        "  - P.produce: {to: a-0, value: v}\n  - P.read: a-0\n    " + expectation + "\n");
    return explore_variant(file, file.variants.front(), {}).ok();
  };
  CHECK(is_ok("{steps: 2}", "expect: NONE"));
  CHECK_FALSE(is_ok("{steps: 1}", "expect: NONE"));
  CHECK(is_ok("{breaks: require}", "require: {records: []}"));
  CHECK_FALSE(is_ok("{breaks: require}", "require: {records: [{value: {at_least: 1}}]}"));
}

TEST_CASE("A verb sends the newest version, whether or not it knows the topic",
          "[tools][expectation]") {
  const std::string before = GENERATE("", "  - P.metadata: a\n");
  const Ran ran = run(in_a_small_world("", before + R"(
  - P.offset_commit: {group: g, offsets: {a-0: 1, b-0: 2}}
  - {P.offset_fetch: {group: g, partitions: [a-0, b-0]}, expect: {offsets: {a-0: 1, b-0: 2}}}
  - P.init_producer_id: t
  - P.txn_offset_commit: {group: g, offsets: {a-0: 1}}
)"));
  CHECK(ran.ok);
  for (const char* it : {" OffsetCommit v10", "OffsetFetch v10", "TxnOffsetCommit v6"})
    CHECK(contains(ran, it));
}

TEST_CASE("The shortest request works, unless its step expects the refusal",
          "[tools][expectation]") {
  const std::map<std::string, std::string> refusals{
      {"ApiVersions", "INVALID_REQUEST"},
      {"InitProducerId", "INVALID_REQUEST"},
      {"CreateTopics, fields: {topics: {name: c, replicationFactor: 1}}", "INVALID_PARTITIONS"},
      {"CreateTopics, fields: {topics: {name: c}}", "INVALID_REPLICATION_FACTOR"},
      {"CreatePartitions, fields: {topics: {name: a, count: 2}}", "INVALID_REPLICA_ASSIGNMENT"},
      {"ConsumerGroupHeartbeat, fields: {groupId: g, memberId: m, subscribedTopicNames: a}",
       "INVALID_REQUEST"},
      {"JoinGroup, version: 3, fields: {groupId: g, protocols: {name: range}}",
       "INCONSISTENT_GROUP_PROTOCOL"},
  };
  for (const auto& [request, refusal] : refusals)
    for (const std::string& expected : {std::string("NONE"), refusal})
      CHECK(is_green(
          "", fmt::format("  - A.request: {{api: {}}}\n    expect: {}\n", request, expected)));
  CHECK(is_green("", R"(
  - A.request: {api: JoinGroup, version: 3, fields: {groupId: g, protocols: {name: range}}}
  - clock.advance: 1s
  - {O.describe_groups: g, expect: {members: 1}}
)"));
}

}  // namespace
}  // namespace fencepost::scenario

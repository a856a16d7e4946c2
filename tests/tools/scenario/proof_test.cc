// Explore must not reassure falsely: expectations, requirements, exactly-once, and the reductions.
#include "protocol/base/random.h"
#include "tests/effort.h"
#include "tests/tools/scenario/scenario_text.h"
#include "tools/scenario/explore/explorer.h"

#include "tests/catch.h"

using namespace fencepost;
using namespace fencepost::scenario;

namespace {

ExploreResult searched(const std::string& header_keys, const std::string& steps,
                       const ExploreOptions& options = {}) {
  const Scenario scenario = in_a_small_world(header_keys, steps);
  REQUIRE(explore_refusals(scenario).empty());
  return explore_variant(scenario, scenario.variants.front(), options);
}

// Why a property breaks, in a counterexample that replays.
std::string why_broken(const std::string& header_keys, const std::string& steps) {
  const ExploreResult result = searched(header_keys, steps);
  INFO(result.file_text);
  REQUIRE(result.violation);
  CHECK(result.is_replayed);
  CHECK_FALSE(result.ok());
  return result.violation->why;
}

std::string last_writer_wins(const std::string& check) {
  return R"(
  - {W$i.produce: {to: a-0, key: k, value: $i}, repeat: 3}
  - X.produce: {to: b-0, key: k, value: v}
  - note: end
  - R.read: a-0
    )" + check;
}

// Two producers that may share an id, partitions and a group. Their expectations make the counts
// of a search depend on what each step returned in each order.
std::string random_producers(Random& random) {
  const std::vector<std::string> steps{
      "produce: {to: a-0, key: k, value: v}, expect: {offset: 0}",
      "produce: {to: b-0, key: k, value: w}, expect: {offset: 0}",
      "txn_offset_commit: {group: g, offsets: {in-0: 1}}, expect: NONE",
      "read: a-0, expect: {records: []}",
      "watermarks: b-0, expect: {last_stable_offset: 0}",
      ("offset_fetch: {group: g, partitions: in-0, require_stable: false}, "
       "expect: {offsets: {in-0: -1}}")};
  std::string text;
  for (const std::string actor : {"  - {P.", "  - {Q."}) {
    text += actor + "init_producer_id: t" + std::to_string(random.below(3)) + "}\n";
    text += actor + steps[random.below(3)] + "}\n";
    text += actor + steps[random.below(steps.size())] + "}\n";
    text += actor + "end_txn: commit, expect: NONE}\n";
  }
  return text + "  - note: end\n  - {R.read: a-0, expect: {records: [k=v]}}\n";
}

// The steps that the reduction saved.
std::int64_t compare_searches(const std::string& header_keys, const std::string& steps) {
  const std::string checks =
      "always: [all_or_nothing, decisions_are_final]\nfinally: everything_is_decided\n";
  const ExploreResult reduced = searched(checks + header_keys, steps);
  const ExploreResult whole = searched(checks + header_keys, steps, {.is_reduced = false});
  INFO(header_keys << steps);
  CHECK(reduced.file_text == whole.file_text);
  CHECK(reduced.schedules == whole.schedules);
  CHECK(reduced.unmet == whole.unmet);
  CHECK(reduced.never_as_expected == whole.never_as_expected);
  return static_cast<std::int64_t>(whole.executed_choices - reduced.executed_choices);
}

}  // namespace

TEST_CASE("Explore counts the schedules in which an expectation fails", "[tools][proof]") {
  const std::string steps = last_writer_wins("expect: {state: {k: 0}}");
  for (const int jobs : {1, 3}) {
    const ExploreResult result = searched("always: all_or_nothing\n", steps, {.jobs = jobs});
    CHECK(result.ok());
    CHECK(result.schedules == 24);
    CHECK(result.unmet == std::vector<UnmetExpectation>{{"line 10, R.read", 16}});
    const ExploreResult samples =
        searched("always: all_or_nothing\n", last_writer_wins("expect: {records: []}"),
                 {.jobs = jobs, .random = 5});
    CHECK(samples.unmet.at(0).schedules == 5);
  }
}

TEST_CASE("A requirement has to hold in every schedule", "[tools][proof]") {
  CHECK(contains(why_broken("", last_writer_wins("require: {state: {k: 2}}")),
                 "requires {state: {k: 2}}, but got {state: {k: 1}}"));
  CHECK(searched("explore: {breaks: require}\n", last_writer_wins("require: {records: []}")).ok());
  CHECK(searched("", last_writer_wins("require: NONE")).ok());
  CHECK_FALSE(run(in_a_small_world("", last_writer_wins("require: {state: {k: 0}}"))).ok);
}

TEST_CASE("A requirement does not hold by being skipped", "[tools][proof]") {
  const std::string steps = R"(
  - P.init_producer_id: t
  - P.produce: {to: a-0, key: k, value: v}
  - {P.end_txn: commit, require: NONE}
)";
  CHECK(contains(why_broken("", steps + "  - Q.init_producer_id: t\n"), "never runs"));
  CHECK(contains(why_broken("explore: {lost_replies: 1}\n", steps), "had to abort"));
  CHECK(
      contains(searched("explore: {steps: 2}\n", steps).failure, "every schedule ends before it"));
}

TEST_CASE("The fenced relay holds; the unfenced and the aborting one break", "[tools][proof]") {
  const Scenario scenario = from_file("scenarios/explore/relay.yaml");
  for (const Variant& variant : scenario.variants) {
    const ExploreResult result = explore_variant(scenario, variant, {});
    INFO(variant.name << result.file_text);
    CHECK(result.ok());
    CHECK(result.violation.has_value() == (variant.name != "fenced"));
  }
}

TEST_CASE("Duplicates and losses are found among records of one key", "[tools][proof]") {
  const std::string header_keys = "always: each_input_is_output_once\n";
  const std::string input = "  - S.produce: {to: in-0, records: [k=1, k=2]}\n  - note: go";
  CHECK(contains(why_broken(header_keys, input + R"(
  - W.consume: {from: in-0, group: g, max_records: 1}
  - {W.transform: {to: a-0, append: x}, repeat: 2}
)"),
                 "k=1 is committed once in topic in, but 2 times in topic a"));
  CHECK(contains(why_broken(header_keys, input + R"(
  - W.consume: {from: in-0, group: g}
  - W.offset_commit: {offsets: consumed}
  - W.transform: a-0
)"),
                 "the committed offset has passed key k"));
  CHECK(contains(why_broken(header_keys, input + R"(
  - repeat: 2
    steps:
      - W$i.init_producer_id: t$i
      - W$i.produce: {to: a-0, records: [k=X, k=Y]}
      - W$i.txn_offset_commit: {group: g, offsets: {in-0: 2}, version: 2}
      - W$i.end_txn: commit
)"),
                 "but 4 times"));
}

TEST_CASE("A partition without a leader hides no duplicate and no loss", "[tools][proof]") {
  const Scenario scenario = parsed(R"(title: t
topics: {in: {replication_factor: 1}, out: {partitions: 2, replication_factor: 1}}
relay: {from: in, to: out}
brokers: 2
always: [each_input_is_output_once]
finally: [every_input_is_output]
expect: {broken: [each_input_is_output_once, every_input_is_output]}
steps:
  - crash: {broker: 2}
  - clock.advance: 30s
  - S.produce: {to: in-0, key: a, value: 1}
  - S.produce: {to: in-0, key: b, value: 1}
  - S.produce: {to: out-0, key: a, value: 1}
    repeat: 2
)");
  CHECK(run(scenario).ok);
}

TEST_CASE("Input behind an open transaction has to be output too", "[tools][proof]") {
  const Scenario scenario = parsed(R"(title: t
topics: {in: {}, out: {}}
finally: [every_input_is_output]
relay: {from: in, to: out}
expect: {broken: every_input_is_output}
steps:
  - S.init_producer_id: {transactional_id: x}
  - S.produce: {to: in-0, key: a, value: 1}
  - T.produce: {to: in-0, key: b, value: 1}
)");
  CHECK(run(scenario).ok);
}

TEST_CASE("Orders that differ only in a config or a producer id are different states",
          "[tools][proof]") {
  CHECK(contains(why_broken("", R"(
  - {O$i.alter_configs: {topic: a, set: {retention.ms: 100$i}}, repeat: 2}
  - note: end
  - {R.describe_configs: {topic: a, key: retention.ms}, require: {value: 1001}}
)"),
                 "got {value: 1000}"));
  CHECK(contains(why_broken("", R"(
  - {P$i.init_producer_id: t$i, repeat: 2}
  - note: end
  - {R.describe_transactions: t0, require: {producer_id: 0}}
)"),
                 "got {producer_id: 1}"));
}

TEST_CASE("The reduced search counts and finds what the unreduced one does", "[tools][proof]") {
  Random random(1, "programs");
  std::int64_t saved = 0;
  for (std::size_t i = 0; i < 20; i += tests::stride())
    saved += compare_searches("", random_producers(random));
  CHECK(saved > 0);
  const std::string small = R"(
  - P.init_producer_id: t
  - {P.produce: {to: a-0, key: k, value: v}, expect: {offset: 0}}
  - P.end_txn: commit
  - {R.read: a-0, expect: {records: []}}
)";
  for (const char* header_keys :
       {"explore: {held: 1}\n", "explore: {held: 1}\nas_version: '3.5'\n",
        "explore: {lost_replies: 1}\n", "explore: {held_markers: 1}\n", "explore: {clock: 71s}\n"})
    compare_searches(header_keys, tests::is_exhaustive() ? random_producers(random) : small);
  compare_searches("explore: {clock: [30s, 20s]}\n", R"(
  - C.join: {group: g, topics: in}
  - {C.heartbeat: {}, expect: NONE}
  - P.produce: {to: a-0, key: k, value: v}
)");
  compare_searches("brokers: 3\nexplore: {crashes: 1}\n", R"(
  - P.init_producer_id: t
  - {P.txn_offset_commit: {group: g, offsets: {in-0: 1}}, expect: NONE}
  - {P.end_txn: commit, expect: NONE}
  - {P.offset_fetch: {partitions: in-0}, expect: {offsets: {in-0: 1}}}
)");
}

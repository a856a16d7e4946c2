// What a run shows in the terminal and in JSON, and the history behind the live page.
#include <fmt/format.h>

#include "tests/tools/scenario/scenario_text.h"
#include "tools/scenario/report/state_tracker.h"
#include "tools/scenario/report/timeline/live_timeline.h"
#include "tools/scenario/stage/stage.h"

#include "tests/catch.h"

namespace fencepost::scenario {
namespace {

struct Shown {
  std::string text, page;
};

Shown shown_folded(const Scenario& scenario) {
  Shown shown;
  Report report(
      ReportMode::text, false, [&](std::string_view it) { shown.text += it; },
      [&](std::string_view it) { shown.page += it; });
  report.fold_wire_traffic();
  run_scenario(scenario, {}, report);
  return shown;
}

bool appear_in_order(const std::string& text, const std::vector<std::string>& parts) {
  std::size_t at = 0;
  for (const std::string& part : parts) {
    if (!contains(text.substr(at), part)) return false;
    at = text.find(part, at) + part.size();
  }
  return true;
}

// Every second one aborts.
std::string many_transactions(int count) {
  std::string steps = "  - P.init_producer_id: t\n";
  for (int i = 0; i < count; ++i)
    steps += fmt::format("  - P.produce: {{to: a-0, key: k, value: v{}}}\n  - P.end_txn: {}\n", i,
                         i % 2 == 0 ? "commit" : "abort");
  return steps;
}

struct SteppedRun {
  explicit SteppedRun(Scenario given)
      : scenario(std::move(given)),
        stage(scenario, scenario.variants[0],
              make_simulated_world(cluster_settings(scenario, scenario.variants[0], {}, {})), "") {}
  void perform(const Step& step) {
    REQUIRE(stage.finish(*stage.start(step, {})));
    stage.world().settle();
  }
  minibroker::Cluster& cluster() { return *stage.world().cluster(); }

  Scenario scenario;
  Stage stage;
};

}  // namespace

TEST_CASE("A report explains lost messages, a forgotten step and an open transaction", "[report]") {
  const Ran ran = run(parsed(R"(title: t
topics: {a: {}}
steps:
  - P.init_producer_id: t
  - P.produce: {to: a-0, key: k, value: v}
    lose_reply: true
    expect: UNKNOWN_OUTCOME
  - drop: {api: EndTxn}
  - P.end_txn: commit
    retry: false
    expect: UNKNOWN_OUTCOME
  - R.recover: a-0
    as: recovery
  - duplicate: {api: Heartbeat}
  - crash_at: after_prepare_abort
finally: [everything_is_decided]
)"));
  CHECK(appear_in_order(ran.text, {"the response was lost, and the connection closed",
                                   "a matching request will be lost", "no step awaits 'recovery'",
                                   "is stuck at 0", "RED  after 30.027s of simulated time"}));
}

TEST_CASE("A commit shows its decision, each marker, the offsets and its completion", "[report]") {
  const Shown shown = shown_folded(from_file("scenarios/01-visibility.yaml"));
  CHECK(appear_in_order(
      shown.text, {"P.end_txn  commit", "logs PrepareCommit", "COMMIT marker", "COMMIT marker",
                   "committed offset in-0=10", "logs CompleteCommit", "R.watermarks"}));
}

TEST_CASE("A read without an expectation shows what the application receives", "[report]") {
  const Shown shown =
      shown_folded(in_a_small_world("", many_transactions(2) + "  - R.read: a-0\n"));
  const std::string read = shown.text.substr(shown.text.find("R.read"));
  CHECK(contains(read, "the application receives [k=v0]"));
  CHECK_FALSE(contains(read, "k=v1"));
}

TEST_CASE("A partition without a leader shows its replicas, and a loss is not green", "[report]") {
  CHECK(appear_in_order(
      shown_folded(from_file("scenarios/12-lost-tail.yaml")).text,
      {"loses everything in a-0 from offset 1", "no leader", "on broker 1: [0 k=first]",
       "on broker 2: [0 k=first]", "HARM, as the scenario expects", "variant two", "green"}));
}

TEST_CASE("Quiet mode names the variant, line and cause of each failure", "[report]") {
  const Scenario scenario =
      in_a_small_world("variants: [{name: w}, {name: x}, {name: y}, {name: z}]\n",
                       "  - {P.produce: {to: a-0, value: v}, expect: {offset: 7}, only: x}\n"
                       "  - {restart: 1, only: y}\n"
                       "  - {R.read: a-0, as: forgotten, only: z}\n");
  CHECK(appear_in_order(
      run(scenario, {}, ReportMode::quiet).text,
      {"RED", "variant x, line 6, step 1: expected {offset: 7}, actual {offset: 0}",
       "variant y, line 7, step 2: broker 1", "variant z, line 8, no step awaits"}));
}

TEST_CASE("A skipped variant is not counted as green", "[report]") {
  const Scenario scenario = in_a_small_world("", many_transactions(0));
  std::string text;
  Report report(ReportMode::quiet, false, [&](std::string_view it) { text += it; });
  report.skipped(scenario, scenario.variants[0], "it needs a cut point");
  report.end_scenario(scenario);
  report.summary();
  CHECK(appear_in_order(text, {"skip ", "it needs a cut point", "0 green, 0 red, 1 skipped"}));
}

TEST_CASE("Twice the steps give about twice the text and page", "[report]") {
  const Shown small = shown_folded(in_a_small_world("", many_transactions(30)));
  const Shown large = shown_folded(in_a_small_world("", many_transactions(60)));
  CHECK(large.text.size() < small.text.size() * 21 / 10);
  CHECK(large.page.size() < small.page.size() * 21 / 10);
}

TEST_CASE("JSON has whole logs unless it is incremental", "[report]") {
  const bool is_incremental = GENERATE(false, true);
  std::string last_step;
  Report report(ReportMode::json, false, [&](std::string_view it) {
    if (it.find("\"changes\"") != std::string_view::npos) last_step = it;
  });
  if (is_incremental) report.write_incremental_logs();
  run_scenario(in_a_small_world("", many_transactions(10)), {}, report);
  const auto log = nlohmann::json::parse(last_step)["changes"]["partitions"]["a-0"];
  CHECK(log.contains("batches_from") == is_incremental);
  CHECK(log["batches"].size() == (is_incremental ? 2 : 20));
}

TEST_CASE("JSON has a short log whole, and a long one from its first changed batch", "[report]") {
  SteppedRun stepped(in_a_small_world("", many_transactions(3)));
  StateTracker tracker;
  StateChanges changes;
  for (const Step& step : stepped.scenario.steps) {
    stepped.perform(step);
    changes = tracker.update(stepped.cluster());
  }
  CHECK(changes_json(changes, 6)["partitions"]["a-0"] ==
        changes_between({}, state_of(stepped.cluster()))["partitions"]["a-0"]);
  const auto partial = changes_json(changes, 5)["partitions"]["a-0"];
  CHECK(partial["batches_from"] == 4);
  REQUIRE(partial["batches"].size() == 2);
  CHECK(partial["batches"][0]["state"] == "committed");
}

TEST_CASE("The tracked state equals a full snapshot through crashes and elections", "[report]") {
  SteppedRun stepped(in_a_small_world("brokers: 3\n", many_transactions(3)));
  StateTracker tracker;
  const auto compare = [&] {
    tracker.update(stepped.cluster());
    CHECK(tracker.state().partitions == stepped.cluster().partitions());
  };
  for (const Step& step : stepped.scenario.steps) {
    stepped.perform(step);
    compare();
  }
  for (const int id : {1, 2, 3}) {
    REQUIRE(stepped.cluster().crash(id, minibroker::sim::Unsynced::lost, stepped.stage.now()));
    compare();
    stepped.stage.world().advance(std::chrono::seconds(10));
    compare();
    REQUIRE(stepped.cluster().restart(id, stepped.stage.now()));
    stepped.stage.world().advance(std::chrono::seconds(1));
    compare();
  }
}

TEST_CASE("The live history is bounded, and its base and steps leave no gap", "[report]") {
  const auto timeline = make_live_timeline(8000);
  SteppedRun stepped(in_a_small_world("", many_transactions(20)));
  timeline->follow(stepped.cluster());
  for (const Step& step : stepped.scenario.steps) stepped.perform(step);
  const auto history = nlohmann::json::parse(timeline->steps_after(1));
  CHECK(history["steps"].dump().size() < 12000);
  nlohmann::json events = history["base"];
  for (const auto& step : history["steps"])
    events.insert(events.end(), step["timeline"].begin(), step["timeline"].end());
  int next_offset = 0;
  for (const auto& event : events)
    if (event.value("key", "") == "a-0:1")
      for (const auto& batch : event["value"]["added"]) CHECK(batch["offset"] == next_offset++);
  CHECK(next_offset == 40);
  CHECK(timeline->steps_after(timeline->newest()).ends_with(R"(,"steps":[]})"));
}

}  // namespace fencepost::scenario

// The simulation as a library. The campaign of 1,000 seeds is a test of its own in meson.build.
#include "tools/simulation/simulation.h"

#include <algorithm>
#include <stdexcept>

#include "fencing/example/orders.h"
#include "tools/simulation/workloads/deployment/deployment_run.h"
#include "tools/simulation/workloads/processor/driver.h"
#include "tools/simulation/workloads/processor/run.h"

#include "tests/catch.h"

namespace fencepost::simulation {

namespace {

// Whether a path that it reached, or a harm that it met, contains that text.
bool has_reached(const Findings& findings, std::string_view text) {
  const auto matches = [text](const std::string& it) { return it.find(text) != std::string::npos; };
  return std::ranges::any_of(findings.permitted, matches) ||
         std::ranges::any_of(findings.paths,
                             [&](const auto& it) { return it.second && matches(it.first); });
}

// Any change of the client shifts what a seed does. So this keeps the seed's world and faults, and
// varies only the input and the timing until a run reaches all those paths. No run may break a
// claim. To find a new seed, run `fencepost torture --simulated --runs 20000`, which prints the
// first seed of each path, and take one whose plan reaches the path within a few runs here.
Findings run_until_reached(std::uint64_t seed, const std::vector<std::string_view>& paths,
                           const SimulationOptions& options = {},
                           const std::vector<Fault>& faults = {}) {
  constexpr int runs_max = 120;
  Plan plan = selected_plan(seed, options);
  if (!faults.empty()) plan.faults = faults;
  INFO(describe_world(plan));
  for (int run = 0; run < runs_max; ++run, ++plan.seed) {
    Findings findings = run_plan(plan, options);
    REQUIRE(findings.violation.value_or("").empty());
    if (std::ranges::all_of(paths, [&](auto it) { return has_reached(findings, it); }))
      return findings;
  }
  FAIL("the plan of seed " << seed << " no longer reaches: " << paths.front());
  return {};
}

Workload order_workload() {
  Workload orders;
  orders.context_fold = fencing::example::fold_order;
  orders.on_timer = fencing::example::expire_order;
  orders.output_topics = {"order-results"};
  orders.settings = fencing::example::order_options().settings;
  orders.generate = [](Random& random) {
    return GeneratedRecord{std::to_string(random.below(20)),
                           random.below(2) == 0 ? "order" : "pay"};
  };
  return orders;
}

}  // namespace

TEST_CASE("A user's fold is simulated, with the same report for any number of jobs",
          "[simulation]") {
  SimulationOptions options{.runs = 3};
  options.workload.fold = [](fencing::KeyState state, const fencing::InputRecord& record) {
    return std::string(state.value_or("")).append(record.value.value());
  };
  options.workload.generate = [](Random& random) {
    return GeneratedRecord{"key", std::to_string(random.below(10))};
  };
  const SimulationReport report = simulate(options);
  INFO(to_string(report));
  CHECK(report.ok());
  options.jobs = 2;
  CHECK(to_string(simulate(options)) == to_string(report));
}

TEST_CASE("A user's output and timers are checked against the same calls in the same order",
          "[simulation]") {
  SimulationOptions options{.runs = 2};
  const bool has_hidden_state = GENERATE(false, true);
  int calls = 0;
  options.workload.output_topics = {"closed"};
  options.workload.settings = {"time.mode=wall-clock"};
  options.workload.context_fold = [](fencing::KeyState state, const fencing::InputRecord&,
                                     fencing::Context& context) {
    context.set_timer(context.now() + 700);
    return std::string(state.value_or("")) + "+";
  };
  options.workload.on_timer = [&](fencing::KeyState state, const fencing::Timer& timer,
                                  fencing::Context& context) {
    context.emit("closed", timer.key,
                 has_hidden_state ? std::to_string(++calls) : std::string(*state));
    return fencing::NewState();
  };
  if (has_hidden_state) options.faults.emplace();
  const SimulationReport report = simulate(options);
  INFO(to_string(report));
  if (has_hidden_state)
    CHECK(report.failure.value().violation.starts_with("closed-"));
  else
    CHECK(report.paths.at("flush: with fired timers").runs == 2);
}

TEST_CASE("A timer of 15 minutes is fired in both time modes", "[simulation]") {
  SimulationOptions options{.workload = order_workload(), .runs = 2};
  if (GENERATE(false, true)) options.workload.settings = {"time.mode=wall-clock"};
  const SimulationReport report = simulate(options);
  INFO(to_string(report));
  CHECK(report.paths.at("workload: timer callback").runs == 2);
  CHECK(report.never_ran.empty());
  options.faults.emplace();
  options.workload.on_timer = [](auto&&...) -> fencing::NewState { throw std::logic_error("no"); };
  CHECK(simulate(options).failure.value().violation.starts_with("the timer callback throws"));
}

TEST_CASE("The report names the parts of a workload that never ran", "[simulation]") {
  SimulationOptions options{.workload = order_workload(), .runs = 1};
  options.workload.generate = [](Random&) { return GeneratedRecord{"a", "pay"}; };
  options.workload.output_topics.emplace_back("unused");
  const SimulationReport report = simulate(options);
  CHECK(report.never_ran == std::vector<std::string>{"the workload's output to unused",
                                                     "the workload's timer callback"});
  CHECK(to_string(report).find("never ran: the workload's timer callback") != std::string::npos);
  options.workload.settings = {"time.mode=events"};
  CHECK(simulate(options).failure.value().violation.starts_with("time.mode has to be"));
  options.workload.settings.clear();
  CHECK(simulate(options).failure.value().violation.contains("needs the setting time.mode"));
}

TEST_CASE("Generated records keep their timestamps and headers", "[simulation]") {
  SimulationOptions options{.workload = order_workload(), .runs = 1};
  options.workload.generate_at = [](Random& random, std::int64_t now_ms) {
    const std::int64_t time_ms = now_ms - static_cast<std::int64_t>(random.below(9'000));
    return GeneratedRecord{
        "a", "order", time_ms, {{"time", SharedBytes::copy_of(std::to_string(time_ms))}}};
  };
  int calls = 0;
  options.workload.event_time = [&calls](const fencing::InputRecord& record) {
    ++calls;
    if (record.headers.size() != 1 ||
        record.headers[0].value->text() != std::to_string(record.timestamp))
      throw std::logic_error("the record was changed");
    return record.timestamp;
  };
  const SimulationReport report = simulate(options);
  INFO(to_string(report));
  CHECK(report.ok());
  CHECK(calls > 0);
}

TEST_CASE("A workload with large states is not held to the small limits of a seed",
          "[simulation]") {
  SimulationOptions options;
  options.workload.fold = [](fencing::KeyState, const fencing::InputRecord& record) {
    return std::string(2'000, 'x') + std::to_string(record.offset);
  };
  run_until_reached(28, {"plan: size limits removed"}, options);
}

TEST_CASE("A fold that throws fails, whatever the seed's policy for bad records", "[simulation]") {
  SimulationOptions options{.runs = 1, .seed = 73};
  options.faults.emplace();
  options.workload.fold = [](fencing::KeyState, const fencing::InputRecord&) -> fencing::NewState {
    throw std::runtime_error("no");
  };
  const Failure failure = simulate(options).failure.value();
  CHECK(failure.violation.starts_with("the fold throws at offset"));
  CHECK(selected_plan(failure.seed, options).on_bad_record ==
        fencing::BadRecordPolicy::dead_letter);
}

TEST_CASE("A worker does not exit when Kafka 4.0 or 4.1 fences its rejoin", "[simulation]") {
  // Its epoch has to rise twice while it misses the responses to its joins.
  std::vector<Fault> faults;
  for (int number = 1; number <= 4; ++number)
    faults.push_back({.number = number,
                      .kind = FaultKind::hold_response,
                      .duration = std::chrono::seconds(3),
                      .process = worker_name(1),
                      .trigger = protocol::ApiKey::consumer_group_heartbeat});
  run_until_reached(68021, {"group: a joining member is fenced"}, {}, faults);
}

TEST_CASE("A worker does not exit when it emits to a partition that was just added",
          "[simulation]") {
  run_until_reached(329, {"policy: added partition reported", "flush: with output"});
}

TEST_CASE("A worker does not exit when it cannot tell whether its snapshot partition exists",
          "[simulation]") {
  SimulationOptions options;
  options.faults = std::vector{6, 9};
  run_until_reached(1379, {"fault: response lost", "fault: partition added"}, options);
}

TEST_CASE("Two workers do not evict each other for ever with flushes that a quota slows down",
          "[simulation]") {
  run_until_reached(GENERATE(11189U, 12391U),
                    {"flush: shrunk after a slow one", "group: partition lost"});
}

TEST_CASE("A dead letter is no surplus while the marker of its lost snapshot is on its way",
          "[simulation]") {
  run_until_reached(7133, {"fault: snapshot tail lost", "bad record: written as a dead letter"});
}

TEST_CASE("Output that arrives after its abort does not join the next transaction before Kafka 3.6",
          "[simulation]") {
  CHECK(
      run_until_reached(23304, {"flush: outcome unknown", "flush: with output"}).permitted.empty());
}

TEST_CASE("A late TxnOffsetCommit does not erase the offset of a flush that has only output",
          "[simulation]") {
  const SimulationOptions options;
  const Findings findings =
      run_plan(selected_plan(GENERATE(700000407U, 700003869U), options), options);
  CHECK(findings.violation.value_or("").empty());
  CHECK(has_reached(findings, "flush: output without a snapshot"));
  CHECK_FALSE(findings.offset_defects.empty());
}

TEST_CASE("A worker does not exit when a broker that is cut off denies an added partition",
          "[simulation]") {
  run_until_reached(GENERATE(17083U, 53298U), {"fault: partition added", "fault: broker isolated"});
}

TEST_CASE("Without the fence, an offset behind the snapshots does not stay there", "[simulation]") {
  SimulationOptions options{.runs = 1, .seed = 10, .fence = fencing::Fence::none};
  options.faults = std::vector{10};
  std::string log;
  options.trace = [&log](const std::string& line) { log += line; };
  CHECK(simulate(options).ok());
  CHECK(log.find("behind its snapshots") != std::string::npos);
}

TEST_CASE("An offset that is lost with a dropped marker is blamed on Kafka", "[simulation]") {
  run_until_reached(GENERATE(17223U, 69475U, 99661U), {"KAFKA-20734"});
}

TEST_CASE("A marker that is dropped between two ticks is blamed on Kafka", "[simulation]") {
  run_until_reached(625442708U, {"KAFKA-20734"});
}

TEST_CASE("A skipped marker excuses nothing in a partition that always had a leader",
          "[simulation]") {
  const SimulationOptions options;
  Plan plan = draw_plan(1);
  plan.era = minibroker::find_era("4.4").value();
  plan.replicas = 3;
  plan.faults.clear();
  LogHistory log({snapshot_topic, 0});
  const std::vector<protocol::NewRecord> records(1);
  protocol::RecordBatchOptions batch;
  batch.producer_id = 7;
  batch.is_transactional = true;
  for (batch.producer_epoch = 0; batch.producer_epoch < 2; ++batch.producer_epoch)
    log.append(protocol::build_batch(batch, records));
  REQUIRE(log.skipped_markers().contains(7));  // the next epoch continues an open transaction
  Driver driver(plan, options);
  driver.context().note_broker_defects(log);
  CHECK(driver.context().findings.broker_defects.empty());
}

TEST_CASE("A backlog behind a flaky sink gets the time for its pauses", "[simulation]") {
  SimulationOptions options;
  options.workload.generate = nullptr;
  run_until_reached(905237, {"flush: a flaky sink needed more time"}, options);
}

TEST_CASE("A write that arrives after its producer id has expired is blamed on Kafka before 3.6",
          "[simulation]") {
  run_until_reached(33882, {"a late write outlives"});
}

TEST_CASE("An offset that an old coordinator forgets is blamed on Kafka", "[simulation]") {
  // The first copy of a commit arrives in the next transaction, which is its partition's last.
  std::vector<Fault> faults;
  for (int number = 1; number <= 3; ++number)
    faults.push_back({.number = number,
                      .kind = FaultKind::hold_request,
                      .start = milliseconds(10'500),
                      .duration = worker_request_timeout + milliseconds(180),
                      .process = worker_name(number - 1),
                      .trigger = protocol::ApiKey::txn_offset_commit,
                      .until = protocol::ApiKey::end_txn});
  run_until_reached(1444, {"a late TxnOffsetCommit erases"}, {}, faults);
}

TEST_CASE("A defect of Kafka excuses a wrong state only where it can have done damage",
          "[simulation]") {
  const auto [partition, transactional_id, is_excused] =
      GENERATE(table<std::string, std::string, bool>({
          {"state-1", "stranger-1", true},
          {"simulation-output-0", "fencepost-state-1", true},
          {"__consumer_offsets-0", "fencepost-state-1", true},
          {"state-0", "fencepost-state-0", false},
          {"in-0", "upstream-1", false},
          {"simulation-output-1", "fencepost-state-0", false},
          {"__consumer_offsets-0", "fencepost-state-0", false},
      }));
  CAPTURE(partition, transactional_id);
  SimulationOptions options;
  int calls = 0;
  options.workload.fold = [&calls](fencing::KeyState, const fencing::InputRecord& record) {
    return std::to_string(record.partition == 1 ? ++calls : 0);
  };
  Plan plan = draw_plan(1);
  plan.partitions = 2;
  plan.faults.clear();
  Driver driver(plan, options);
  Findings& findings = driver.context().findings;
  findings.broker_defects.note("a defect", partition, transactional_id);
  driver.input().feed_waves();
  REQUIRE_FALSE(driver.wait(liveness_timeout));
  CHECK(findings.excuse == (is_excused ? "a defect" : ""));
  CHECK(findings.violation.value_or("").starts_with("state-1 ") == !is_excused);
}

TEST_CASE("A change of a deployment has the outcome that the manual gives", "[simulation]") {
  using enum ChangeKind;
  const auto [kind, rollout, is_drained, outcome] =
      GENERATE(table<ChangeKind, Rollout, bool, std::string>({
          {rename_last, Rollout::stopped, true, "rename the join: refused"},
          {retire_middle, Rollout::stopped, true, "retire a middle stage: accepted"},
          {insert_middle, Rollout::rolling, false, "accepted after the safe steps"},
          {swap_middle, Rollout::stopped, false, "swap two middle stages: refused"},
          {toggle_source, Rollout::stopped, false, "add a source: accepted"},
          {toggle_source, Rollout::rolling, false, "add a source: refused"},
          {raise_partitions, Rollout::stopped, true, "a topic between stages has grown"},
          {edit_key, Rollout::stopped, true, "an edit was adopted"},
          {add_bystander, Rollout::canary, false, "with a canary: accepted"},
          {toggle_branch, Rollout::frozen, false, "an outdated instance stopped itself"},
          {grow_under_latest, Rollout::stopped, true, "an added partition began at its start"},
          {delete_join, Rollout::stopped, true, "a deleted stage was reported"},
          {block_start, Rollout::stopped, true, "a blocked start was reported"},
          {drop_unconnected, Rollout::stopped, true, "were dropped without a stop"},
          {crash_canary, Rollout::stopped, false, "after two versions had crashed"},
          {crash_canary, Rollout::stopped, true, "after two versions had crashed"},
      }));
  SimulationOptions options;
  options.faults.emplace();
  DeploymentPlan plan = deployment_plan(1, options);
  plan.layout = {.middle = {"first", "second"}};
  plan.changes = {
      {1, kind, rollout, std::chrono::seconds(6), std::chrono::seconds(5), is_drained, true}};
  const Findings findings = run_deployment(plan, options);
  CAPTURE(outcome);
  CHECK(findings.violation.value_or("") == "");
  CHECK(has_reached(findings, outcome));
}

TEST_CASE("An old instance may restart at any step of a new one's start", "[simulation]") {
  SimulationOptions options;
  options.faults.emplace();
  DeploymentPlan plan = deployment_plan(1, options);
  plan.layout = {};
  std::set<std::string> missing{"recorded a rollback", "an outdated instance stopped itself",
                                "restarting old instance: accepted"};
  for (int pause_ms = 3'000; pause_ms < 3'010; ++pause_ms) {  // the last digit picks the step
    plan.changes = {{1, ChangeKind::toggle_branch, Rollout::relapse, std::chrono::seconds(4),
                     milliseconds(pause_ms)}};
    const Findings findings = run_deployment(plan, options);
    REQUIRE(findings.violation.value_or("") == "");
    std::erase_if(missing, [&](const std::string& it) { return has_reached(findings, it); });
  }
  CHECK(missing == std::set<std::string>());
}

TEST_CASE("A source that has read nothing is removed with a warning, and no other loses a sale",
          "[simulation]") {
  SimulationOptions options;
  options.faults.emplace();
  DeploymentPlan plan = deployment_plan(1, options);
  plan.layout = {.has_web = true};
  std::set<std::string> missing{"removed before its first record", "retire a source: refused"};
  for (int after_ms = 100; after_ms < 3'000; after_ms += after_ms / 2) {
    plan.changes = {{1, ChangeKind::toggle_source, Rollout::stopped, milliseconds(after_ms)}};
    const Findings findings = run_deployment(plan, options);
    REQUIRE(findings.violation.value_or("") == "");
    std::erase_if(missing, [&](const std::string& it) { return has_reached(findings, it); });
  }
  CHECK(missing == std::set<std::string>());
}

TEST_CASE("A stage of a release without a shape is not retired while records wait",
          "[simulation]") {
  SimulationOptions options;
  options.faults.emplace();
  DeploymentPlan plan = deployment_plan(1, options);
  plan.layout = {.middle = {"clean"}, .is_released = true};
  plan.changes = {{1, ChangeKind::retire_middle, Rollout::stopped, std::chrono::seconds(6)}};
  const Findings findings = run_deployment(plan, options);
  CHECK(findings.violation.value_or("") == "");
  CHECK(has_reached(findings, "after a release without a shape: refused"));
}

TEST_CASE("An operator's repairs end exactly, in a stop, or with a named skip",
          "[simulation][repair]") {
  SimulationOptions options{.workload = {}, .runs = 200};
  options.makes_repairs = [](std::uint64_t) { return true; };
  const SimulationReport report = simulate(options);
  INFO(to_string(report));
  REQUIRE(report.ok());
  CHECK(report.paths.size() == 11);
  for (const auto& [path, occurrences] : report.paths) CHECK(occurrences.runs > 0);
}

TEST_CASE("Repairs hold when compaction has removed what names a moved input",
          "[simulation][repair]") {
  SimulationOptions options{.workload = {}, .runs = 1};
  options.seed = GENERATE(as<std::uint64_t>(), 439257155, 439259937, 710009991, 710016225);
  options.makes_repairs = [](std::uint64_t) { return true; };
  std::string trace;
  options.trace = [&trace](const std::string& line) { trace += line; };
  const SimulationReport report = simulate(options);
  INFO(to_string(report));
  CHECK(report.ok());
  CHECK_THAT(trace, Catch::Contains("the input moves") && Catch::Contains("compaction"));
}

TEST_CASE("A wrong result that the manual admits is a known fault, and no pass",
          "[simulation][repair]") {
  const auto [seed, name] = GENERATE(table<std::uint64_t, std::string>({
      {700020827, "records take effect twice under a forgotten label"},
  }));
  SimulationOptions options{.workload = {}, .runs = 1, .seed = seed};
  options.makes_repairs = [](std::uint64_t) { return true; };
  const SimulationReport report = simulate(options);
  INFO(to_string(report));
  CHECK(report.known_faults == std::map<std::string, Occurrences>{{name, {1, seed}}});
  CHECK(report.failure.value().symptom == Symptom::unproven);
  CHECK(to_string(report).starts_with("Known faults"));
}

TEST_CASE("A fold with hidden state fails, and needs no fault for it", "[simulation]") {
  SimulationOptions options;
  int calls = 0;
  options.workload.fold = [&calls](fencing::KeyState, const fencing::InputRecord&) {
    return std::to_string(++calls);
  };
  const Failure failure = simulate(options).failure.value();
  CHECK(failure.seed == 1);
  CHECK(failure.faults.empty());
}

TEST_CASE("Without the fence the state goes back, and the shrunk faults replay it",
          "[simulation]") {
  SimulationOptions options{.runs = 200, .fence = fencing::Fence::none};
  options.seed = 10;  // earlier seeds fail at a stale leader, not through a stale owner
  const Failure failure = simulate(options).failure.value();
  CHECK(failure.violation.find("the state goes back") != std::string::npos);
  options.runs = 1;
  options.seed = failure.seed;
  options.faults.emplace();
  CHECK(simulate(options).ok());
  for (const auto& [number, text] : failure.faults) options.faults->push_back(number);
  CHECK(simulate(options).failure.value().violation == failure.violation);
  options.fence = fencing::Fence::generation;
  CHECK(simulate(options).ok());
}

}  // namespace fencepost::simulation

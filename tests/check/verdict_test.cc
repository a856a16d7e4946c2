// The rule for the verdict of `fencepost check`, and what its reports say about a PASS.
#include "tools/check/judge/verdict.h"

#include "tools/check/plan/plan.h"
#include "tools/check/report/report.h"
#include "tools/check/run/observer.h"
// Last, because it replaces CHECK.
#include "tests/catch.h"

namespace fencepost::check {
namespace {

// "again", or the status and the number of the attempt that the report shows.
std::string verdict_on(const std::vector<Attempt>& attempts, bool is_strict) {
  const std::optional<Verdict> verdict = judge_trial(attempts, is_strict);
  if (!verdict) return "again";
  return std::string(name_of(verdict->status)) + " " + std::to_string(verdict->attempt + 1);
}

bool mentions(const std::string& text, std::string_view part) {
  return text.find(part) != std::string::npos;
}

TEST_CASE("one table decides a trial", "[check]") {
  const Attempt right;
  const Attempt wrong{.has_wrong_output = true};
  const Attempt missed{.has_reached_faults = false};
  const Attempt hang{Ending::hang};
  const Attempt crash_loop{Ending::crash_loop};
  const Attempt early_hang{Ending::hang, Demand::nothing};
  const Attempt refusal{Ending::consumer_stopped, Demand::optional_input};
  const Attempt broken{Ending::check_failed};
  const Attempt hole{Ending::caught_up, Demand::the_impossible, true};
  const Attempt defect{Ending::restarted_for_client_defect};
  struct Row {
    std::string seen;
    std::vector<Attempt> attempts;
    std::string verdict;
    std::string strict = verdict;
  };
  const std::vector<Row> table{
      {"right output", {right}, "passed 1"},
      {"wrong output", {wrong}, "violation 1"},
      {"wrong output in the repetition", {hang, wrong}, "violation 2"},
      {"wrong output without the fault",
       {{Ending::caught_up, Demand::nothing, true, false}},
       "violation 1"},
      {"wrong output before the check failed",
       {{Ending::check_failed, Demand::recovery, true}},
       "violation 1"},
      {"wrong output after a client's defect",
       {{defect.ending, Demand::recovery, true}},
       "violation 1"},
      {"wrong output at optional input",
       {{Ending::hang, Demand::optional_input, true}},
       "violation 1"},
      {"a first hang", {hang}, "again"},
      {"a hang that repeats", {hang, hang}, "violation 2"},
      {"a crash loop that repeats", {crash_loop, crash_loop}, "violation 2"},
      {"a hang, then a crash loop", {hang, crash_loop}, "violation 2"},
      {"a first hang in the second attempt", {missed, hang}, "again"},
      {"that hang again", {missed, hang, hang}, "violation 3"},
      {"a consumer that stops", {{Ending::consumer_stopped}}, "violation 1"},
      {"a hang that does not repeat", {hang, right}, "inconclusive 1"},
      {"a crash loop that does not repeat", {crash_loop, right}, "inconclusive 1"},
      {"a hang, then a missed fault", {hang, missed}, "inconclusive 1"},
      {"a hang, then a client's defect", {hang, defect}, "inconclusive 1"},
      {"a hang, then a hole", {hang, hole}, "inconclusive 1", "violation 2"},
      {"a hang before the fault, once", {early_hang, right}, "inconclusive 1"},
      {"a hang before the fault, twice", {early_hang, early_hang}, "inconclusive 1"},
      {"a program that never connected once", {{Ending::unfinished}, right}, "inconclusive 1"},
      {"a hole in Kafka", {hole}, "kafka_hole 1", "violation 1"},
      {"a known defect of the client", {defect}, "client_defect 1", "violation 1"},
      {"a stop at a fatal error", {{Ending::restarted_after_fatal_error}}, "passed 1"},
      {"a first stop at optional input", {refusal}, "again"},
      {"a refusal of optional input", {refusal, refusal}, "not_reached 2"},
      {"a refusal that does not repeat", {refusal, right}, "inconclusive 1"},
      {"a first missed fault", {missed}, "again"},
      {"a fault that is never reached", {missed, missed}, "not_reached 2"},
      {"a fault that is reached later", {missed, right}, "passed 2"},
      {"a failure of the check itself", {broken, right}, "passed 2"},
      {"two such failures", {broken, broken}, "inconclusive 2"},
  };
  for (const Row& row : table) {
    INFO(row.seen);
    CHECK(verdict_on(row.attempts, false) == row.verdict);
    CHECK(verdict_on(row.attempts, true) == row.strict);
  }
}

TEST_CASE("a check passes only on evidence, and with no trial open", "[check]") {
  using enum Status;
  CHECK(judge_check({passed, not_reached, skipped, kafka_hole, client_defect}, false) == passed);
  CHECK(judge_check({passed, inconclusive, violation}, true) == violation);
  CHECK(judge_check({passed, inconclusive}, false) == inconclusive);
  CHECK(judge_check({passed, not_run}, true) == inconclusive);
  CHECK(judge_check({not_reached, skipped}, false) == inconclusive);
  CHECK(judge_check({}, false) == inconclusive);
}

TEST_CASE("a run gets as far as another only if it shows each of its postconditions", "[check]") {
  const auto includes = [](std::vector<std::string> own, std::vector<std::string> others) {
    Reach reach;
    Reach other;
    reach.shown = std::move(own);
    other.shown = std::move(others);
    return reach.includes(other);
  };
  CHECK(includes({"zombie-resumed"}, {"zombie-resumed"}));
  CHECK(includes({"no-committed-offsets", "zombie-resumed"}, {"zombie-resumed"}));
  CHECK_FALSE(includes({"no-committed-offsets"}, {"zombie-resumed"}));
  CHECK_FALSE(includes({"zombie-resumed"}, {"zombie-resumed", "zombie-resumed"}));
}

TEST_CASE("a known defect needs both the client's name and its requests", "[check]") {
  const Duration quiet = std::chrono::seconds(6);
  const Options options;
  Observer observer(options);
  ProcessView& process = observer.view("");
  const auto send = [&](protocol::ApiKey api, const char* transactional_id) {
    Entry entry;
    entry.request.api_key = api;
    entry.request.transactional_id = transactional_id;
    entry.response.emplace();
    observer.on_outcome(entry);
  };
  process.client_software = "confluent-kafka-python 2.16.1-rdkafka-2.16.1";
  CHECK(known_defect(process, quiet, true).empty());
  send(protocol::ApiKey::add_offsets_to_txn, "working");
  send(protocol::ApiKey::txn_offset_commit, "working");
  CHECK(known_defect(process, quiet, true).empty());
  send(protocol::ApiKey::add_offsets_to_txn, "stuck");
  send(protocol::ApiKey::end_txn, "working");
  CHECK(mentions(known_defect(process, quiet, true), "TxnOffsetCommit"));
  CHECK(known_defect(process, quiet, false).empty());
  CHECK(known_defect(process, milliseconds(100), true).empty());
  process.client_software = "apache-kafka-java 4.4.0";
  CHECK(known_defect(process, quiet, true).empty());
}

TEST_CASE("every report of a PASS has its exceptions, notes and untried faults", "[check]") {
  CheckResult result;
  result.verdict = Status::passed;
  result.notes = {"a note"};
  result.warnings = {"a warning"};
  const Faults kill = parse_faults("kill").value();
  result.trials.push_back(
      {.name = "kill", .faults = kill, .status = Status::passed, .injected = kill});
  for (const Status status : {Status::kafka_hole, Status::client_defect})
    result.trials.push_back({.name = "other",
                             .faults = {},
                             .status = status,
                             .findings = {{Harm::client_defect, {}, "stuck"}}});
  const std::string first_line = verdict_line(result);
  CHECK(first_line.starts_with("PASS: the output was right in 1 trial, but"));
  CHECK((mentions(first_line, "hole in Kafka") && mentions(first_line, "known defect")));
  CHECK(std::ranges::count(untried_faults(result), "kill") == 0);
  for (const auto report : {full_report, json_report, junit_report})
    for (const std::string& part :
         std::vector<std::string>{first_line, "a note", "a warning", "stop-broker"})
      CHECK(mentions(report(result, {}), part));
  for (const std::string& part :
       std::vector<std::string>{first_line, "a note", "a warning", "--strict"})
    CHECK(mentions(text_report(result, {}), part));
}

TEST_CASE("the summary of a PASS says in ten lines what was survived, and what not", "[check]") {
  Options options{.inputs = {{"in", 2, 1}}, .outputs = {"out"}, .is_quick = GENERATE(false, true)};
  options.skip = {"*freeze*"};
  CheckResult result;
  result.verdict = Status::passed;
  for (const protocol::Api& api : protocol::apis()) result.profile.api_versions[api.key] = 12;
  result.profile.written_topics = result.profile.plainly_written_topics = {"out"};
  result.expectation = {{{"out", {}}}, {{"out", Comparison::exact}}};
  for (const Faults& it : plan_trials(options, result.profile))
    result.trials.push_back({name_of(it), it, Status::passed});
  result.unselected = unselected_trials(options, result.profile);
  const std::string text = text_report(result, options);
  INFO(text);
  CHECK(std::ranges::count(text, '\n') <= 11);  // with a blank one
  CHECK(text.find("crashes") < text.find("Not tested"));
  CHECK((text.find("Not tested") < text.find("zombie") && mentions(text, "zombie")));
  CHECK_FALSE(mentions(text, "expire-session"));
}

}  // namespace
}  // namespace fencepost::check

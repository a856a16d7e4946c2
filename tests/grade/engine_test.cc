// The engine as the course pages use it: JSON in and out, with exercises that have no solution.
#include "tools/course/engine/engine.h"

#include "tools/course/grade/batch/exercise_folder.h"
#include "tools/course/grade/verdict.h"

#include "tests/catch.h"

using namespace fencepost;
using Catch::Contains;
using grade::ExerciseFiles;
using grade::Json;

namespace {

Json ask(const Json& request, const engine::Progress& progress = {}) {
  return Json::parse(engine::respond(request.dump(), progress));
}

ExerciseFiles all_files(const std::string& name) {
  return grade::read_exercise_folder(FENCEPOST_SOURCE_ROOT "/scenarios/exercises/" + name).value();
}

ExerciseFiles public_files(const std::string& name) {
  ExerciseFiles files = all_files(name);
  files.erase("solution.yaml");
  files.erase("solution.md");
  return files;
}

std::string edited(std::string text, const std::string& from, const std::string& to) {
  REQUIRE_THAT(text, Contains(from));
  return text.replace(text.find(from), from.size(), to);
}

Json submit(const char* op, const std::string& name, const std::string& text) {
  return ask({{"op", op}, {"exercise", public_files(name)}, {"text", text}});
}

Json after(const std::string& name, const std::vector<std::string>& schedule) {
  return ask({{"op", "step"}, {"exercise", public_files(name)}, {"schedule", schedule}});
}

std::string column(const Json& rows, const char* key) {
  std::string text;
  for (const Json& row : rows) text += (text.empty() ? "" : ", ") + row.value(key, "");
  return text;
}

// The errors of the single writer's solution after one edit.
std::string errors_after(const std::string& from, const std::string& to) {
  const std::string text = edited(all_files("single-writer").at("solution.yaml"), from, to);
  return column(submit("validate", "single-writer", text).at("errors"), "message");
}

std::string exercise_error(const std::string& name, const std::string& file,
                           const std::string& from, const std::string& to) {
  ExerciseFiles files = public_files(name);
  files[file] = edited(files[file], from, to);
  return ask({{"op", "grade"}, {"exercise", files}, {"text", "answers:"}}).value("error", "");
}

}  // namespace

TEST_CASE("An invalid scenario gets its errors with positions", "[engine]") {
  const std::string op = GENERATE("validate", "run", "explore", "step");
  Json response = ask({{"op", op}, {"text", "title: t\nsteps:\n  - P.prodce: {}\n"}});
  CHECK(response["ok"] == false);
  CHECK(response["errors"][0]["line"] == 3);
  CHECK(response["errors"][0]["column"] == 5);
  CHECK_THAT(column(response["errors"], "message"), Contains("did you mean produce"));
}

TEST_CASE("The schema describes the steps", "[engine]") {
  CHECK(ask({{"op", "schema"}})["schema"]["properties"].contains("steps"));
}

TEST_CASE("A counterexample of explore can be given to run", "[engine]") {
  Json search = ask({{"op", "explore"}, {"exercise", public_files("recover-everything")}});
  CHECK(search["ok"] == false);
  Json run = ask({{"op", "run"}, {"text", search["variants"][0]["counterexample"]["scenario"]}});
  CHECK(run["ok"] == true);
  CHECK_THAT(run["records"].dump(), Contains("missed b=2"));
  CHECK_THAT(run.value("output", ""), Contains("digest " + run.value("digest", "none")));
}

TEST_CASE("A search reports an expectation that only some schedules meet", "[engine]") {
  const std::string text =
      edited(public_files("hide-the-aborted-order")["starter.yaml"], "require", "expect");
  CHECK_THAT(ask({{"op", "explore"}, {"text", text}})["variants"][0]["unmet"].dump(),
             Contains("R.read: the expectation failed in 2 of 3"));
}

TEST_CASE("A search that was stopped does not pass", "[engine]") {
  ExerciseFiles files = all_files("single-writer");
  const std::string text = files["solution.yaml"];
  Json search = ask({{"op", "explore"}, {"text", text}}, [](std::string_view) { return false; });
  CHECK(search["ok"] == false);
  CHECK(search["variants"][0]["stopped"] == true);
  files["exercise.yaml"] += "states_max: 3\n";
  CHECK(ask({{"op", "grade"}, {"exercise", files}, {"text", text}})["status"] == "limit");
}

TEST_CASE("An exercise is described with or without its solution", "[engine]") {
  Json bare = ask({{"op", "describe"}, {"exercise", public_files("three-restarts")}});
  CHECK(column(bare["questions"], "shape") == "list, text, list, text, list");
  CHECK(bare["solution"].is_null());
  Json whole = ask({{"op", "describe"}, {"exercise", all_files("single-writer")}});
  CHECK_THAT(whole["rules"][0].dump(), Contains("Old and New after the note in line 9"));
  CHECK_THAT(whole.value("explanation", ""), Contains("same transactional id"));
}

TEST_CASE("Typed answers earn a point each, and download as a submission", "[engine]") {
  const std::string name = "skip-an-open-transaction";
  const Json answers = {{"high_watermark", " 3 "},
                        {"last_stable_offset", "\"\n<b>"},
                        {"while_open", "Nothing"},
                        {"skipper", ""},
                        {"afterwards", "a = 1,b=2"}};
  Json verdict = ask({{"op", "grade"}, {"exercise", public_files(name)}, {"answers", answers}});
  CHECK(verdict["score"] == 3);
  CHECK(column(verdict["findings"], "check") == "last_stable_offset, skipper");
  CHECK(submit("grade", name, verdict["submission"])["findings"] == verdict["findings"]);
  CHECK(submit("grade", name, "answers: {while_open: ''}")["score"] == 0);
}

TEST_CASE("The right answer follows the scenario", "[engine]") {
  ExerciseFiles files = all_files("skip-an-open-transaction");
  files["scenario.yaml"] = edited(files["scenario.yaml"], "A.end_txn: commit", "A.end_txn: abort");
  Json verdict = ask({{"op", "grade"}, {"exercise", files}, {"text", files["solution.yaml"]}});
  CHECK(column(verdict["findings"], "check") == "afterwards");
}

TEST_CASE("Stepping plays the setup, and shows what a fenced actor skips", "[engine]") {
  Json start = after("zombie-initializes-last", {});
  CHECK(column(start["choices"], "id") == "Old.init_producer_id, New.join");
  CHECK(column(start["actors"][0]["steps"], "status") == "done, next, waiting, waiting");
  Json later = after("zombie-initializes-last", {"Old.init_producer_id", "New.join",
                                                 "New.init_producer_id", "Old.produce", "crash 1"});
  CHECK(later["history"].back()["outcome"] == "INVALID_PRODUCER_EPOCH");
  CHECK(column(later["actors"][0]["steps"], "status") == "done, done, done, skipped");
  CHECK(later["state"] != start["state"]);
  CHECK_THAT(column(later["errors"], "message"), Contains("next move can be: New.produce"));
}

TEST_CASE("Stepping spends the budget, and ends in a submission that passes", "[engine]") {
  const std::string name = "hang-a-transaction";
  Json held = after(name, {"P.init_producer_id", "P.produce hold"});
  CHECK(column(held["choices"], "id") == "P.end_txn, release late-1, P.end_txn lose_reply");
  CHECK(held["choices"][0]["text"] == "P.end_txn abort");
  CHECK(held["budget"][0]["used"] == 1);
  Json end = after(
      name, {"P.init_producer_id", "P.produce hold", "P.end_txn", "release late-1", "finish"});
  CHECK(end["counterexample"]["property"] == "everything_is_decided");
  CHECK(submit("grade", name, end["submission"])["passed"] == true);
}

TEST_CASE("A repair may be written in another layout", "[engine]") {
  CHECK(errors_after("title: Build", "# Mine\ntitle: I build").empty());
  CHECK(errors_after("end_txn: commit", "end_txn:\n      result: 'commit'\n    note: hi").empty());
  CHECK(errors_after("to: state-0, key: sum", "key: sum, to: state-0").empty());
}

TEST_CASE("A repair cannot add an option to any step", "[engine]") {
  const std::string option = GENERATE("expect: PRODUCER_FENCED", "require: NONE", "retry: false",
                                      "lose_reply: true", "hold: h", "as: a", "repeat: 2");
  const std::string step = GENERATE("Old.end_txn: commit", "Old.init_producer_id: sum-0");
  CHECK_THAT(errors_after(step, step + "\n    " + option),
             Contains("you may not") && Contains(option.substr(0, option.find(':')) + "'"));
}

TEST_CASE("A repair cannot change the world, the actors or their work", "[engine]") {
  CHECK_THAT(errors_after("newest_snapshot_survives, ", ""), Contains("'always' is set by"));
  CHECK_THAT(errors_after("steps:", "explore: {steps: 1}\nsteps:"), Contains("'explore' is set"));
  CHECK_THAT(errors_after("  - Old.end_txn: commit\n", ""), Contains("must stay"));
  CHECK_THAT(errors_after("sum@100", "sum@150"), Contains("may not change 'value'"));
  CHECK_THAT(errors_after("100}}", "100}, generation: 9}"), Contains("may not set 'generation'"));
  const auto adding = [](const std::string& step) {
    return errors_after("  - New.join", "  - " + step + "\n  - New.join");
  };
  CHECK_THAT(adding("clock.advance: 1h"), Contains("barrier"));
  CHECK_THAT(adding("{repeat: 2, steps: [Old.crash: null]}"), Contains("may not add"));
  CHECK_THAT(adding("Third.init_producer_id: sum-0"), Contains("steps of Third"));
  CHECK_THAT(adding("Old.crash:"), Contains("may not add 'crash'"));
  CHECK_THAT(adding("Old.heartbeat:"), Contains("same code"));
}

TEST_CASE("A faulty exercise is an error, not a mark", "[engine]") {
  const auto predict = [](const char* from, const char* to) {
    return exercise_error("three-restarts", "exercise.yaml", from, to);
  };
  CHECK_THAT(predict("predict", "predikt"), Contains("exercise.yaml:1:7: no kind"));
  CHECK_THAT(predict("step: 12", "step: 13"), Contains("from 1 to 12"));
  CHECK_THAT(predict("value: records", "value: record"), Contains("did you mean records"));
  CHECK_THAT(predict("CompleteCommit, ", ""), Contains("choices lack CompleteCommit"));
  CHECK_THAT(exercise_error("three-restarts", "scenario.yaml", ", UNKNOWN_OUTCOME", ""),
             Contains("P.end_txn got UNKNOWN_OUTCOME"));
  CHECK_THAT(exercise_error("single-writer", "exercise.yaml", "trials:", "trails:"),
             Contains("'trials' is missing"));
  CHECK_THAT(
      exercise_error("single-writer", "starter.yaml", "steps:", "explore: {steps: 9}\nsteps:"),
      Contains("padding"));
}

TEST_CASE("A bad request gets an error that names the cause", "[engine]") {
  CHECK_THAT(engine::respond("\xff"), Contains("must be a JSON object"));
  CHECK_THAT(engine::respond(R"({"op": "rum"})"), Contains("did you mean run"));
  CHECK_THAT(engine::respond(R"({"op": "run"})"), Contains("'text' is missing"));
  CHECK_THAT(engine::respond(R"({"op": "run", "seed": -1})"), Contains("'seed' has the wrong"));
  CHECK_THAT(engine::respond(R"({"op": "run", "as_version": "0.7"})"), Contains("0.7"));
  CHECK_THAT(engine::respond(R"({"op": "grade", "exercise": {}})"), Contains("exercise.yaml"));
  const std::string deep = std::string(50000, '[') + std::string(50000, ']');
  CHECK_THAT(engine::respond(R"({"text": )" + deep + R"(, "op": "run"})"), Contains("wrong type"));
}

// What is written into the page of a run: the structure that its scripts draw, and nothing that a
// browser would take for markup.
#include "tools/scenario/page/page.h"

#include <nlohmann/json.hpp>

#include "tests/tools/scenario/scenario_text.h"
#include "tools/scenario/run/engine.h"

#include "tests/catch.h"

using namespace fencepost;

namespace {

std::string page_of(const std::string& text) {
  page::RunPage page;
  scenario::Report report(
      scenario::ReportMode::quiet, false, [](std::string_view) {},
      [&page](std::string_view object) { page.add(object); });
  scenario::run_scenario(scenario::parsed(text), {}, report);
  report.summary();
  return page.html();
}

// As a browser finds it: up to the next end of a script.
std::string data_of(const std::string& html) {
  const std::string begin = R"(<script type="application/json" id="run">)";
  const std::size_t at = html.find(begin) + begin.size();
  return html.substr(at, html.find("</script", at) - at);
}

nlohmann::json objects_of(const std::string& text) {
  return nlohmann::json::parse(data_of(page_of(text)));
}

constexpr const char* transaction =
    "title: t\nquestion: q\nlook: [a]\ntopics: {a: {}}\nsteps:\n"
    "  - P.init_producer_id: t\n  - P.produce: {to: a-0, key: k, value: v}\n"
    "  - P.end_txn: commit\n";

}  // namespace

TEST_CASE("The page of a run is the same bytes every time", "[tools][page]") {
  CHECK(page_of(transaction) == page_of(transaction));
}

TEST_CASE("The page has the scenario, its steps and the digest", "[tools][page]") {
  const nlohmann::json objects = objects_of(transaction);
  REQUIRE(objects.size() == 5);
  CHECK(objects[0]["title"] == "t");
  CHECK(objects[0]["question"] == "q");
  CHECK(objects[0]["look"] == nlohmann::json{"a"});
  CHECK(objects[0]["replay"] == "fencepost run x.yaml --seed 1");
  CHECK(objects[2]["arguments"]["to"] == "a-0");
  CHECK(objects[4].contains("digest"));
}

TEST_CASE("A step has what was sent, and what has changed in the cluster", "[tools][page]") {
  const nlohmann::json objects = objects_of(transaction);
  const nlohmann::json& produce = objects[2];
  CHECK(produce["exchanges"].back()["api"] == "Produce");
  CHECK(produce["exchanges"].back()["host"] == "broker-1");
  CHECK(produce["exchanges"].back()["error"] == "NONE");
  CHECK(produce["writes"][0] ==
        nlohmann::json{{"actor", "P"}, {"partition", "a-0"}, {"base_offset", 0}});
  CHECK_FALSE(produce["changes"].contains("brokers"));
  CHECK(produce["changes"]["partitions"]["a-0"]["batches"][0]["state"] == "open");
  const nlohmann::json committed = objects[3]["changes"]["partitions"]["a-0"];
  CHECK(committed["last_stable_offset"] == 2);
  CHECK(committed["batches"][0]["state"] == "committed");
  CHECK(committed["batches"][1]["state"] == "commit_marker");
}

TEST_CASE("A refusal has its error, and a failure the command that replays it", "[tools][page]") {
  const nlohmann::json objects = objects_of(
      "title: t\ntopics: {a: {}}\nsteps:\n  - P.offset_commit: {group: g, offsets: {a-0: 1},"
      " generation: 7, member_id: m}\n");
  const nlohmann::json& step = objects[1];
  CHECK(step["exchanges"].back()["error"] == step["outcome"]);
  CHECK(step["ok"] == false);
  CHECK(step["replay"] == "fencepost run x.yaml --seed 1");
}

TEST_CASE("Nothing in a run can end the script that holds it", "[tools][page]") {
  const std::string evil = "</script><script>alert(1)</script><!--";
  const nlohmann::json objects =
      objects_of("title: \"" + evil + "\"\ntopics: {a: {}}\nsteps:\n" +
                 "  - P.produce: {to: a-0, key: k, value: \"" + evil + "\"}\n");
  CHECK(objects[0]["title"] == evil);
  CHECK(objects[1]["changes"]["partitions"]["a-0"]["batches"][0]["records"][0] == "k=" + evil);
}

TEST_CASE("Bytes that are no text do not break the page", "[tools][page]") {
  const nlohmann::json objects = objects_of(
      "title: t\ntopics: {a: {}}\nsteps:\n  - P.produce: {to: a-0, key: k, value: "
      "\"\\x01\\xff\"}\n");
  CHECK(objects.size() == 3);
}

TEST_CASE("The live page has no run in it", "[tools][page]") {
  CHECK(data_of(page::live_page()).empty());
}

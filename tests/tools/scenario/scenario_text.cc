#include "tests/tools/scenario/scenario_text.h"

#include <fstream>
#include <sstream>

#include "tools/scenario/parse/parser.h"

#include "tests/catch.h"

namespace fencepost::scenario {

Scenario parsed(const std::string& text, const std::string& file) {
  ParsedScenario result = parse_scenario(file, text);
  for (const Mistake& mistake : result.mistakes) UNSCOPED_INFO(to_string(file, mistake));
  REQUIRE(result.mistakes.empty());
  return std::move(result.scenario);
}

Scenario from_file(const std::filesystem::path& path) {
  std::ifstream file(std::filesystem::path(FENCEPOST_SOURCE_ROOT) / path);
  std::stringstream text;
  text << file.rdbuf();
  return parsed(text.str(), path.filename().string());
}

Scenario in_a_small_world(const std::string& head, const std::string& steps) {
  return parsed(
      "title: t\nsettings: {offsets.topic.num.partitions: 1, "
      "transaction.state.log.num.partitions: 1}\ntopics: {in: {}, a: {}, b: {}}\n" +
      head + "steps:\n" + steps);
}

Ran run(const Scenario& scenario, RunOptions options, ReportMode mode) {
  Ran ran;
  Report report(mode, false, [&ran](std::string_view text) { ran.text += text; });
  run_scenario(scenario, options, report);
  ran.ok = report.summary();
  ran.digest = report.digest();
  return ran;
}

bool contains(const std::string& text, const std::string& part) {
  UNSCOPED_INFO(text);
  UNSCOPED_INFO("looked for: " + part);
  return text.find(part) != std::string::npos;
}

bool contains(const Ran& ran, const std::string& part) {
  return contains(ran.text, part);
}

bool is_green(const std::string& head, const std::string& steps) {
  const Ran ran = run(in_a_small_world(head, steps));
  UNSCOPED_INFO(ran.text);
  return ran.ok;
}

std::string errors_of(const std::string& steps, const std::string& head) {
  const std::string file = "title: t\ntopics: {a: {}, b: {}}\nvariants: [{name: x}, {name: y}]\n" +
                           head + "steps:\n" + steps;
  std::string text;
  for (const Mistake& it : parse_scenario("f", file).mistakes) text += to_string("f", it) + "\n";
  return text;
}

}  // namespace fencepost::scenario

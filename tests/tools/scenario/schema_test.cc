// The JSON Schema for editors and the reference for people follow the verb table.
#include "tools/scenario/parse/schema.h"

#include <nlohmann/json.hpp>

#include <fstream>
#include <sstream>

#include "tools/scenario/language/verbs.h"
#include "tools/scenario/parse/parser.h"

#include "tests/catch.h"

using namespace fencepost::scenario;

namespace {

std::string text_of_course(const std::string& name) {
  std::ifstream file(std::string(FENCEPOST_SOURCE_ROOT) + "/scenarios/" + name);
  std::stringstream text;
  text << file.rdbuf();
  return text.str();
}

}  // namespace

TEST_CASE("scenarios/scenario.schema.json is what the verb table says", "[tools][scenario]") {
  CHECK(text_of_course("scenario.schema.json") == scenario_schema());
}

TEST_CASE("The reference has every verb and every property", "[tools][scenario]") {
  CHECK(text_of_course("VERBS.md") == verb_reference());
  const std::string readme = text_of_course("REFERENCE.md");
  for (const std::string& name : property_names()) {
    INFO(name);
    CHECK(readme.find("\n| " + name + " | ") != std::string::npos);
  }
}

TEST_CASE("The schema has every verb with exactly its arguments", "[tools][scenario]") {
  const auto schema = nlohmann::json::parse(scenario_schema());
  const auto& step = schema["properties"]["steps"]["items"];
  std::vector<VerbSpec> verbs(actor_verbs().begin(), actor_verbs().end());
  verbs.insert(verbs.end(), world_verbs().begin(), world_verbs().end());
  for (const VerbSpec& verb : verbs) {
    const std::string name(verb.name);
    INFO(name);
    const auto& patterns = step["patternProperties"];
    const auto& place = verb.kind == VerbKind::world ? step["properties"][name]
                                                     : patterns["^[^.]+\\." + name + "$"];
    const bool is_option_too = !place["anyOf"][0].contains("type");
    const auto& object = is_option_too ? place["anyOf"][0]["anyOf"][0] : place["anyOf"][0];
    REQUIRE(object["properties"].is_object());
    CHECK(object["properties"].size() == verb.arguments.size());
    for (const ArgumentSpec& argument : verb.arguments)
      CHECK(object["properties"].contains(std::string(argument.name)));
  }
}

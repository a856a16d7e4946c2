#include "tools/scenario/kafka/transcript.h"
#include <nlohmann/json.hpp>
#include "protocol/base/text.h"

namespace fencepost::kafka {

Result<Transcript> transcribe(const scenario::Scenario& scenario, scenario::RunOptions options) {
  Transcript transcript;
  std::string problem;
  const auto record = [&](std::string_view text) {
    auto it = nlohmann::ordered_json::parse(text);
    for (const char* key : {"failure", "skipped"})
      if (problem.empty() && it[key].is_string()) problem = it[key].get<std::string>();
    if (!it["outcome"].is_string()) return;
    std::string result = it["outcome"].get<std::string>();
    if (it["values"].is_object()) it["values"].erase("producer_id");
    if (result == "NONE" && !it["values"].empty()) result = it["values"].dump();
    const std::string actor = it["actor"].get<std::string>();
    transcript.push_back({it["line"].get<int>(),
                          actor + (actor.empty() ? "" : ".") + it["verb"].get<std::string>(),
                          result});
  };
  scenario::Report report(
      scenario::ReportMode::quiet, false, [](std::string_view) {}, record);
  options.stops_at_mismatch = false;
  scenario::Scenario steps_only = scenario;
  steps_only.always.clear();  // a violation would end only the simulated run
  const bool is_reachable = run_scenario(steps_only, options, report);
  if (problem.empty()) return transcript;
  return Error{is_reachable ? ErrorKind::refused : ErrorKind::cannot_connect, problem};
}

std::string with_expectations(const std::string& program, const Transcript& transcript) {
  std::vector<std::string> lines = split_at(program, '\n');
  for (const StepResult& it : transcript)
    lines.at(static_cast<std::size_t>(it.line - 1)) += "\n    expect: " + it.result;
  return join(lines, "\n");
}

}  // namespace fencepost::kafka

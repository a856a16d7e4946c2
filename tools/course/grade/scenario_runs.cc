#include "tools/course/grade/scenario_runs.h"

#include <fmt/format.h>

namespace fencepost::grade {

RecordedRun record_run(const scenario::Scenario& world, const scenario::RunOptions& options) {
  RecordedRun run;
  scenario::Report report(
      scenario::ReportMode::text, false, [&run](std::string_view text) { run.output += text; },
      [&run](std::string_view object) { run.records.push_back(Json::parse(object)); });
  scenario::run_scenario(world, options, report);
  run.ok = report.summary();
  return run;
}

Finding first_failure(const RecordedRun& run) {
  Finding finding{"run", "the run failed"};
  for (const Json& record : run.records) {
    if (record.value("ok", true)) continue;
    const auto text = [&record](const char* key) { return record.value(key, ""); };
    if (record.contains("actual"))
      finding.message = fmt::format("{}{}{} got {} instead of {}", text("actor"),
                                    text("actor").empty() ? "" : ".", text("verb"), text("actual"),
                                    text("expected"));
    else if (record.contains("property"))
      finding.message = text("property") + " is not as expected";
    else if (record.contains("failure"))
      finding.message = text("failure");
    if (!text("variant").empty()) finding.message += " in variant " + text("variant");
    if (const int line = record.value("line", 0); line > 0) finding.place = {line, 1};
    break;
  }
  return finding;
}

scenario::ExploreResult explore_within(const scenario::Scenario& world,
                                       const scenario::Variant& variant, std::uint64_t states_max,
                                       const SearchObserver& observer, bool may_scripts_run_out) {
  scenario::ExploreOptions options;
  options.may_scripts_run_out = may_scripts_run_out;
  options.go_on = [&](const std::string& name, int round, int rounds,
                      const scenario::SearchProgress& progress) {
    return progress.states <= states_max && (!observer || observer(name, round, rounds, progress));
  };
  return scenario::explore_variant(world, variant, options);
}

std::optional<Counterexample> counterexample_of(const scenario::ExploreResult& result) {
  if (!result.violation) return std::nullopt;
  return Counterexample{result.violation->property, result.violation->why, result.lines,
                        result.file_text};
}

std::string step_name(const scenario::Step& step) {
  return (step.actor.empty() ? "" : step.actor + ".") + std::string(step.verb->name);
}

std::string step_text(const scenario::Step& step) {
  return step_name(step) + (step.written.is_null() ? "" : " " + scenario::to_string(step.written));
}

}  // namespace fencepost::grade

#include "tools/course/grade/repair.h"

#include <fmt/format.h>

namespace fencepost::grade {

namespace {

// The steps before the editable section, then the trial's actors one by one, then its checks.
Scenario trial_scenario(const Scenario& design, int editable_section, const Trial& trial) {
  Scenario run = design;
  run.steps.clear();
  run.always.clear();
  run.finally.clear();
  std::map<std::string, std::vector<Step>> by_actor;
  int section = 0;
  for (const Step& step : design.steps) {
    if (section < editable_section) run.steps.push_back(step);
    if (section == editable_section) by_actor[step.actor].push_back(step);
    if (step.actor.empty()) ++section;
  }
  for (const std::string& actor : trial.actors)
    run.steps.insert(run.steps.end(), by_actor[actor].begin(), by_actor[actor].end());
  // These steps have no line in the submission.
  for (const Step& step : trial.then) run.steps.emplace_back(step).place.line = 0;
  return run;
}

Verdict search_verdict(const scenario::ExploreResult& result, std::uint64_t states_max) {
  const std::string where = result.variant.empty() ? "" : " (variant " + result.variant + ")";
  if (result.violation)
    return {Status::failed,
            {{result.violation->property, result.violation->why + where}},
            counterexample_of(result)};
  if (result.rounds_finished < result.rounds)
    return {Status::limit,
            {{"limit", fmt::format("the search did not finish{}; its limit is {} states, so remove "
                                   "the steps that you do not need",
                                   where, states_max)}}};
  Verdict verdict{result.never_as_expected.empty() ? Status::passed : Status::failed};
  for (const std::string& step : result.never_as_expected)
    verdict.findings.push_back({"trial", fmt::format("{} fails in every schedule{}", step, where)});
  return verdict;
}

}  // namespace

Verdict grade_repair(const Exercise& exercise, std::vector<Step> steps,
                     const SearchObserver& observer) {
  Scenario design = exercise.scenario;
  design.steps = std::move(steps);
  Verdict verdict;
  for (const scenario::Variant& variant : design.variants) {
    verdict = search_verdict(explore_within(design, variant, exercise.states_max, observer),
                             exercise.states_max);
    if (verdict.counterexample || verdict.status == Status::limit) return verdict;
    if (verdict.status == Status::failed) break;
  }
  // A failed trial names the error, so it explains more than a step that fails in every schedule.
  std::vector<Finding> failed;
  for (const Trial& trial : exercise.trials) {
    const RecordedRun run = record_run(trial_scenario(design, exercise.edit.section, trial));
    if (run.ok) continue;
    const Finding failure = first_failure(run);
    failed.push_back({"trial", trial.goal + " But " + failure.message, failure.place});
  }
  if (!failed.empty()) return {Status::failed, std::move(failed)};
  return verdict;
}

}  // namespace fencepost::grade

#include "tools/scenario/explore/explorer.h"

#include "protocol/base/text.h"
#include "tools/scenario/explore/counterexample.h"
#include "tools/scenario/explore/jobs.h"
#include "tools/scenario/explore/samples.h"
#include "tools/scenario/explore/shorten.h"
#include "tools/scenario/parse/parser.h"
#include "tools/scenario/run/engine.h"
#include "tools/scenario/verdict/property_verdict.h"

namespace fencepost::scenario {

namespace {

class Explorer {
 public:
  Explorer(const Scenario& scenario, const Variant& variant, const ExploreOptions& options)
      : options_(options),
        program_(scenario, variant),
        settings_(cluster_settings(scenario, variant, options.as_version, std::nullopt)),
        cluster_(make_cluster(settings_)) {
    result_.variant = variant.name;
    if (scenario.explore) {
      const auto at = scenario.explore->breaks.find(variant.name);
      if (at != scenario.explore->breaks.end()) breaks_ = at->second;
    }
    result_.had_to_break = !breaks_.empty();
  }

  ExploreResult run() {
    FaultLimits limits = FaultLimits::of(program_.bounds());
    limits.may_scripts_run_out = options_.may_scripts_run_out;
    result_.has_workers = program_.has_workers();
    result_.rounds = limits.all + 1;
    if (options_.random != 0) {
      result_.rounds = 1;
      sample(limits);
    } else {
      limits.is_reduced = options_.is_reduced;
      const int fault_limit = limits.all;
      for (limits.all = 0; limits.all <= fault_limit; ++limits.all)
        if (!run_round(limits)) break;
      if (result_.rounds_finished == result_.rounds) name_unanswered();
    }
    const bool has_result = result_.rounds_finished > 0 || options_.random != 0;
    if (has_result && !result_.violation && result_.failure.empty()) describe_coverage();
    return std::move(result_);
  }

 private:
  // False when there is no need of another one.
  bool run_round(const FaultLimits& limits) {
    const Ground ground{program_, limits, cluster_, settings_.start, !program_.has_workers()};
    const RoundResult round = run_in_jobs(
        ground, options_.jobs, [this, round = limits.all](const SearchProgress& progress) {
          return !options_.go_on ||
                 options_.go_on(result_.variant, round, result_.rounds, progress);
        });
    return take(round, limits);
  }

  void sample(const FaultLimits& bounds) {
    const FaultLimits limits = beyond(bounds);
    const RoundResult samples =
        run_samples({program_, limits, cluster_, settings_.start}, options_.random, options_.seed,
                    options_.jobs, [this](const SearchProgress& progress) {
                      return !options_.go_on || options_.go_on(result_.variant, 0, 1, progress);
                    });
    // Each sample counts, whether the others were run or not.
    result_.schedules = samples.all.schedules;
    result_.states = samples.all.states.size();
    count_unmet(samples.all);
    take(samples, limits);
  }

  void count_unmet(const Share& all) {
    result_.unmet.clear();
    for (const auto& [index, schedules] : all.unmet) {
      const Step& step = program_.scenario().steps.at(index);
      result_.unmet.push_back({step_label(step), schedules});
      answered_.try_emplace(index, false);  // no schedule may reach it
      if (step.expect && step.expect->is_required && !all.found)
        result_.failure = step_label(step) +
                          " has a require that was not evaluated; either every schedule ends "
                          "before it (raise the bound in "
                          "explore: {steps}), or it cannot be compared (`fencepost run` says why)";
    }
  }

  // Schedules share their states, so only one schedule has counts that are the same in every
  // search.
  void describe_coverage() {
    result_.faults = explored_faults(program_.bounds(), coverage_, program_.has_workers(),
                                     program_.has_several_members());
    describe_steps();
    FaultLimits limits;
    limits.steps = program_.bounds().steps;
    limits.is_reduced = true;
    Execution first(program_, limits, cluster_, settings_.start);
    for (auto next = first.choices(); !next.empty() && !first.violation(); next = first.choices())
      first.take(next.front());
    PropertyVerdicts verdicts = property_verdicts(program_.scenario(), options_.as_version);
    for (const auto* list : {&program_.scenario().always, &program_.scenario().finally})
      for (const NamedProperty& it : *list) {
        if (std::ranges::count(result_.properties, it.name, &PropertyReport::name) != 0) continue;
        Evidence evidence = first.property(it.name).evidence();
        const bool is_in_first = evidence.judged.count > 0;
        const bool is_judged = is_in_first || coverage_.judged.contains(it.name);
        if (is_judged && !is_in_first) evidence.judged.count = 1;
        evidence.is_bypassed = coverage_.bypassed.contains(it.name);
        evidence.unreadable = coverage_.unreadable[it.name];
        PropertyReport report = verdicts.unbroken(program_.variant(), it.name, evidence);
        if (report.is_checked && is_judged)
          report.evidence = is_in_first
                                ? report.evidence + " in the first schedule"
                                : "at least " + counted_text(evidence.judged) + " in some schedule";
        result_.properties.push_back(std::move(report));
      }
  }

  void describe_steps() {
    result_.has_waited = coverage_.has_waited;
    result_.has_judged = !coverage_.judged.empty();
    std::set<Place> named = coverage_.reached;
    for (const Step& step : program_.scenario().steps) {
      if (!step.runs_in(result_.variant) || (step.in_worker && step.in_worker->is_default))
        continue;
      if (named.insert(step.place).second)
        result_.unreached.push_back(step_label(step));
      else
        result_.has_judged |= program_.expected(step) != nullptr && step.expect->is_required;
    }
  }

  void name_unanswered() {
    for (const auto& [index, is_expected] : answered_) {
      const Step& step = program_.scenario().steps.at(index);
      if (!is_expected) result_.never_as_expected.push_back(step_label(step));
    }
  }

  bool take(const RoundResult& round, const FaultLimits& limits) {
    if (!round.all.is_stopped || options_.random != 0) coverage_.add(round.all.coverage);
    add_answers(answered_, round.all.answered);
    result_.executed_choices += round.all.executed_choices;
    result_.executions += round.all.executions;
    result_.failure = round.failure;
    result_.is_stopped = round.all.is_stopped;
    if (round.all.is_stopped) result_.stopped_states = round.all.states.size();
    if (round.all.found) {
      write_down(limits,
                 program_.has_workers()
                     ? shortened({program_, limits, cluster_, settings_.start}, *round.all.found)
                     : *round.all.found);
      return false;
    }
    if (!round.failure.empty() || round.all.is_stopped) return false;
    result_.schedules = round.all.schedules;
    result_.states = round.all.states.size();
    count_unmet(round.all);
    ++result_.rounds_finished;
    return true;
  }

  void write_down(const FaultLimits& limits, const Found& found) {
    Execution execution(program_, limits, cluster_, settings_.start);
    for (const Choice& choice : found.schedule) execution.take(choice);
    if (!execution.violation()) execution.finish();
    CHECK(execution.violation().has_value());
    execution.await_joins();
    result_.violation = execution.violation();
    const auto is_unanswered = [](const Taken& it) {
      return it.choice.kind == ChoiceKind::hold ||
             (it.answer && it.answer->outcome == "UNKNOWN_OUTCOME");
    };
    if (!limits.may_scripts_run_out && result_.violation->property == "every_input_is_output" &&
        std::ranges::any_of(execution.history(), is_unanswered))
      result_.violation->why +=
          "; if the application would try again, give it one more round with `repeat`";
    result_.was_expected = breaks_.contains(result_.violation->property);
    result_.lines = schedule_lines(program_, execution);
    result_.file_text = counterexample_text(program_, execution, options_.as_version);
    result_.is_replayed = replays();
  }

  bool replays() const {
    const ParsedScenario parsed = parse_scenario("counterexample", result_.file_text);
    if (!parsed.mistakes.empty()) return false;
    Report report(ReportMode::quiet, false, [](std::string_view) {});
    run_scenario(parsed.scenario, {}, report);
    return report.summary();
  }

  const ExploreOptions& options_;
  Program program_;
  minibroker::ClusterSettings settings_;
  minibroker::Cluster cluster_;
  std::set<std::string> breaks_;
  AnsweredSteps answered_;  // in all rounds
  SearchCoverage coverage_;
  ExploreResult result_;
};

}  // namespace

bool ExploreResult::ok() const {
  if (!failure.empty() || !never_as_expected.empty()) return false;
  if (violation) return was_expected && is_replayed;
  return !had_to_break || is_stopped;
}

int ExploreResult::unchecked_properties() const {
  return static_cast<int>(std::ranges::count(properties, false, &PropertyReport::is_checked));
}

std::vector<std::string> ExploreResult::coverage_lines() const {
  std::vector<std::string> all;
  for (const PropertyReport& it : properties)
    all.push_back(it.name +
                  (it.is_checked ? ": holds: " + it.evidence : ": not checked: " + it.reason));
  if (has_waited)
    all.emplace_back("in some schedules, a worker has to wait for a transaction timeout");
  if (!unreached.empty())
    all.push_back("not reached in any schedule: " + fencepost::join(unreached, "; "));
  if (!faults.empty())
    for (std::string& line : explored_fault_lines(faults)) all.push_back(std::move(line));
  return all;
}

ExploreResult explore_variant(const Scenario& scenario, const Variant& variant,
                              const ExploreOptions& options) {
  return Explorer(scenario, variant, options).run();
}

}  // namespace fencepost::scenario

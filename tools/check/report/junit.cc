// The report of --junit: one test case per trial. The suite's output has the verdict, the notes and
// the warnings.
#include <fmt/format.h>

#include "protocol/base/text.h"
#include "tools/check/report/report.h"
#include "tools/check/secrets.h"
#include "tools/cli/junit_xml.h"

namespace fencepost::check {

namespace {

tools::JunitOutcome junit_outcome(Status status) {
  using tools::JunitOutcome;
  if (status == Status::passed) return JunitOutcome::passed;
  if (status == Status::violation) return JunitOutcome::failure;
  return status == Status::inconclusive ? JunitOutcome::error : JunitOutcome::skipped;
}

tools::JunitCase junit_case(const TrialResult& trial) {
  tools::JunitCase test{"fencepost.check", trial.name, to_seconds(trial.duration),
                        junit_outcome(trial.status)};
  if (trial.status != Status::passed) {
    const std::string summary = trial_summary(trial);
    test.message =
        fmt::format("{}{}{}", name_of(trial.status), summary.empty() ? "" : ": ", summary);
    if (!trial.replay.empty()) test.details = trial_details(trial);
  }
  if (!trial.restart_reasons.empty())
    test.output = "The program was restarted, because " + join(trial.restart_reasons, "; ") + ".";
  return test;
}

}  // namespace

std::string junit_report(const CheckResult& result, const Options& options) {
  std::vector<TrialResult> trials = result.trials;
  // An inconclusive check must not look green, even if no trial is to blame.
  if (result.verdict == Status::inconclusive && result.count(Status::inconclusive) == 0)
    trials.push_back({"verdict", {}, Status::inconclusive, result.reason});
  tools::JunitSuite suite{"fencepost check " + join(shown_command(options.command), " "),
                          to_seconds(result.duration)};
  for (const TrialResult& trial : trials) suite.cases.push_back(junit_case(trial));
  // Each note and warning is one line here, so that it can be searched for.
  std::string output = verdict_line(result) + "\n";
  for (const std::string& it : result.notes) output += "Note: " + it + "\n";
  for (const std::string& it : result.warnings) output += "Warning: " + it + "\n";
  if (result.verdict != Status::violation)
    for (const auto& [label, sentences] : proof_sections(result))
      for (const std::string& it : sentences) output += fmt::format("{}: {}\n", label, it);
  if (result.verdict == Status::passed)
    output += fmt::format("Not tried: {}\nUnselected trials: {}\n",
                          join(untried_faults(result), ", "), result.unselected_count());
  if (const auto requests = untried_requests(result);
      result.verdict == Status::passed && !requests.empty())
    output += "Requests not tried: " + join(requests, ", ") + "\n";
  suite.output = std::move(output);
  return tools::junit_xml(suite);
}

}  // namespace fencepost::check

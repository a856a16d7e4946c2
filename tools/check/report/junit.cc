// The report of --junit: one test case per trial.
#include <fmt/format.h>

#include "protocol/base/text.h"
#include "tools/check/report/markup.h"
#include "tools/check/report/report.h"

namespace fencepost::check {

namespace {

std::string_view junit_element(Status status) {
  if (status == Status::passed) return "";
  if (status == Status::violation) return "failure";
  return status == Status::inconclusive ? "error" : "skipped";
}

std::string junit_case(const TrialResult& trial) {
  std::string outcome;
  if (const std::string_view element = junit_element(trial.status); !element.empty()) {
    const std::string summary = trial_summary(trial);
    outcome = fmt::format(R"(<{0} message="{1}{2}">{3}</{0}>)", element, name_of(trial.status),
                          summary.empty() ? "" : ": " + escape_markup(summary),
                          trial.replay.empty() ? "" : escape_markup(trial_details(trial)));
  }
  return fmt::format(
      "<testcase classname=\"fencepost.check\" name=\"{}\" time=\"{:.3f}\">{}</testcase>\n",
      escape_markup(trial.name), to_seconds(trial.duration), outcome);
}

}  // namespace

std::string junit_report(const CheckResult& result, const Options& options) {
  std::vector<TrialResult> trials = result.trials;
  // An inconclusive check must not look green, even if no trial is to blame.
  if (result.verdict == Status::inconclusive && result.count(Status::inconclusive) == 0)
    trials.push_back({"verdict", {}, Status::inconclusive, result.reason});
  std::map<std::string_view, int> counts;
  std::string cases;
  for (const TrialResult& trial : trials) {
    ++counts[junit_element(trial.status)];
    cases += junit_case(trial);
  }
  return fmt::format(R"(<?xml version="1.0" encoding="UTF-8"?>
<testsuites>
<testsuite name="fencepost check {}" tests="{}" failures="{}" errors="{}" skipped="{}" time="{:.3f}">
{}</testsuite>
</testsuites>
)",
                     escape_markup(join(options.command, " ")), trials.size(), counts["failure"],
                     counts["error"], counts["skipped"], to_seconds(result.duration), cases);
}

}  // namespace fencepost::check

// The timeline page: one self-contained HTML file without scripts, with a lane for each instance
// and each dependency.
#include <fmt/format.h>

#include "protocol/base/text.h"
#include "tools/check/report/report.h"
#include "tools/check/secrets.h"
#include "tools/cli/markup.h"

namespace fencepost::check {

namespace {

constexpr std::size_t timeline_rows_max = 1000;

constexpr std::string_view timeline_head = R"(<!doctype html>
<html lang="en"><head><meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>fencepost check</title>
<style>
:root { color-scheme: light dark; --bad: #b3261e; --good: #1b6e34; --open: #855700; }
@media (prefers-color-scheme: dark) { :root { --bad: #ff968d; --good: #7fd696; --open: #f0c05a; } }
body { font: 15px/1.45 system-ui, sans-serif; max-width: 76rem; margin: 2rem auto; padding: 0 1rem; }
h1 { font-size: 1.5rem; }
h1, p, td, summary { overflow-wrap: anywhere; }
pre { overflow-x: auto; padding: .7rem 0; background: #8881; scroll-margin-top: 4rem; }
summary { cursor: pointer; font-weight: 600; padding: .5rem 0; }
table { border-collapse: collapse; width: 100%; table-layout: fixed; margin: .7rem 0; }
th { text-align: left; position: sticky; top: 0; background: Canvas; }
th, td { padding: .2rem .5rem; border: 1px solid #8883; vertical-align: top; }
.lanes { font: 13px/1.4 ui-monospace, monospace; }
.lanes th:first-child { width: 4rem; }
.lanes [colspan] { text-align: center; font-style: italic; }
.key td:not(:empty) { background: #58f3; }
.fault td:not(:empty) { background: #fa04; font-weight: 600; }
input:not(:checked) ~ table .other { display: none; }
.violation, .refused { color: var(--bad); }
.passed { color: var(--good); }
.inconclusive, .kafka_hole, .client_defect { color: var(--open); }
</style></head><body>
)";

std::string lane_of(const Entry& entry) {
  return entry.dependency.empty() ? "Instance " + entry.process.substr(0, 1) : entry.dependency;
}

std::string timeline_row(const Entry& entry, bool is_key, const std::set<std::string>& lanes) {
  const std::string text =
      fmt::format("<b>{}</b> {}", entry.process, escape_markup(entry_text(entry)));
  std::string cells;
  if (entry.process.empty())
    cells = fmt::format("<td colspan=\"{}\">{}</td>", lanes.size(), text);
  else
    for (const std::string& lane : lanes)
      cells += lane == lane_of(entry) ? "<td>" + text + "</td>" : "<td></td>";
  const char* style = entry.kind == EntryKind::fault       ? "fault"
                      : is_key                             ? "key"
                      : entry.kind == EntryKind::lifecycle ? ""
                                                           : "other";
  return fmt::format("<tr class=\"{}{}\"><td>{:.2f} s</td>{}</tr>\n", style,
                     entry.response && !entry.succeeded() ? " refused" : "", to_seconds(entry.at),
                     cells);
}

std::string timeline_section(const TrialResult& trial, int number, bool is_open) {
  // The names of dependencies are in lower case, so they come last.
  std::set<std::string> lanes{"Instance A"};
  for (const SharedEntry& entry : trial.history)
    if (!entry->process.empty()) lanes.insert(lane_of(*entry));
  std::string rows;
  std::size_t count = 0;
  for (const SharedEntry& entry : trial.history) {
    const bool is_key = std::ranges::count(trial.diagnosis.evidence, entry) > 0;
    if (++count <= timeline_rows_max || is_key) rows += timeline_row(*entry, is_key, lanes);
  }
  TrialResult without_requests = trial;
  without_requests.diagnosis.evidence.clear();
  return fmt::format(
      R"(<details{0}><summary class="{1}">{2}{3}: {4}</summary><pre id="trial-{6}">{5}</pre>
<p>A2 is the second start of instance A. out-0@5 is offset 5 in partition 0 of topic out.</p>
<input type="checkbox" id="all-{6}"{7}> <label for="all-{6}">Show {8}</label>
<table class="lanes"><tr><th>Time</th>{9}</tr>
{10}</table></details>
)",
      is_open ? " open" : "", name_of(trial.status),
      trial.status == Status::kafka_hole ? "A hole in Kafka, " : "", escape_markup(trial.name),
      escape_markup(trial_summary(trial)), escape_markup(trial_details(without_requests)), number,
      trial.findings.empty() ? " checked" : "",
      count > timeline_rows_max ? "the first 1000 requests (requests.log has all)" : "all requests",
      "<th>" + join(lanes, "</th><th>") + "</th>", rows);
}

}  // namespace

std::string timeline_page(const CheckResult& result, const Options& options) {
  std::string leading;  // the sections of the trials that have decided the verdict
  std::string others;
  std::string rows;
  int number = 0;
  for (const TrialResult& trial : result.trials) {
    if (trial.status == Status::not_run) continue;
    std::string name = "<code>" + escape_markup(trial.name) + "</code>";
    if (!trial.history.empty()) {
      (trial.status == result.verdict ? leading : others) +=
          timeline_section(trial, ++number, &trial == result.first(result.verdict));
      name = fmt::format("<a href=\"#trial-{}\">{}</a>", number, name);
    }
    rows += fmt::format("<tr><td>{0}</td><td>{1}</td><td class=\"{2}\">{2}</td></tr>\n", name,
                        escape_markup(describe(trial.faults)), name_of(trial.status));
  }
  return fmt::format(R"({}<h1 class="{}">{}</h1>
<p><code>{}</code></p>
{}<h2>Trials</h2>
<pre>{}</pre>
<table><tr><th>Name</th><th>Fault</th><th>Result</th></tr>
{}</table>
{}</body></html>
)",
                     timeline_head, name_of(result.verdict), escape_markup(verdict_line(result)),
                     escape_markup(join(shown_command(options.command), " ")), leading,
                     escape_markup(coverage_text(result)), rows, others);
}

}  // namespace fencepost::check

// The text of a report, for a pass, a failure and a search that proves too little.
#include "tools/simulation/report.h"

#include <fmt/format.h>

namespace fencepost::simulation {

namespace {

std::string occurrence_table(const std::string& title,
                             const std::map<std::string, Occurrences>& rows) {
  if (rows.empty()) return {};
  std::string text = fmt::format("{:<68}{:>8}{:>12}\n", title, "runs", "first seed");
  for (const auto& [name, it] : rows)
    text += fmt::format("  {:<66}{:>8}{:>12}\n", name, it.runs,
                        it.runs > 0 ? std::to_string(it.first_seed) : "-");
  return text + "\n";
}

std::string tables_of_runs_without_proof(const SimulationReport& report) {
  return occurrence_table("Known faults: runs with a wrong result", report.known_faults) +
         occurrence_table("Runs that prove nothing", report.excused);
}

std::string text_of_pass(const SimulationReport& report) {
  std::string text = occurrence_table("Paths reached", report.paths) +
                     occurrence_table("Situations reached", report.situations) +
                     occurrence_table("Harm that Kafka permits", report.permitted) +
                     tables_of_runs_without_proof(report) +
                     occurrence_table("Warnings", report.warnings);
  for (const std::string& part : report.never_ran) text += "never ran: " + part + "\n";
  for (const std::string& it : report.never_reached()) text += "never reached: " + it + "\n";
  std::uint64_t proving = report.runs;
  for (const auto& [reason, it] : report.excused) proving -= it.runs;
  for (const auto& [name, it] : report.known_faults) proving -= it.runs;
  return text + fmt::format("every claim holds in {} {}{}, digest {:016x}\n", proving,
                            proving == 1 ? "run" : "runs",
                            proving < report.runs ? fmt::format(" of {}", report.runs) : "",
                            report.digest);
}

}  // namespace

std::vector<std::string> SimulationReport::never_reached() const {
  std::vector<std::string> names;
  for (const auto& [name, it] : situations)
    if (it.runs == 0) names.push_back(name);
  return names;
}

std::string to_string(const SimulationReport& report) {
  if (!report.failure) return text_of_pass(report);
  const Failure& failure = *report.failure;
  if (failure.symptom == Symptom::unproven)
    return tables_of_runs_without_proof(report) + "UNKNOWN " + failure.violation + "\n";
  std::string text = "BROKEN  " + failure.violation + "\n";
  if (!failure.state.empty()) text += "state   " + failure.state + "\n";
  for (const std::string& it : failure.problems) text += "client  " + it + "\n";
  text +=
      fmt::format("seed    {} (run {})\nworld   {}\n", failure.seed, report.runs, failure.world);
  if (failure.faults.empty()) text += "faults  none are needed\n";
  for (const auto& [number, fault] : failure.faults)
    text += fmt::format("fault   {}: {}\n", number, fault);
  return text;
}

}  // namespace fencepost::simulation

#include "tools/simulation/search/search.h"

#include <fmt/format.h>

#include <algorithm>
#include <mutex>
#include <thread>

namespace fencepost::simulation {

namespace {

Failure shrink(Failure failure, const Search& search) {
  search.describe(failure, nullptr);
  std::vector<int> kept;
  for (const auto& [number, text] : std::exchange(failure.faults, {})) kept.push_back(number);
  const auto still_fails = [&](std::vector<int> fewer) {
    const Findings findings = search.run(failure.seed, &fewer);
    if (!findings.violation) return false;
    failure.violation = *findings.violation;
    kept = std::move(fewer);
    return true;
  };
  if (kept.size() > 1) still_fails({});
  // It goes round until every fault has proved necessary since the last removal.
  for (std::size_t i = 0, necessary = 0; necessary < kept.size();) {
    i %= kept.size();
    std::vector<int> fewer = kept;
    fewer.erase(fewer.begin() + static_cast<std::ptrdiff_t>(i));
    necessary = still_fails(std::move(fewer)) ? 0 : necessary + 1;
    if (necessary > 0) ++i;
  }
  search.describe(failure, &kept);
  return failure;
}

void count_run(Occurrences& occurrences, std::uint64_t seed) {
  ++occurrences.runs;
  occurrences.first_seed = std::min(occurrences.first_seed, seed);
}

void add_findings(SimulationReport& report, std::uint64_t seed, const Findings& findings) {
  for (const auto& [path, is_reached] : findings.paths) {
    Occurrences& occurrences = report.paths[path];
    if (is_reached) count_run(occurrences, seed);
  }
  for (const auto& [situation, is_reached] : findings.situations) {
    Occurrences& occurrences = report.situations[std::string(name_of(situation))];
    if (is_reached && findings.excuse.empty() && findings.known_fault.empty())
      count_run(occurrences, seed);
  }
  if (!findings.known_fault.empty())
    count_run(report.known_faults[findings.known_fault], seed);
  else if (!findings.excuse.empty())
    count_run(report.excused[findings.excuse], seed);
  for (const std::string& it : findings.warnings) count_run(report.warnings[it], seed);
  for (const std::string& harm : findings.permitted) count_run(report.permitted[harm], seed);
  for (const std::string& part : findings.never_ran)
    if (std::ranges::count(report.never_ran, part) == 0) report.never_ran.push_back(part);
  report.digest += findings.digest;
}

void require_evidence(SimulationReport& report) {
  std::map<std::string, Occurrences> reasons = report.excused;
  reasons.insert(report.known_faults.begin(), report.known_faults.end());
  std::uint64_t excused = 0;
  for (const auto& [reason, it] : reasons) excused += it.runs;
  if (2 * excused <= report.runs) return;
  const auto& [reason, most] =
      *std::ranges::max_element(reasons, {}, [](const auto& it) { return it.second.runs; });
  report.failure = Failure{
      .seed = most.first_seed,
      .violation = fmt::format("{} of {} runs prove nothing: {}", excused, report.runs, reason),
      .symptom = Symptom::unproven};
}

}  // namespace

SimulationReport run_search(const Search& search) {
  SimulationReport report;
  std::uint64_t failed_run = UINT64_MAX;
  std::mutex mutex;
  const auto work = [&] {
    std::unique_lock lock(mutex);
    while (report.runs < search.runs && report.ok()) {
      std::uint64_t seed = search.seed + report.runs;
      if (search.choose_seed) seed = search.choose_seed(seed, report);
      const std::uint64_t run = ++report.runs;
      if (search.on_run) search.on_run(seed);
      lock.unlock();
      const Findings findings = search.run(seed, nullptr);
      lock.lock();
      add_findings(report, seed, findings);
      if (!findings.violation || run > failed_run) continue;
      failed_run = run;
      report.failure = Failure{.seed = seed, .violation = *findings.violation};
    }
  };
  std::vector<std::jthread> threads;
  for (int job = 1; job < search.jobs; ++job) threads.emplace_back(work);
  work();
  threads.clear();
  if (report.ok()) {
    require_evidence(report);
    return report;
  }
  return {.runs = failed_run, .failure = shrink(*report.failure, search)};
}

}  // namespace fencepost::simulation

#include "tools/simulation/simulation.h"

#include <fmt/format.h>
#include <algorithm>

#include "protocol/base/digest.h"
#include "protocol/base/text.h"
#include "tools/simulation/search/search.h"
#include "tools/simulation/workloads/chain/chain_run.h"
#include "tools/simulation/workloads/deployment/deployment_run.h"
#include "tools/simulation/workloads/processor/conditions.h"
#include "tools/simulation/workloads/processor/run.h"
#include "tools/simulation/workloads/repair/repair_run.h"

namespace fencepost::simulation {

namespace {

void list_what_never_ran(SimulationReport& report, const Workload& workload) {
  for (const auto& [path, occurrences] : report.paths)
    if (occurrences.runs == 0 && path.starts_with(workload_path_prefix))
      report.never_ran.push_back("the workload's " + path.substr(workload_path_prefix.size()));
  if (time_policy_of(workload)->idle_ms)
    report.never_ran.emplace_back("time.idle.ms, with which a log has no single right result");
  std::ranges::sort(report.never_ran);
}

// What a seed runs, in order and up to the first violation.
struct SeedPart {
  std::function<Findings()> run;
  std::function<void(Failure&)> describe;
};

void describe_plan(const Plan& plan, Failure& failure) {
  failure.world = describe_world(plan);
  for (const Fault& fault : plan.faults) failure.faults[fault.number] = to_string(fault);
}

// The options must outlive the parts.
std::vector<SeedPart> parts_of(std::uint64_t seed, const SimulationOptions& options) {
  std::vector<SeedPart> parts;
  if (options.workload.fold || options.workload.context_fold ||
      (!options.chain && !options.changes_deployment && !options.makes_repairs)) {
    const Plan plan = selected_plan(seed, options);
    parts.push_back({[plan, &options] { return run_plan(plan, options); },
                     [plan](Failure& it) { describe_plan(plan, it); }});
  }
  if (std::optional<Chain> drawn = options.chain ? options.chain(seed) : std::nullopt) {
    const auto chain = std::make_shared<Chain>(std::move(*drawn));
    parts.push_back({[chain, seed, &options] { return run_chain(*chain, seed, options); },
                     [chain, seed, &options](Failure& it) {
                       describe_plan(chain_plan(*chain, seed, options), it);
                     }});
  }
  if (options.changes_deployment && options.changes_deployment(seed)) {
    const DeploymentPlan plan = deployment_plan(seed, options);
    parts.push_back({[plan, &options] { return run_deployment(plan, options); },
                     [plan](Failure& it) { describe_deployment(plan, it); }});
  }
  if (options.makes_repairs && options.makes_repairs(seed)) {
    const RepairPlan plan = repair_plan(seed, options);
    parts.push_back({[plan, &options] { return run_repairs(plan, options); },
                     [plan](Failure& it) { describe_repairs(plan, it); }});
  }
  return parts;
}

Findings run_seed(std::uint64_t seed, const SimulationOptions& options) {
  const std::vector<SeedPart> parts = parts_of(seed, options);
  Findings findings = parts.empty() ? Findings() : parts.front().run();
  for (std::size_t i = 1; i < parts.size() && !findings.violation; ++i) {
    const Findings further = parts[i].run();
    findings.violation = further.violation;
    findings.digest += further.digest;
    if (findings.excuse.empty()) findings.excuse = further.excuse;
    findings.note_known_fault(further.known_fault);
    for (const auto& [situation, is_reached] : further.situations)
      findings.meet(situation, is_reached);
    for (const auto& [path, is_reached] : further.paths) findings.reach(path, is_reached);
  }
  return findings;
}

}  // namespace

Workload default_workload() {
  Workload workload;
  workload.fold = [](fencing::KeyState state,
                     const fencing::InputRecord& record) -> fencing::NewState {
    if (!record.value) return std::nullopt;
    if (*record.value == "0") return fencing::NewState(state);
    Digest digest;
    digest.add(state.value_or(""));
    digest.add(*record.value);
    if (digest.value() % 11 == 0) return std::nullopt;
    return fmt::format("{:08x}", digest.value() % UINT32_MAX);
  };
  workload.generate = [](Random& random) {
    GeneratedRecord record;
    if (const std::uint64_t key = random.below(6); key > 0) record.key = fmt::format("k{}", key);
    if (const std::uint64_t value = random.below(8); value < 7)
      record.value = std::to_string(value);
    return record;
  };
  return workload;
}

SimulationReport simulate(const SimulationOptions& options) {
  if (const Result<fencing::TimePolicy> time = time_policy_of(options.workload); !time)
    return {.failure = Failure{options.seed, "none", time.error().text}};
  Search search{options.seed, options.runs, options.jobs, options.on_run};
  search.run = [&options](std::uint64_t seed, const std::vector<int>* faults) {
    if (faults == nullptr) return run_seed(seed, options);
    SimulationOptions fewer = options;
    fewer.faults = *faults;
    fewer.trace = nullptr;
    return run_seed(seed, fewer);
  };
  search.describe = [&options](Failure& failure, const std::vector<int>* faults) {
    SimulationOptions fewer = options;
    if (faults != nullptr) fewer.faults = *faults;
    fewer.trace = nullptr;
    const std::vector<SeedPart> parts = parts_of(failure.seed, fewer);
    std::find_if(parts.begin(), parts.end() - 1, [](const SeedPart& it) {
      return it.run().violation.has_value();
    })->describe(failure);
  };
  SimulationReport report = run_search(search);
  if (report.ok()) list_what_never_ran(report, options.workload);
  return report;
}

}  // namespace fencepost::simulation

// Runs random programs of Producer, Consumer and ExactlyOnceSession under random faults.
#include <fmt/format.h>
#include <unistd.h>

#include <atomic>
#include <csignal>
#include <cstdlib>

#include "protocol/base/text.h"
#include "tests/client/simulation/runs.h"
#include "tools/simulation/search/search.h"

namespace fencepost::simulation::workload {

namespace {

constexpr const char* usage = R"(usage: client_simulation [NAME=VALUE...]
  runs=100        how many seeds
  seed=N          the first one; default: FENCEPOST_SEED, or 1
  jobs=1          runs at a time
  faults=1,4      inject only these faults; 0 for none
  trace=1         print every fault, call and request
  survey=1        list the violations of all seeds, and do not stop or shrink
  twice=1         require each seed to give the same history twice
  backlogs=40     one in this many seeds also checks a slow consumer with a backlog; 0 for none
  bootstrap=LIST  use these three real brokers, and real threads
With runs=1000 or more, every situation must be reached.
)";

using Arguments = std::map<std::string, std::string>;

// Names the seed after a failed CHECK.
thread_local std::string crash_note;

void print_crash_note(int) {
  std::ignore = ::write(STDERR_FILENO, crash_note.data(), crash_note.size());
}

Plan selected_plan(const Arguments& arguments, std::uint64_t seed, const std::vector<int>* faults) {
  Plan plan = draw_plan(seed);
  std::vector<int> numbers;
  for (const std::string& it : split_at(arguments.at("faults"), ','))
    if (const auto number = parse_number<int>(it)) numbers.push_back(*number);
  if (faults != nullptr || !numbers.empty()) plan.script.keep_only(faults ? *faults : numbers);
  return plan;
}

Findings run_twice(const Plan& plan, Duration& elapsed) {
  std::array<std::string, 2> traces;
  std::array<Findings, 2> found;
  for (std::size_t i = 0; i < 2; ++i)
    found[i] =
        run_simulated(plan, {[&](const std::string& line) { traces[i] += line; }, {}}, elapsed);
  if (traces[0] != traces[1] || found[0].digest != found[1].digest)
    found[0].violate("determinism: two runs of this seed differ");
  return found[0];
}

void print_settings(const Plan& plan) {
  for (const Program& it : plan.programs) {
    fmt::print("{} has", it.name);
    for (const auto& [key, value] : it.settings) fmt::print(" {}={}", key, value);
    fmt::print("\n");
  }
}

int search_seeds(const Arguments& arguments) {
  const auto number = [&](const char* name) { return std::stoull(arguments.at(name)); };
  const std::string& bootstrap = arguments.at("bootstrap");
  std::atomic<std::int64_t> virtual_ms = 0;
  std::atomic<int> surveyed = 0;
  Search search{number("seed"), number("runs"), static_cast<int>(number("jobs"))};
  search.run = [&](std::uint64_t seed, const std::vector<int>* faults) {
    const Plan plan = selected_plan(arguments, seed, faults);
    crash_note = fmt::format("the run crashed; replay: client_simulation runs=1 seed={}\n", seed);
    RunOptions options;
    if (number("trace") != 0 && faults == nullptr) {
      print_settings(plan);
      options.trace = [](const std::string& line) { fmt::print("{}\n", line); };
    }
    if (number("survey") != 0)
      options.on_violation = [&](const std::string& text) {
        ++surveyed;
        fmt::print("seed {}: {}\n", seed, text);
      };
    if (!bootstrap.empty()) return run_on_brokers(seed, bootstrap, options);
    Duration elapsed{};
    Findings findings =
        number("twice") ? run_twice(plan, elapsed) : run_simulated(plan, options, elapsed);
    if (!findings.violation && number("backlogs") != 0 && seed % number("backlogs") == 0) {
      findings.violation = run_backlog(seed, options).violation;
      if (findings.violation && options.on_violation)
        options.on_violation(*std::exchange(findings.violation, std::nullopt));
    }
    virtual_ms += to_milliseconds(elapsed);
    return findings;
  };
  search.describe = [&](Failure& failure, const std::vector<int>* faults) {
    failure.world = bootstrap;
    if (bootstrap.empty()) selected_plan(arguments, failure.seed, faults).script.describe(failure);
  };
  const SimulationReport report = run_search(search);
  if (surveyed > 0 && report.ok()) return 1;
  fmt::print("{}", to_string(report));
  if (!bootstrap.empty()) return report.ok() ? 0 : 1;
  if (report.ok()) {
    fmt::print("{} s of virtual time in {:.1f} s of CPU time\n", virtual_ms / 1000,
               static_cast<double>(std::clock()) / CLOCKS_PER_SEC);
    return report.runs < 1000 || report.never_reached().empty() ? 0 : 1;
  }
  fmt::print("replay  client_simulation runs=1 seed={} backlogs={} faults=0", report.failure->seed,
             number("backlogs"));
  for (const auto& [fault, text] : report.failure->faults) fmt::print(",{}", fault);
  fmt::print("\n");
  return 1;
}

}  // namespace

}  // namespace fencepost::simulation::workload

int main(int argc, char** argv) try {
  using namespace fencepost::simulation::workload;
  const char* seed = std::getenv("FENCEPOST_SEED");
  Arguments arguments{{"runs", "100"},   {"seed", seed ? seed : "1"},
                      {"jobs", "1"},     {"faults", ""},
                      {"trace", "0"},    {"survey", "0"},
                      {"twice", "0"},    {"bootstrap", ""},
                      {"backlogs", "40"}};
  for (const std::string& it : std::vector<std::string>(argv + 1, argv + argc))
    arguments.at(it.substr(0, it.find('='))) = it.substr(it.find('=') + 1);
  std::signal(SIGABRT, print_crash_note);
  std::setvbuf(stdout, nullptr, _IOLBF, 0);
  return search_seeds(arguments);
} catch (const std::exception& error) {
  std::fprintf(stderr, "%s\n%s", error.what(), fencepost::simulation::workload::usage);
  return 2;
}

#include "tools/torture/simulated.h"

#include <fmt/format.h>
#include <unistd.h>

#include <csignal>

#include "protocol/base/text.h"
#include "tools/cli/cluster_command.h"
#include "tools/cli/complain.h"
#include "tools/cli/exit_code.h"
#include "tools/simulation/simulation.h"
#include "tools/torture/join_chain.h"
#include "tools/torture/nexmark_chain.h"

namespace fencepost::tools {

namespace {

// A failed CHECK or a crash ends the process, and must still name its seed.
thread_local std::string crash_note;

void print_crash_note(int signal) {
  [[maybe_unused]] const auto written = write(STDERR_FILENO, crash_note.data(), crash_note.size());
  std::signal(signal, SIG_DFL);
  std::raise(signal);
}

std::string simulation_replay(std::uint64_t seed, const std::string& fence) {
  return fmt::format("fencepost torture --simulated --runs 1 --seed {}{} --trace", seed,
                     fence == "none" ? " --fence none" : "");
}

std::optional<std::vector<int>> parse_fault_numbers(const std::string& text) {
  std::vector<int> numbers;
  if (text == "none") return numbers;
  for (const std::string& item : split_at(text, ',')) {
    numbers.push_back(parse_number<int>(trimmed(item)).value_or(0));
    if (numbers.back() < 1) return std::nullopt;
  }
  return numbers;
}

// A chain costs several ordinary runs.
std::optional<simulation::Chain> chain_of_seed(std::uint64_t seed) {
  constexpr std::uint64_t interval = 20;
  const auto& queries = fencing::nexmark::queries;
  if (seed % interval != 5) return std::nullopt;
  const std::uint64_t turn = seed / interval;
  if (turn % 5 == 4) return join_chain(static_cast<JoinCase>(turn / 5 % join_case_count), seed);
  return nexmark_chain(queries.at(turn % queries.size()), seed);
}

// Leaves out the rows that no run reached. In a terminal, numbers replace the two long tables.
std::string abridged_text(simulation::SimulationReport report) {
  const std::size_t paths = report.paths.size();
  const std::size_t situations = report.situations.size();
  const std::vector<std::string> never_reached = report.never_reached();
  std::size_t hidden = 0;
  for (auto* rows :
       {&report.paths, &report.situations, &report.permitted, &report.excused, &report.warnings})
    hidden += std::erase_if(*rows, [](const auto& it) { return it.second.runs == 0; });
  if (!report.ok()) return to_string(report);
  std::string text;
  if (isatty(STDOUT_FILENO) != 0) {
    text = fmt::format("reached {} of {} paths and {} of {} situations; --all-rows lists them\n",
                       report.paths.size(), paths, report.situations.size(), situations);
    for (const std::string& it : never_reached) text += "never reached: " + it + "\n";
    report.paths.clear();
    report.situations.clear();
  } else if (hidden > 0) {
    text = fmt::format("Rows that no run reached: {}. --all-rows lists them.\n\n", hidden);
  }
  return text + to_string(report);
}

}  // namespace

void SimulatedTorture::add_to(CLI::App& torture) {
  const std::vector<CLI::Option*> others = torture.get_options();
  torture.option_defaults()->group("Simulation");
  CLI::Option* simulated =
      torture.add_flag("--simulated", is_chosen,
                       "Run Processors and three brokers in this process, in virtual time. Each "
                       "seed draws its own release, protocol and faults");
  // A check instead of excludes(), which would list every pair in the help.
  simulated->check([others](const std::string&) {
    for (const CLI::Option* it : others)
      if (it->count() > 0 && it->get_name() != "--seed" && it->get_name() != "--fence" &&
          it->get_name() != "--help")
        return it->get_name() +
               " applies only to a real cluster; with --simulated, the seed chooses the setup";
    return std::string();
  });
  torture.add_option("--runs", runs, "Number of seeds, counting up from --seed")
      ->check(CLI::PositiveNumber)
      ->capture_default_str()
      ->needs(simulated);
  CLI::Option* threads =
      torture.add_option("--jobs", jobs, "Number of threads; the result does not depend on it")
          ->check(CLI::Range(1, 256))
          ->capture_default_str()
          ->needs(simulated);
  torture
      .add_option("--faults", faults, "Inject only these faults of the seed, such as 2,5, or none")
      ->needs(simulated);
  torture.add_flag("--trace", traces, "Print faults, cluster events and the workers' logs")
      ->needs(simulated)
      ->excludes(threads);
  torture
      .add_flag("--all-rows", shows_all_rows,
                "List every path and situation. By default, a terminal gets only their numbers, "
                "and other output those that a run reached")
      ->needs(simulated);
}

int SimulatedTorture::run(std::uint64_t seed, const std::string& fence) const {
  simulation::SimulationOptions options{.runs = runs, .seed = seed, .jobs = jobs};
  options.workload.generate = nullptr;  // selects the generator of realistic records
  if (fence == "none") {
    options.fence = fencing::Fence::none;
  } else {
    options.chain = chain_of_seed;
    options.changes_deployment = [](std::uint64_t it) { return it % 5 == 2; };
    options.makes_repairs = [](std::uint64_t it) { return it % 2 == 1; };
  }
  if (!faults.empty()) {
    options.faults = parse_fault_numbers(faults);
    if (!options.faults)
      return refuse("torture", "--faults takes fault numbers, such as 2,5, or none");
  }
  if (traces) options.trace = say;
  const bool shows_progress = !traces && isatty(STDERR_FILENO) != 0;
  options.on_run = [&](std::uint64_t current) {
    crash_note = "\nthe run crashed; replay: " + simulation_replay(current, fence) + "\n";
    if (shows_progress) complain("\rrun {} of {}", current - seed + 1, runs);
  };
  for (const int signal : {SIGABRT, SIGSEGV}) std::signal(signal, print_crash_note);
  const simulation::SimulationReport report = simulation::simulate(options);
  if (shows_progress) complain("\n");
  fmt::print("{}", shows_all_rows ? to_string(report) : abridged_text(report));
  if (report.ok()) return exit_held;
  if (report.failure->symptom == simulation::Symptom::unproven) return exit_not_held;
  std::vector<std::string> numbers;
  for (const auto& [number, text] : report.failure->faults)
    numbers.push_back(std::to_string(number));
  fmt::print("replay  {} --faults {}\n", simulation_replay(report.failure->seed, fence),
             numbers.empty() ? "none" : join(numbers, ","));
  return exit_not_held;
}

}  // namespace fencepost::tools

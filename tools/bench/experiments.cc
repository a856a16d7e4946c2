// A: what a transaction costs when they come one at a time, and what group commit saves. B: how
// much a cap costs under load. The minimum of some runs, each on a topic of its own.
#include "tools/bench/experiments.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cmath>
#include <memory>

#include "client/admin/topics.h"
#include "tools/bench/measurements.h"
#include "tools/cli/complain.h"
#include "tools/cli/exit_code.h"
#include "tools/cli/output_file.h"
#include "tools/cli/table.h"

namespace fencepost::tools {

namespace {

using client::Task;

struct ExperimentOptions {
  ClusterOptions cluster;
  GuestOptions guest;
  int runs = 3;
  bool is_json = false;
  std::string svg_file;
};

enum class Mode { one_at_a_time, plain, serial, group };

struct Cell {
  const char* experiment;
  const char* name;
  Mode mode;
  std::size_t cap;
  std::int64_t records;
  std::size_t bytes;
};

constexpr std::size_t no_cap = 0;

// clang-format off
constexpr Cell cells[] = {
    {"A", "plain producer, one at a time", Mode::one_at_a_time, no_cap, 500, 100},
    {"A", "transactions, one at a time", Mode::serial, 1, 500, 100},
    {"A", "transactions, all at once", Mode::group, 256, 500, 100},
    {"B", "plain producer, all at once", Mode::plain, no_cap, 2000, 10240},
    {"B", "cap 1", Mode::group, 1, 2000, 10240},
    {"B", "cap 16", Mode::group, 16, 2000, 10240},
    {"B", "cap 256", Mode::group, 256, 2000, 10240},
    {"B", "no cap", Mode::group, no_cap, 2000, 10240},
};
// clang-format on

Task<Measured> measure(Measurements* measurements, const Cell* cell) {
  switch (cell->mode) {
    case Mode::one_at_a_time:
      co_return co_await measurements->one_at_a_time(cell->records, cell->bytes);
    case Mode::plain:
      co_return co_await measurements->plain(cell->records, cell->bytes);
    case Mode::serial:
      co_return co_await measurements->serial(cell->records, cell->bytes);
    case Mode::group:
      co_return co_await measurements->group(cell->cap, cell->records, cell->bytes);
  }
  co_return Measured();
}

Task<void> create_bench_topic(ClusterCommand* command, const Measurements* measurements,
                              const Workload& workload, const std::string& name) {
  return client::create_usable_topics(
      command->cluster(),
      {{name, 1, workload.offer.fewest_replicas(), workload.offer.topic_config}},
      {.should_stop = [measurements] { return measurements->is_stopping(); }});
}

// The quickest run of each cell, after one run that only warms up.
Task<std::vector<Measured>> measure_cells(ClusterCommand* command, Measurements* measurements,
                                          const Workload& workload, int runs) {
  Result<void> begun = co_await measurements->begin();
  if (!begun) co_return begun.error();
  std::vector<Measured> best(std::size(cells));
  for (int run = 0; run <= runs; ++run) {
    for (std::size_t i = 0; i < std::size(cells); ++i) {
      const std::string topic =
          workload.output + "-" + std::to_string(run) + "-" + std::to_string(i);
      Result<void> made = co_await create_bench_topic(command, measurements, workload, topic);
      if (!made) co_return made.error();
      if (isatty(STDERR_FILENO) != 0)
        complain("{}: {}\n", run == 0 ? "warm-up" : fmt::format("run {}", run), cells[i].name);
      measurements->set_output(topic);
      Result<Measured> measured = co_await measure(measurements, &cells[i]);
      if (!measured) co_return measured.error();
      const bool is_first = run <= 1;  // the warm-up is replaced
      if (is_first || measured->time < best[i].time) best[i] = *measured;
    }
  }
  co_return best;
}

Task<std::vector<Measured>> measure_all(ClusterCommand* command, Measurements* measurements,
                                        const Workload& workload, int runs) {
  Result<void> made = co_await create_bench_topic(command, measurements, workload, workload.input);
  if (!made) co_return made.error();
  Result<std::vector<Measured>> best =
      co_await measure_cells(command, measurements, workload, runs);
  Result<void> left = co_await measurements->end();
  if (best.ok() && !left) co_return left.error();
  co_return best;
}

Table table_of(const std::vector<Measured>& best) {
  Table table{{"Experiment", "Cell", "Records", "Bytes", "Ms", "Transactions"}, {}};
  for (std::size_t i = 0; i < best.size(); ++i)
    table.rows.push_back({std::string(cells[i].experiment), std::string(cells[i].name),
                          cells[i].records, static_cast<std::int64_t>(cells[i].bytes),
                          fmt::format("{:.1f}", milliseconds_of(best[i].time)),
                          best[i].transactions});
  return table;
}

// Horizontal bars on a logarithmic scale: the cells lie three decades apart.
std::string to_svg(const std::vector<Measured>& best) {
  constexpr int bar_height = 22;
  constexpr int left = 260;
  constexpr int width_of_decade = 110;
  const int height = static_cast<int>(best.size()) * (bar_height + 6) + 40;
  std::string svg = fmt::format(
      "<svg xmlns='http://www.w3.org/2000/svg' width='{}' height='{}' font-family='sans-serif' "
      "font-size='13'>\n<text x='8' y='20'>Milliseconds, fastest run, on a logarithmic "
      "scale</text>\n",
      left + 5 * width_of_decade + 80, height);
  int y = 34;
  for (std::size_t i = 0; i < best.size(); ++i) {
    const double ms = milliseconds_of(best[i].time);
    const int width =
        std::max(2, static_cast<int>(std::log10(std::max(ms, 1.0)) * width_of_decade));
    svg += fmt::format(
        "<text x='8' y='{}'>{}: {}</text>\n<rect x='{}' y='{}' width='{}' height='{}' "
        "fill='{}'/>\n<text x='{}' y='{}'>{:.1f}</text>\n",
        y + 15, cells[i].experiment, cells[i].name, left, y, width, bar_height - 4,
        cells[i].mode == Mode::group || cells[i].mode == Mode::serial ? "#2a6f97" : "#a9a9a9",
        left + width + 6, y + 15, ms);
    y += bar_height + 6;
  }
  return svg + "</svg>\n";
}

int run(const ExperimentOptions& options) {
  if (const Result<void> checked = check_output_file(options.svg_file, OutputKind::svg); !checked)
    return report_error("bench", checked.error());
  Result<std::unique_ptr<ClusterCommand>> command = ClusterCommand::make(options.cluster);
  if (!command) return report_error("bench", command.error());
  (*command)->stop_on_hangup();
  const std::string name = "bench-" + std::to_string(to_timestamp((*command)->clock().now())) +
                           "-" + std::to_string(getpid());
  const std::string& prefix = options.guest.prefix;
  Workload workload{prefix + name + "-in", prefix + name, name, prefix};
  workload.topic_config = options.guest.topic_config();
  if (const Result<void> fitted = fit_workload(**command, true, workload); !fitted)
    return report_error("bench", fitted.error());
  if (workload.offer.fewest_replicas() > 1)
    complain("fencepost bench: the topics have {} replicas\n", workload.offer.fewest_replicas());
  Measurements measurements(**command, workload);
  std::optional<Result<std::vector<Measured>>> best =
      (*command)->run_to_end(measure_all(command->get(), &measurements, workload, options.runs),
                             [&measurements] { measurements.stop(); });
  const bool is_clean = !options.guest.cleans || clean_up(**command, "bench", measurements.names());
  const int exit_code = is_clean ? exit_held : exit_not_held;
  if (!best || measurements.is_stopping()) return exit_unreachable;
  if (!best->ok()) return report_error("bench", best->error());
  const Table table = table_of(**best);
  fmt::print("{}", options.is_json ? to_json_lines(table) : to_text(table));
  const Result<void> written = write_output_file(options.svg_file, OutputKind::svg, to_svg(**best));
  return written ? exit_code : report_error("bench", written.error());
}

}  // namespace

void add_experiments(CLI::App& bench, int& exit_code) {
  auto options = std::make_shared<ExperimentOptions>();
  CLI::App* experiments = bench.add_subcommand(
      "experiments", "Measure the cost of transactions (A) and group commit (B)");
  options->cluster.add_to(*experiments);
  options->guest.add_to(*experiments);
  experiments->add_option("--runs", options->runs, "Runs per measurement; the fastest counts")
      ->check(CLI::Range(1, 100))
      ->capture_default_str();
  experiments->add_flag("--json", options->is_json, "Print one JSON object per line");
  experiments->add_option("--svg", options->svg_file, "Write a bar chart to this file");
  experiments->callback([options, &exit_code] {
    options->cluster.default_to_environment("bench");
    exit_code = run(*options);
  });
}

}  // namespace fencepost::tools

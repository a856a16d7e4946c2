// The command line of `fencepost run`: read all files, refuse what is wrong with any of them, and
// only then run.
#include "tools/commands/run.h"

#include <fmt/format.h>
#include <unistd.h>

#include <chrono>
#include <cstdio>
#include <fstream>
#include <memory>

#include "protocol/base/terminal_text.h"
#include "tools/commands/cluster_command.h"
#include "tools/commands/exit_code.h"
#include "tools/commands/scenario_files.h"
#include "tools/page/page.h"
#include "tools/scenario/engine.h"
#include "tools/scenario/parse/schema.h"
#include "tools/scenario/parse/settings.h"

namespace fencepost::tools {

namespace {

struct RunCommand {
  std::vector<std::string> files;
  ClusterOptions cluster;
  std::optional<std::uint64_t> seed;
  std::string as_version;
  std::string html;
  bool is_quiet = false;
  bool is_json = false;
  bool shows_schema = false;
};

// Wall-clock time makes the names of a run on a real cluster its own.
std::string new_run_name() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return fmt::format("fencepost-{:x}",
                     std::chrono::duration_cast<std::chrono::milliseconds>(now).count());
}

bool names_real_cluster(const ClusterOptions& cluster) {
  return !cluster.bootstrap.empty() || !cluster.property_file.empty() ||
         !cluster.settings.empty() || !cluster.proxy.empty() || !cluster.timeout.empty();
}

// Reports are shared, so the values of -X, which may be secrets, are left out.
std::string replay_arguments(const ClusterOptions& cluster) {
  std::string text;
  if (!cluster.property_file.empty())
    text += " --command-config " + shell_quoted(cluster.property_file);
  if (!cluster.proxy.empty()) text += " --proxy " + cluster.proxy;
  if (!cluster.timeout.empty()) text += " --timeout " + cluster.timeout;
  for (const std::string& setting : cluster.settings)
    text += " -X " + setting.substr(0, setting.find('=')) + "=...";
  return text;
}

int run(const RunCommand& command) {
  scenario::RunOptions options;
  options.seed = command.seed;
  if (!command.as_version.empty()) {
    if (const auto era = scenario::era_named(command.as_version); !era)
      return refuse("fencepost run: " + era.error().text);
    options.as_version = command.as_version;
  }
  const bool is_real = names_real_cluster(command.cluster);
  if (is_real) {
    Result<ClusterAccess> access = cluster_access(command.cluster);
    if (!access) return report_error("run", access.error());
    if (options.as_version)
      return refuse("fencepost run: a real cluster is what it is; leave out --as-version");
    options.bootstrap = std::move(access->bootstrap);
    options.bootstrap_text = std::move(access->bootstrap_text);
    options.transport = std::move(access->transport);
    options.connection = std::move(access->connection);
    options.client_arguments = replay_arguments(command.cluster);
    options.run_name = new_run_name();
  }
  const auto scenarios = read_scenarios(command.files, [is_real](const scenario::Scenario& it) {
    return is_real ? scenario::refusals(it) : std::vector<scenario::Mistake>{};
  });
  if (!scenarios) return exit_wrong_input;
  std::ofstream html;
  if (!command.html.empty()) html.open(command.html, std::ios::binary | std::ios::trunc);
  const std::string no_html = "fencepost run: " + command.html + " cannot be written";
  if (!html) return refuse(no_html);
  page::RunPage page;
  scenario::ReportMode mode = scenario::ReportMode::text;
  if (command.is_quiet) mode = scenario::ReportMode::quiet;
  if (command.is_json) mode = scenario::ReportMode::json;
  scenario::Report report(
      mode, isatty(STDOUT_FILENO) != 0,
      [](std::string_view text) { std::fwrite(text.data(), 1, text.size(), stdout); },
      html.is_open() ? [&page](std::string_view object) { page.add(object); }
                     : scenario::Report::Write());
  bool is_reachable = true;
  const std::string run_name = options.run_name;
  for (std::size_t i = 0; i < scenarios->size(); ++i) {
    options.run_name = fmt::format("{}-{}", run_name, i + 1);
    is_reachable = scenario::run_scenario((*scenarios)[i], options, report) && is_reachable;
  }
  const bool ok = report.summary();
  if (html.is_open()) {
    html << page.html();
    html.close();
    if (!html) {
      refuse(no_html);
      return exit_not_held;
    }
  }
  if (!is_reachable) return exit_unreachable;
  return ok ? exit_held : exit_not_held;
}

}  // namespace

void add_run(CLI::App& app, int& exit_code) {
  auto command = std::make_shared<RunCommand>();
  CLI::App* run_app = app.add_subcommand("run", "Run scenario files or built-in labs");
  run_app->add_option("files", command->files,
                      "Scenario files (YAML), or names from `fencepost labs`");
  command->cluster.add_to(*run_app);
  run_app->get_option("--bootstrap")
      ->description("Run against this cluster, HOST:PORT[,HOST:PORT], not the simulated one");
  run_app->add_option("--seed", command->seed, "Override the seed of each file")
      ->check(CLI::NonNegativeNumber);
  run_app->add_option("--as-version", command->as_version,
                      "Kafka release that the simulated brokers emulate");
  run_app->add_option("--html", command->html,
                      "Also write a page that shows the run step by step in a browser");
  CLI::Option* quiet =
      run_app->add_flag("--quiet", command->is_quiet, "Print one line per scenario");
  run_app->add_flag("--json", command->is_json, "Print one JSON object per step, and a summary")
      ->excludes(quiet);
  run_app->add_flag("--schema", command->shows_schema,
                    "Print the JSON Schema of scenario files, for editors");
  run_app->callback([command, &exit_code] {
    if (command->shows_schema) {
      fmt::print("{}", scenario::scenario_schema());
    } else if (command->files.empty()) {
      exit_code =
          refuse("fencepost run: name at least one scenario file, or a lab from `fencepost labs`");
    } else {
      exit_code = run(*command);
    }
  });
}

}  // namespace fencepost::tools

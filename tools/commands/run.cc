// The command line of `fencepost run`: read all files, refuse what is wrong with any of them, and
// only then run.
#include "tools/commands/run.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <memory>
#include <set>
#include <span>

#include "protocol/base/terminal_text.h"
#include "tools/cli/cluster_command.h"
#include "tools/cli/exit_code.h"
#include "tools/cli/output_file.h"
#include "tools/cli/terminal.h"
#include "tools/commands/run_guarantees.h"
#include "tools/commands/run_junit.h"
#include "tools/conform/run_cleaner.h"
#include "tools/scenario/guest/cluster_offer.h"
#include "tools/scenario/guest/guest_command.h"
#include "tools/scenario/guest/guest_plan.h"
#include "tools/scenario/kafka/cluster_pool.h"
#include "tools/scenario/labs/lookup.h"
#include "tools/scenario/labs/scenario_files.h"
#include "tools/scenario/language/settings.h"
#include "tools/scenario/language/values.h"
#include "tools/scenario/language/words.h"
#include "tools/scenario/page/page.h"
#include "tools/scenario/parse/schema.h"
#include "tools/scenario/run/engine.h"
#include "tools/scenario/run/world_choice.h"
#include "tools/scenario/stage/stage.h"
#include "tools/scenario/verdict/guarantee_verdict.h"

namespace fencepost::tools {

namespace {

struct RunCommand {
  std::vector<std::string> files;
  ClusterOptions cluster;
  std::optional<std::uint64_t> seed;
  std::string as_version;
  std::string html;
  std::string junit;
  std::vector<std::string> variants;
  std::vector<std::string> kafka_folders;
  std::string wait_max;
  GuestOptions guest;
  std::vector<int> brokers;
  int jobs = 8;
  std::optional<int> topics_max;
  bool is_dry_run = false;
  bool is_strict = false;
  bool is_quiet = false;
  bool is_json = false;
  bool is_incremental = false;
  bool shows_wire = false;
  bool shows_verbs = false;
  bool shows_schema = false;
};

// The time and the process id make the names of a run on a real cluster its own.
std::string new_run_name() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return fmt::format("fencepost-{:x}-{:x}",
                     std::chrono::duration_cast<std::chrono::milliseconds>(now).count(), getpid());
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

Result<scenario::RunOptions> run_options(const RunCommand& command) {
  scenario::RunOptions options;
  options.seed = command.seed;
  options.variants = command.variants;
  if (!command.as_version.empty()) {
    if (const auto era = scenario::era_named(command.as_version); !era) return era.error();
    options.as_version = command.as_version;
  }
  if (names_real_cluster(command.cluster)) {
    if (!command.kafka_folders.empty())
      return invalid_argument(
          "--kafka starts its own cluster; leave out --bootstrap and the client options");
    Result<ClusterAccess> access = cluster_access(command.cluster);
    if (!access) return access.error();
    if (options.as_version)
      return invalid_argument(
          "--as-version applies only to the simulated cluster; leave it out with --bootstrap");
    options.bootstrap = std::move(access->bootstrap);
    options.bootstrap_text = std::move(access->bootstrap_text);
    options.transport = std::move(access->transport);
    options.connection = std::move(access->connection);
    options.client_arguments =
        replay_arguments(command.cluster) + (command.guest.cleans ? " --clean" : "");
    if (!command.guest.prefix.empty())
      options.client_arguments += " --prefix=" + command.guest.prefix;
    options.topic_config = command.guest.topic_config();
    for (const std::string& it : command.guest.topic_settings)
      options.client_arguments += " --topic-config " + shell_quoted(it);
    options.brokers = command.brokers;
    options.topics_max = command.topics_max;
    options.cleans = command.guest.cleans;
    options.run_name = command.guest.prefix + new_run_name();
    options.ledger = std::make_shared<scenario::GuestLedger>(options.run_name + "-");
  } else if (command.guest.cleans) {
    return invalid_argument("--clean needs --bootstrap; other runs leave no topics behind");
  } else if (command.is_dry_run || !command.guest.prefix.empty()) {
    return invalid_argument("--prefix and --dry-run need --bootstrap");
  } else if (!command.brokers.empty() || !command.guest.topic_settings.empty() ||
             command.topics_max) {
    return invalid_argument("--broker, --topic-config and --max-topics need --bootstrap");
  }
  for (const std::string& folder : command.kafka_folders)
    options.client_arguments += " --kafka " + shell_quoted(folder);
  if (!command.wait_max.empty()) {
    const Result<Duration> wait_max = scenario::parse_duration(command.wait_max);
    if (!wait_max) return invalid_argument("--max-wait: " + wait_max.error().text);
    options.wait_max = *wait_max;
    options.client_arguments += " --max-wait " + shell_quoted(command.wait_max);
  }
  return options;
}

// Drops the files that have none of the variants.
Result<void> select_variants(std::vector<scenario::Scenario>& scenarios,
                             const scenario::RunOptions& options) {
  std::set<std::string> known;
  for (const scenario::Scenario& file : scenarios)
    for (const scenario::Variant& it : file.variants)
      if (!it.name.empty()) known.insert(it.name);
  for (const std::string& name : options.variants)
    if (!known.contains(name))
      return invalid_argument("no file has a variant '" + name + "'" +
                              scenario::suggestion(name, {known.begin(), known.end()}));
  std::erase_if(scenarios, [&options](const scenario::Scenario& file) {
    return std::ranges::none_of(file.variants, [&](const auto& it) { return options.selects(it); });
  });
  return {};
}

bool depends_on_offer(const scenario::Scenario& file, const scenario::Variant& variant) {
  return file.guarantee || !variant.needs.empty() ||
         !scenario::bootstrap_refusals(file, variant).empty();
}

Result<void> fit_to_cluster(const RunCommand& run, const std::vector<scenario::Scenario>& scenarios,
                            scenario::RunOptions& options) {
  const auto ask = [&run](const scenario::ClusterWishes& wishes) {
    const auto command = ClusterCommand::make(run.cluster);
    return command.ok() ? survey(**command, wishes) : command.error();
  };
  Result<void> surveyed = scenario::survey_for(scenarios, ask, options);
  if (surveyed.ok() || surveyed.error().kind != ErrorKind::cannot_connect) return surveyed;
  if (!run.is_json && run.html.empty()) return surveyed;
  for (const scenario::Scenario& file : scenarios)
    for (const scenario::Variant& it : file.variants)
      if (options.selects(it) && depends_on_offer(file, it)) return surveyed;
  // Each variant then reports the unreachable cluster, where readers of --json and --html look.
  options.offer = std::make_shared<scenario::ClusterOffer>();
  return {};
}

// Does nothing for an empty name.
bool write_run_file(const std::string& name, OutputKind kind, const std::string& text) {
  const Result<void> written = write_output_file(name, kind, text);
  if (!written) refuse("fencepost run: " + written.error().text);
  return written.ok();
}

int conclude_run(const RunCommand& command, const std::vector<scenario::Scenario>& scenarios,
                 const scenario::RunOptions& options, RunResults run) {
  using scenario::VariantResult;
  std::vector<VariantResult>& results = run.variants;
  if (const std::optional<std::string> missing = missing_transactions(scenarios, options)) {
    refuse("fencepost run: " + *missing);
    results.push_back(
        {"fencepost run", "cluster", "", {VariantResult::Failure::Kind::run, *missing}});
  }
  if (!write_run_file(command.junit, OutputKind::junit,
                      run_junit_report(results, command.is_strict)))
    return exit_not_held;
  if (!run.is_reachable) return exit_unreachable;
  if (std::ranges::any_of(results, &VariantResult::has_failed)) return exit_not_held;
  const auto has_run = [](const VariantResult& it) { return it.skipped.empty(); };
  const auto has_gap = [&](const VariantResult& it) {
    return !has_run(it) || !it.unchecked.empty() || it.brokers.omits_broker;
  };
  if (command.is_strict && std::ranges::any_of(results, has_gap)) {
    refuse(
        "fencepost run: --strict fails, because a variant was skipped, a property not checked or a "
        "broker omitted");
    return exit_not_held;
  }
  return std::ranges::any_of(results, has_run) ? exit_held
                                               : refuse("fencepost run: every variant was skipped");
}

// A run that could not begin must not leave an empty or green report.
int abandon_run(const RunCommand& command, const Error& error) {
  scenario::VariantResult result{"fencepost run", "cluster"};
  result.failure = {scenario::VariantResult::Failure::Kind::run, error.text};
  write_run_file(command.junit, OutputKind::junit, run_junit_report({&result, 1}, false));
  return report_error("run", error);
}

int report_guarantees(const RunCommand& command, const std::vector<scenario::Scenario>& scenarios,
                      const scenario::RunOptions& options) {
  const auto save = [&command](const std::vector<scenario::VariantResult>& ended) {
    write_unfinished_junit(command.junit, ended, command.is_strict);
  };
  const Result<RunResults> results = run_guarantees(scenarios, options, command.cluster,
                                                    static_cast<std::size_t>(command.jobs), save);
  if (!results) return abandon_run(command, results.error());
  return conclude_run(command, scenarios, options, *results);
}

bool is_guarantee_file(const scenario::Scenario& file) {
  return file.guarantee.has_value();
}

// The rounds of many guarantees would leave hundreds of topics, so such a run always cleans up.
bool is_guarantee_suite(const std::vector<scenario::Scenario>& scenarios) {
  return scenarios.size() > 1 && std::ranges::all_of(scenarios, is_guarantee_file);
}

int report_steps(const RunCommand& command, const std::vector<scenario::Scenario>& scenarios,
                 scenario::RunOptions options) {
  page::RunPage page;
  scenario::Report::Write record;
  if (!command.html.empty()) record = [&page](std::string_view object) { page.add(object); };
  scenario::ReportMode mode = scenario::ReportMode::text;
  if (command.is_quiet) mode = scenario::ReportMode::quiet;
  if (command.is_json) mode = scenario::ReportMode::json;
  const Terminal terminal = command.is_json ? Terminal() : output_terminal();
  std::size_t printed = 0;
  const auto print = [&](std::string_view text) {
    constexpr std::size_t large_output = 16 << 20;
    const bool was_small = printed < large_output;
    printed += text.size();
    if (command.is_json && !command.is_incremental && was_small && printed >= large_output)
      complain("fencepost run: --json repeats each changed log in full; add --incremental\n");
    const std::string fitted = wrapped(text, terminal.width);
    std::fwrite(fitted.data(), 1, fitted.size(), stdout);
  };
  scenario::Report report(mode, terminal.has_colours, print, record);
  if (!command.shows_wire) report.fold_wire_traffic();
  if (command.is_incremental) report.write_incremental_logs();
  options.after_variant = [&] {
    if (!options.is_interrupted || !options.is_interrupted())
      write_unfinished_junit(command.junit, report.results(), command.is_strict);
  };
  bool is_reachable = true;
  const std::string run_name = options.run_name;
  for (std::size_t i = 0; i < scenarios.size(); ++i) {
    const scenario::Scenario& file = scenarios[i];
    const std::size_t earlier = report.results().size();
    options.run_name = fmt::format("{}-{}", run_name, i + 1);
    is_reachable &= scenario::run_scenario(file, options, report);
    if (!file.guarantee) continue;
    const auto own = std::span(report.results()).subspan(earlier);
    const scenario::GuaranteeVerdict verdict = scenario::judge_guarantee(file, own);
    print(command.is_json ? guarantee_json(file, verdict) : guarantee_text(file, verdict));
  }
  report.summary();
  const bool is_written =
      command.html.empty() || write_run_file(command.html, OutputKind::html, page.html());
  const int exit_code = conclude_run(command, scenarios, options, {report.results(), is_reachable});
  return is_written || !is_reachable ? exit_code : exit_not_held;
}

int run_and_report(const RunCommand& command, const std::vector<scenario::Scenario>& scenarios,
                   scenario::RunOptions options) {
  const bool has_only_guarantees = std::ranges::all_of(scenarios, is_guarantee_file);
  const bool wants_steps = command.is_json || command.shows_wire || !command.html.empty() ||
                           (scenarios.size() == 1 && command.files.front() == scenarios[0].file);
  if (has_only_guarantees && !wants_steps) return report_guarantees(command, scenarios, options);
  if (is_guarantee_suite(scenarios)) options.refusal_wait = topic_refusal_wait;
  return report_steps(command, scenarios, options);
}

// It does not connect to the cluster.
int print_dry_run(const RunCommand& command, const std::vector<scenario::Scenario>& scenarios,
                  const scenario::RunOptions& options) {
  bool runs_any = false;
  for (std::size_t file = 0; file < scenarios.size(); ++file) {
    const scenario::Scenario& it = scenarios[file];
    for (std::size_t i = 0; i < it.variants.size(); ++i) {
      const scenario::Variant& variant = it.variants[i];
      if (!options.selects(variant)) continue;
      say(it.file + (variant.name.empty() ? "" : ", variant " + variant.name));
      if (const auto reason = skip_reason_on_any_cluster(it, variant, options)) {
        say("  skipped: " + *reason);
        continue;
      }
      runs_any = true;
      if (depends_on_offer(it, variant)) say("  runs if the cluster has what the file asks for");
      const std::string prefix =
          fmt::format("{}-{}-{}-{}", options.run_name, file + 1, i + 1, it.guarantee ? "*-" : "");
      for (const std::string& line :
           scenario::real_name_lines(it, variant, scenario::Naming(prefix)))
        say("  " + line);
      say("  ACLs: " + scenario::needed_acls(it, variant));
    }
  }
  if (command.guest.cleans)
    say("--clean also needs DELETE on Topic and Group.");
  else if (is_guarantee_suite(scenarios))
    say("Removing the topics and groups also needs DELETE on Topic and Group.");
  say(fmt::format(
      "Nothing was sent. A run uses new names that begin with {}fencepost-, and refuses every "
      "request that would change another name.",
      command.guest.prefix));
  return runs_any ? exit_held : refuse("fencepost run: every variant was skipped");
}

int run(const RunCommand& command) {
  Result<scenario::RunOptions> options = run_options(command);
  if (!options) return report_error("run", options.error());
  const Result<std::vector<std::string>> files = with_folders_expanded(command.files);
  if (!files) return report_error("run", files.error());
  auto scenarios = read_scenarios(
      *files, [](const auto&) { return std::vector<scenario::Mistake>(); },
      options->bootstrap.empty() ? scenario::TargetCluster::described
                                 : scenario::TargetCluster::existing);
  if (!scenarios) return exit_wrong_input;
  if (const Result<void> selected = select_variants(*scenarios, *options); !selected)
    return report_error("run", selected.error());
  if ((!command.brokers.empty() || command.topics_max) &&
      std::ranges::none_of(*scenarios, is_guarantee_file))
    return refuse("fencepost run: --broker and --max-topics apply only to guarantees");
  if (command.is_dry_run) return print_dry_run(command, *scenarios, *options);
  if (!write_run_file(command.html, OutputKind::html, "") ||
      !write_run_file(command.junit, OutputKind::junit, ""))
    return exit_wrong_input;
  write_unfinished_junit(command.junit, {}, false);
  options->cleans |= !options->bootstrap.empty() && is_guarantee_suite(*scenarios);
  if (!options->bootstrap.empty())
    if (const Result<void> fitted = fit_to_cluster(command, *scenarios, *options); !fitted)
      return abandon_run(command, fitted.error());
  // Real runs are slow, and a signal may end them.
  if (!command.kafka_folders.empty() || !options->bootstrap.empty())
    std::setvbuf(stdout, nullptr, _IOLBF, 0);
  if (!command.kafka_folders.empty()) {
    const auto pool = kafka::ClusterPool::make(command.kafka_folders, options->as_version);
    if (!pool) return abandon_run(command, pool.error());
    options->source = pool->get();
    return run_and_report(command, *scenarios, *options);
  }
  if (!options->cleans) return run_and_report(command, *scenarios, *options);
  const RunCleaner cleaner(command.cluster, options->ledger);
  options->while_waiting = [&cleaner] { cleaner.exit_if_interrupted(); };
  options->is_interrupted = [] { return RunCleaner::is_interrupted(); };
  const int exit_code = run_and_report(command, *scenarios, *options);
  return cleaner.clean() || !command.guest.cleans || exit_code != exit_held ? exit_code
                                                                            : exit_not_held;
}

void add_selection_and_verdict_options(CLI::App& app, RunCommand& command) {
  app.add_option("--variant", command.variants,
                 "Run only the variants of this name; repeat for more")
      ->type_name("NAME")
      ->allow_extra_args(false);
  app.add_option("--broker", command.brokers,
                 "With --bootstrap, test guarantees on these brokers (default: all, up to 12)")
      ->type_name("ID[,ID]")
      ->delimiter(',')
      ->check(CLI::Range(0, INT32_MAX).description(""))
      ->allow_extra_args(false);
  app.add_option("--jobs", command.jobs,
                 "With --bootstrap, run at most this many guarantees at a time")
      ->check(CLI::Range(1, 64))
      ->capture_default_str();
  app.add_option("--max-topics", command.topics_max,
                 "With --bootstrap, let guarantees create at most this many topics (default: "
                 "enough for all, or 40 if the cluster refuses to delete them)")
      ->check(CLI::Range(1, INT32_MAX).description(""));
  app.add_option("--junit", command.junit, "Also write JUnit XML, with one test for each variant")
      ->type_name("FILE");
  app.add_flag("--strict", command.is_strict,
               "Fail if a variant is skipped, a property is not checked or a broker is omitted");
}

}  // namespace

void add_run(CLI::App& app, int& exit_code) {
  auto command = std::make_shared<RunCommand>();
  CLI::App* run_app = app.add_subcommand("run", "Run scenario files or built-in labs");
  run_app->add_option("files", command->files,
                      "Scenario files (YAML), folders, names from `fencepost labs`, `guarantees`, "
                      "or - for standard input");
  command->cluster.add_to(*run_app);
  run_app->get_option("--bootstrap")
      ->description("Run against this cluster, HOST:PORT[,HOST:PORT], not the simulated one");
  command->guest.add_to(*run_app);
  run_app
      ->add_option("--kafka", command->kafka_folders,
                   "Run on a throw-away real cluster from this Kafka distribution or folder of "
                   "jars; repeat for more releases")
      ->type_name("DIR")
      ->allow_extra_args(false);
  run_app->add_option("--max-wait", command->wait_max,
                      "On a real cluster, skip variants with a longer clock.advance (default: 2m)");
  add_selection_and_verdict_options(*run_app, *command);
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
  run_app
      ->add_flag("--incremental", command->is_incremental,
                 "With --json, print only the changed end of a long log")
      ->needs("--json");
  run_app->add_flag("--wire", command->shows_wire, "Print every request, response and message")
      ->excludes(quiet);
  run_app
      ->add_flag("--dry-run", command->is_dry_run,
                 "With --bootstrap, only print the names and ACLs that the run needs")
      ->excludes("--json")
      ->excludes("--html")
      ->excludes("--junit");
  run_app->add_flag("--schema", command->shows_schema,
                    "Print the JSON Schema of scenario files, for editors");
  run_app->add_flag("--verbs", command->shows_verbs,
                    "Print every verb with its arguments and defaults");
  run_app->callback([command, &exit_code] {
    if (command->shows_schema) {
      fmt::print("{}", scenario::scenario_schema());
    } else if (command->shows_verbs) {
      fmt::print("{}", scenario::verb_reference());
    } else if (command->files.empty()) {
      exit_code =
          refuse("fencepost run: name at least one scenario file, or a lab from `fencepost labs`");
    } else {
      exit_code = run(*command);
    }
  });
}

}  // namespace fencepost::tools

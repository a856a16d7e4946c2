#include "tools/commands/check.h"

#include <unistd.h>

#include <cerrno>
#include <set>

#include "minibroker/server/wall_clock.h"
#include "tools/check/arguments.h"
#include "tools/check/checker.h"
#include "tools/check/files.h"
#include "tools/check/report/report.h"
#include "tools/cli/complain.h"
#include "tools/cli/exit_code.h"
#include "tools/cli/output_file.h"
#include "tools/commands/options_file.h"

namespace fencepost::tools {

namespace {

// A replay command repeats the options of these groups.
constexpr const char* check_common_group = "Common options";
constexpr const char* check_setup_group = "Setup";

struct CheckCommand {
  check::Arguments arguments;
  std::string logs;
  std::string html;
  std::string junit;
  bool is_json = false;
  bool is_quiet = false;
  std::set<const CLI::Option*> from_file;
};

// One line that is rewritten on a terminal, and a line every few seconds elsewhere.
class CheckProgress {
 public:
  void show(const std::string& line) {
    const auto now = std::chrono::steady_clock::now();
    if (now < next_at_) return;
    next_at_ = now + milliseconds(is_terminal_ ? 200 : 5000);
    if (is_terminal_)
      complain("\r\x1b[?7l{}\x1b[K\x1b[?7h", line);  // without wrapping, which \r cannot undo
    else
      complain("{}\n", line);
  }
  void clear() const {
    if (is_terminal_) complain("\r\x1b[K");
  }

 private:
  bool is_terminal_ = isatty(STDERR_FILENO) == 1;
  std::chrono::steady_clock::time_point next_at_;
};

Result<int> publish_check(const CheckCommand& command, const check::Options& options,
                          const check::CheckResult& result) {
  if (options.only_lists && result.count(check::Status::not_run) > 0) {
    for (const check::TrialResult& it : result.trials) fmt::print("{}\n", escape_controls(it.name));
    return exit_held;
  }
  fmt::print("{}", command.is_json ? json_report(result, options) : text_report(result, options));
  const std::string page = timeline_page(result, options);
  for (const auto& [path, text] :
       {std::pair((options.logs / check::timeline_file_name).string(), page),
        std::pair((options.logs / check::report_file_name).string(), full_report(result, options))})
    if (const Result<void> saved = check::save_file(path, text); !saved) return saved.error();
  Result<void> written = write_output_file(command.html, OutputKind::html, page);
  if (written)
    written = write_output_file(command.junit, OutputKind::junit, junit_report(result, options));
  if (!written) return written.error();
  if (result.verdict == check::Status::passed) return exit_held;
  return result.verdict == check::Status::violation ? exit_not_held : exit_inconclusive;
}

Result<int> run_check_command(const CheckCommand& command) {
  Result<check::Options> options = parse_options(command.arguments);
  if (!options) return options.error();
  const Result<check::Inputs> inputs = load_inputs(*options, minibroker::server::WallClock().now());
  if (!inputs) return inputs.error();
  const Result<std::filesystem::path> logs = check::create_log_folder(command.logs);
  if (!logs) return logs.error();
  options->logs = *logs;
  Result<void> writable = check_output_file(command.html, OutputKind::html);
  if (writable) writable = check_output_file(command.junit, OutputKind::junit);
  if (!writable) return writable.error();
  CheckProgress progress;
  const auto show_progress = [&](const std::string& line) {
    if (!command.is_quiet) progress.show(line);
  };
  const auto show_failure = [&](const check::TrialResult& trial) {
    if (command.is_quiet) return;
    progress.clear();
    std::fputs(early_report(trial).c_str(), stderr);
  };
  const Result<check::CheckResult> result =
      run_check(*options, *inputs, {show_progress, show_failure});
  progress.clear();
  if (!result) return result.error();
  return publish_check(command, *options, *result);
}

// With a file of options, the selection of trials matters too, because it may replace the file's.
bool is_replayed(const CLI::App& app, const CLI::Option& option) {
  if (option.get_name() == "--quick" || option.get_name() == "--skip")
    return app.count("--options") > 0;
  return option.get_group() == check_setup_group || option.get_group() == check_common_group;
}

std::vector<std::string> check_replay_prefix(const CLI::App& app, const CheckCommand& command) {
  std::vector<std::string> words{program_invocation_name, "check"};
  for (const CLI::Option* option : app.get_options())
    if (!command.from_file.contains(option) && is_replayed(app, *option))
      for (const std::string& value : option->results()) {
        words.push_back(option->get_name());
        if (option->get_name() == "--user")
          words.push_back(value.substr(0, value.find(':')) + ":***");
        else if (option->get_expected_max() > 0)
          words.push_back(value);
        else if (value != "true")
          words.back() += "=" + value;
      }
  if (app.count("--options") > 0 && app.count("--budget") > 0) words.emplace_back("--budget=0s");
  return words;
}

CLI::Option* add_repeatable(CLI::App& app, const std::string& name,
                            std::vector<std::string>& values, const std::string& help) {
  return app.add_option(name, values, help + "; repeatable")->allow_extra_args(false);
}

void add_check_common(CLI::App& app, check::Arguments& it) {
  app.option_defaults()->group(check_common_group);
  add_repeatable(app, "--input", it.inputs,
                 "Topic that the program reads, as NAME[:PARTITIONS][:compact]; none for a source")
      ->delimiter(',');
  add_repeatable(app, "--output", it.outputs,
                 "Topic whose committed records are checked; none for a sink")
      ->delimiter(',');
  app.add_flag("--quick", it.options.is_quick, "Run only the 40 or so most telling trials");
  app.add_option("--records", it.options.records_file,
                 "File with the input as JSON lines (default: generated)");
  add_repeatable(app, "--compare", it.comparisons,
                 "auto (default), exact, any-order, last-value, at-least-once, no-loss or copy; "
                 "TOPIC=exact is for one output");
  app.add_option("--observe", it.options.observe_command,
                 "Shell command that prints the state outside Kafka, one line per row");
  add_repeatable(app, "--dependency", it.dependencies,
                 "Database or service that gets faults too, as NAME=HOST:PORT; the program must "
                 "connect to {NAME}");
}

void add_check_comparison(CLI::App& app, check::Arguments& it) {
  app.add_flag("--ordered", it.options.is_ordered,
               "With --compare at-least-once: the first deliveries of each key must be in order");
  CLI::Option* dead_letter = add_repeatable(app, "--dead-letter", it.dead_letters,
                                            "Topic to create, in which a record counts as handled")
                                 ->delimiter(',');
  CLI::Option* ignore = add_repeatable(app, "--ignore-field", it.options.ignored_fields,
                                       "JSON field that is not compared, such as meta.created_at");
  CLI::Option* key = add_repeatable(app, "--ignore-key", it.options.ignored_keys,
                                    "Output topic whose keys are not compared");
  CLI::Option* header = add_repeatable(app, "--ignore-header", it.options.ignored_headers,
                                       "Header that is not compared, or a glob");
  CLI::Option* normalize = app.add_option(
      "--normalize", it.options.normalize_command,
      "Shell command that reads values, one per line, and prints them as they are compared");
  app.add_option(
         "--verify", it.options.verify_command,
         "Shell command that reads the output as JSON lines, and exits with 0 if it is right")
      ->excludes("--compare")
      ->excludes(dead_letter)
      ->excludes(ignore)
      ->excludes(key)
      ->excludes(header)
      ->excludes(normalize);
}

void add_check_setup(CLI::App& app, check::Arguments& it) {
  app.option_defaults()->group(check_setup_group);
  add_repeatable(app, "--topic", it.topics, "Another topic to create")->delimiter(',');
  app.add_option("--burst", it.options.burst_records,
                 "Number of records in a burst (default: 5000; 1200 with --quick; "
                 "fewer for a slow program; with --records, most of that file)")
      ->check(CLI::Range(1, 1'000'000));
  app.add_flag("--plain-input", it.options.has_plain_input,
               "Write the input without transaction markers and aborted records");
  add_check_comparison(app, it);
  add_repeatable(app, "--template", it.templates,
                 "Settings file to copy into {dir} at each start, with its placeholders replaced");
  app.add_option("--setup", it.options.setup_command, "Shell command to run before each run");
  app.add_option("--teardown", it.options.teardown_command, "Shell command to run after each run");
  app.add_flag("--strict", it.options.is_strict,
               "Also fail for a hole in Kafka, and for a known defect of the client library");
  app.add_option("--timeout", it.timeout, "Time without progress that counts as a hang")
      ->capture_default_str();
  app.add_option("--settle", it.settle, "Time without output after which the output is complete")
      ->capture_default_str();
  app.add_option_function<std::string>(
      "--hold", [&it](const std::string& text) { it.hold = text; },
      "Longest time for which a refusal or outage lasts (default: 130s; 65s with --quick)");
  app.add_option("--as-version", it.as_version, "Kafka release to emulate")->capture_default_str();
  app.add_option_function<std::string>(
         "--kafka", [&it](const std::string& folder) { it.kafka_folder = folder; },
         "Run on a throw-away real cluster, from this unpacked Kafka distribution")
      ->type_name("DIR");
  add_repeatable(app, "--feature", it.features, "Feature level, such as transaction.version=0");
  add_repeatable(app, "-c,--config", it.configuration, "Broker setting as key=value");
  add_repeatable(app, "--user", it.users, "Require a SASL login, and accept this name:password");
  app.add_option("--seed", it.options.seed, "Seed for the cluster and for --budget")
      ->check(CLI::NonNegativeNumber.description(""))
      ->capture_default_str();
  app.add_option("-j,--jobs", it.options.jobs,
                 "Runs at a time (default: as CPU and memory allow; 1 with --kafka)")
      ->check(CLI::Range(1, 256));
}

void add_check_selection(CLI::App& app, check::Arguments& it) {
  app.option_defaults()->group("Trials");
  add_repeatable(app, "--only", it.options.only,
                 "Trial to run, such as kill:after:EndTxn, or a glob");
  add_repeatable(app, "--skip", it.options.skip, "Trial to leave out, or a glob");
  app.add_flag("--single-instance", it.options.is_single_instance,
               "Leave out trials with two instances");
  app.add_option("--budget", it.budget,
                 "Additional time for seeded combinations of faults, such as 10m");
  app.add_flag("--keep-going", it.options.keeps_going, "Do not stop at the first violation");
  app.add_flag("--list", it.options.only_lists,
               "Print the trials for this program, without running them");
}

}  // namespace

void add_check(CLI::App& app, int& exit_code) {
  auto command = std::make_shared<CheckCommand>();
  CLI::App* sub = app.add_subcommand(
      "check", "Test whether a program is exactly-once, by running it under systematic faults");
  sub->footer("Exit code: 0 passed, 1 violation, 2 usage, 3 inconclusive");
  // First, because CLI11 evaluates the options in this order.
  sub->add_option_function<std::string>(
         "--options",
         [command, sub](const std::string& path) {
           Result<std::set<const CLI::Option*>> filled = read_options_file(*sub, path);
           if (!filled) throw CLI::FileError(filled.error().text);
           command->from_file = std::move(*filled);
         },
         "TOML file with options and the program, in lines such as input = \"orders\"")
      ->configurable(false)
      ->type_name("FILE")
      ->group(check_common_group);
  // With extra arguments allowed instead, CLI11 would split an argument such as "[1,2]".
  CLI::Option* program = sub->add_option(
      "program", command->arguments.options.command,
      "The command, after --. It gets BOOTSTRAP_SERVERS in its environment; {bootstrap}, "
      "{instance}, {dir}, {shared}, {run}, {port} and {NAME} of a dependency in its arguments "
      "are "
      "replaced");
  const int unlimited = program->get_expected_max();
  program->expected(unlimited, -1)
      ->allow_extra_args(false)
      ->take_all()
      ->option_text("...")
      ->required();
  add_check_common(*sub, command->arguments);
  add_check_setup(*sub, command->arguments);
  add_check_selection(*sub, command->arguments);
  sub->option_defaults()->group("Reports");
  sub->add_flag("--json", command->is_json, "Print the result as one JSON object")
      ->excludes("--list");
  sub->add_option("--junit", command->junit, "Write JUnit XML to this file");
  sub->add_option("--html", command->html, "Also write the timeline page to this file");
  sub->add_option("--logs", command->logs, "Where to create the log folder (default: $TMPDIR)");
  sub->add_flag("--quiet", command->is_quiet, "Show no progress");
  sub->callback([command, sub, program, &exit_code] {
    command->arguments.options.replay_prefix = check_replay_prefix(*sub, *command);
    command->arguments.options.is_command_in_file = command->from_file.contains(program);
    command->arguments.is_version_given = sub->count("--as-version") > 0;
    command->arguments.options.is_burst_given = sub->count("--burst") > 0;
    const Result<int> code = run_check_command(*command);
    if (!code) complain("fencepost check: {}\n", code.error().text);
    exit_code = code ? *code : exit_wrong_input;
  });
}

}  // namespace fencepost::tools

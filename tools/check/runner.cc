#include "tools/check/runner.h"

#include <fmt/format.h>
#include <unistd.h>

#include "protocol/base/terminal_text.h"
#include "protocol/base/text.h"
#include "tools/check/brokers/kafka_pool.h"
#include "tools/check/judge/verifier.h"
#include "tools/check/plan/plan.h"
#include "tools/check/report/files.h"
#include "tools/check/report/report.h"
#include "tools/check/run/shell_command.h"

namespace fencepost::check {

namespace {

// Short, because the program may create Unix sockets below it.
std::string run_folder_name(int number, std::string name) {
  std::ranges::replace_if(
      name, [](unsigned char it) { return std::isalnum(it) == 0; }, '-');
  return fmt::format("{:03}-{}", number, name.substr(0, 32));
}

Result<void> save_run(const RunSetup& setup, const Run& run) {
  std::string lines;
  for (const SharedEntry& entry : run.history) lines += entry_line(*entry) + '\n';
  Result<void> saved = save_file(setup.deployment.folder / "requests.log", lines);
  const bool are_records_needed = setup.known == nullptr || !run.findings.empty();
  return saved && are_records_needed ? save_records(setup, run.output) : saved;
}

// Returns the process, which owns what the command has left running, such as a server.
Result<std::unique_ptr<Process>> run_hook(const RunSetup& setup, const std::string& name,
                                          const std::string& command) {
  if (command.empty()) return std::unique_ptr<Process>();
  const Launch launch = setup.deployment.shell_launch(name, command);
  Result<std::unique_ptr<Process>> process = Process::start(launch, setup.watchdog);
  if (!process) return process;
  const Result<int> code = wait_for_command(**process, "--" + name, setup.options, {});
  if (!code) return code.error();
  if (*code != 0) return command_failure("--" + name, *code, launch.log_file);
  return process;
}

// Neither command is interrupted, and --teardown also follows a failed --setup, so that a
// cancelled run leaves no database behind.
Run run_between_hooks(const RunSetup& setup, const std::function<Run(const RunSetup&)>& script) {
  Run run;
  const auto prepared = run_hook(setup, "setup", setup.options.setup_command);
  try {
    if (prepared)
      run = script(setup);
    else
      run.problem = prepared.error();
  } catch (const std::system_error& error) {
    run.problem = Error{ErrorKind::io, error.what()};
  }
  const auto ended = run_hook(setup, "teardown", setup.options.teardown_command);
  if (!ended && !run.problem) run.problem = ended.error();
  return run;
}

// Whether a fault is to blame for the run's hang or crash loop, and the program for not recovering.
bool is_stalled_by_fault(const Run& run) {
  const bool is_cluster_unusable =
      run.last_refused && run.last_refused->response &&
      run.last_refused->response->error == protocol::ErrorCode::not_enough_replicas &&
      has_action(run.injected, Action::stop_broker);
  return run.stall && run.findings.empty() && !is_cluster_unusable &&
         std::ranges::any_of(run.injected,
                             [](const Fault& it) { return it.action != Action::cold; });
}

// A pause can make the client's requests time out. That is a fault which no trial has injected.
// Real brokers have their own processes, whose pauses cannot be seen.
bool is_disturbed(const Run& run, const Options& options) {
  return run.pause >= std::chrono::seconds(2) && !options.kafka && !options.is_strict;
}

std::string disturbance_warning(const TrialResult& failed, Duration pause) {
  return fmt::format(
      "{} failed once ({}) while the machine paused the cluster for {:.0f} s, and passed when "
      "repeated; the program or its client may mishandle timeouts, see {}",
      failed.name, trial_summary(failed), to_seconds(pause), failed.folder.string());
}

// Some clients ask for read_committed and still deliver aborted records, so the output decides.
// Aborted copies of --records cannot be told from duplicates, unless nothing else explains those.
bool is_surplus_aborted(const RunSetup& setup, const Faults& faults, const Output& output,
                        const Profile& seen) {
  if (!writes_aborted_input(faults)) return false;
  if (seen.reads_uncommitted || (faults.size() == 1 && !seen.has_repeated_work)) return true;
  if (!setup.options.records_file.empty()) return false;
  for (const auto& [topic, records] : output)
    for (const TopicRecord& record : records)
      for (const TopicRecord& aborted : setup.input.at(1).aborted)
        if (record.payload.value.value_or("").find(aborted.payload.value.value_or("")) !=
            std::string::npos)
          return true;
  return false;
}

}  // namespace

Runner::Runner(const Options& options, const Inputs& inputs) : options_(options), inputs_(inputs) {}

Runner::~Runner() {
  std::error_code ignored;
  std::filesystem::remove(class_archive_file(), ignored);
}

Result<void> Runner::prepare() {
  if (!options_.kafka) return {};
  Result<std::unique_ptr<KafkaPool>> pool = KafkaPool::make(options_, *options_.kafka);
  if (!pool) return pool.error();
  kafka_ = std::move(*pool);
  return {};
}

SavedRun Runner::fault_free(const std::string& name, const Input& input,
                            const std::stop_token& stop) {
  const auto script = [this](const RunSetup& setup) {
    Run run = run_fault_free(setup);
    if (run.problem || options_.verify_command.empty()) return run;
    if (Result<Findings> findings = verify(setup, run.output))
      run.findings = std::move(*findings);
    else
      run.problem = findings.error();
    return run;
  };
  SavedRun saved = run_and_save({name, {}}, input, nullptr, stop, script);
  if (!is_disturbed(saved.run, options_) || stop.stop_requested()) return saved;
  return run_and_save({name, {}}, input, nullptr, stop, script);
}

void Runner::archive_classes(const std::stop_token& stop) {
  const SavedRun saved =
      run_and_save({"class-archive", {}}, inputs_.normal, nullptr, stop, [this](RunSetup setup) {
        setup.deployment.class_archive = {class_archive_file(), true};
        return run_fault_free(setup);
      });
  std::error_code ignored;
  has_class_archive_ = !saved.run.problem && std::filesystem::exists(class_archive_file(), ignored);
}

std::filesystem::path Runner::class_archive_file() const {
  return options_.logs / "classes.jsa";
}

TrialResult Runner::trial(const Faults& faults, const Knowledge& known,
                          const std::stop_token& stop) {
  const bool is_burst = has_action(faults, Action::burst);
  const auto script = [&](const RunSetup& setup) {
    return run_trial(setup, faults,
                     [&](const Output& output, const Profile& seen) -> Result<Findings> {
                       if (!options_.verify_command.empty()) return verify(setup, output);
                       return compare(is_burst ? known.burst : known.normal, output,
                                      is_surplus_aborted(setup, faults, output, seen));
                     });
  };
  TrialResult blank{name_of(faults), faults};
  if (const std::string obstacle = obstacle_on_kafka(faults); kafka_ && !obstacle.empty())
    return {blank.name, faults, Status::skipped, obstacle};
  bool has_stalled = false;
  std::optional<TrialResult> disturbed;  // a violation that awaits its repetition
  Duration pause{};                      // of that attempt
  for (int attempt = 1;; ++attempt) {
    const SavedRun saved = run_and_save(blank, is_burst ? inputs_.burst : inputs_.normal,
                                        &known.profile, stop, script);
    if (stop.stop_requested()) return blank;
    TrialResult result = conclude(saved, known.profile);
    if (disturbed) {
      if (result.status == Status::passed) result.warning = disturbance_warning(*disturbed, pause);
      const bool is_decided = result.status == Status::passed || result.status == Status::violation;
      return is_decided ? result : *disturbed;
    }
    if (result.status == Status::violation && is_disturbed(saved.run, options_)) {
      pause = saved.run.pause;
      disturbed = std::move(result);
      continue;
    }
    if (const std::optional<Harm> stall = saved.run.stall;
        stall && is_stalled_by_fault(saved.run)) {
      // To stop at such input harms no record.
      if (may_refuse_input(saved.run.injected.front().action) && faults.size() == 1) {
        result.status = Status::not_reached;
        return result;
      }
      if (std::exchange(has_stalled, true)) {
        result.status = Status::violation;
        result.findings = {{*stall, {}, result.reason}};
        result.diagnosis = {.id = *stall == Harm::hang ? "hang" : "crash-loop",
                            .text = "",
                            .lab = "",
                            .is_shown = false};
      }
    }
    const bool is_open =
        result.status == Status::inconclusive || result.status == Status::not_reached;
    if (!is_open || attempt == 2) return result;
  }
}

TrialResult Runner::conclude(const SavedRun& saved, const Profile& fault_free) const {
  const Run& run = saved.run;
  TrialResult result = saved.result;
  result.restart_reasons = run.restart_reasons;
  result.injected = run.injected;
  result.written_topics = run.profile.written_topics;
  result.status = run.has_reached_faults ? Status::passed : Status::not_reached;
  if (!run.findings.empty()) {
    // A late request that was never delivered excuses nothing.
    Faults causes = run.injected;
    if (!run.has_reached_faults)
      std::erase_if(causes, [](const Fault& it) { return it.action == Action::late_duplicate; });
    const bool is_excused = !options_.is_strict && is_kafka_hole(causes, options_, fault_free);
    result.status = is_excused ? Status::kafka_hole : Status::violation;
    result.findings = run.findings;
    result.diagnosis = diagnose({options_, fault_free, causes, run.findings, run.history});
  } else if (run.problem) {
    result.status = Status::inconclusive;
    result.reason = run.problem->text;
    result.log_lines = run.log_lines;
    result.last_refused = run.last_refused;
  } else {
    return result;
  }
  result.history = run.history;
  result.replay = replay_command(result.faults, false);
  if (!kafka_ && obstacle_on_kafka(result.faults).empty())
    result.confirmation = replay_command(result.faults, true);
  return result;
}

SavedRun Runner::run_and_save(TrialResult result, const Input& input, const Profile* known,
                              const std::stop_token& stop,
                              const std::function<Run(const RunSetup&)>& script) {
  const int number = ++run_count_;
  result.folder = options_.logs / run_folder_name(number, result.name);
  // Also differs between checks, so that a state directory named after it starts empty.
  const int id = (getpid() % 20'000 + 1) * 100'000 + 2 * number;
  const int second_id = known != nullptr && known->joins_group() ? id + 1 : id;
  RunSetup setup{options_, watchdog_, input, known, {result.folder, {id, second_id}}, stop};
  if (has_class_archive_) setup.deployment.class_archive.file = class_archive_file();
  const auto start = std::chrono::steady_clock::now();
  Run run;
  try {
    std::filesystem::create_directories(setup.deployment.shared_folder());
    const Result<std::unique_ptr<KafkaLease>> lease =
        kafka_ ? kafka_->lease(stop) : std::unique_ptr<KafkaLease>();
    if (lease) {
      setup.kafka = lease->get();
      run = run_between_hooks(setup, script);
    } else {
      run.problem = lease.error();
    }
    std::error_code ignored;
    if (run.findings.empty() && !run.problem)
      std::filesystem::remove_all(setup.deployment.shared_folder(), ignored);
    if (const Result<void> saved = save_run(setup, run); !saved) run.problem = saved.error();
  } catch (const std::system_error& error) {
    run.problem = Error{ErrorKind::io, error.what()};
  }
  result.duration = std::chrono::steady_clock::now() - start;
  return {std::move(run), std::move(result)};
}

std::string Runner::replay_command(const Faults& faults, bool adds_kafka) const {
  std::vector<std::string> words = options_.replay_prefix;
  if (!faults.empty()) words.insert(words.end(), {"--only", name_of(faults)});
  words.emplace_back("--");
  words.insert(words.end(), options_.command.begin(), options_.command.end());
  for (std::string& word : words) word = shell_quoted(word);
  if (adds_kafka)
    words.insert(words.begin() + std::ssize(options_.replay_prefix), R"(--kafka "$KAFKA_HOME")");
  return join(words, " ");
}

}  // namespace fencepost::check

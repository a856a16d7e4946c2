#include "tools/check/runner.h"

#include <fmt/format.h>
#include <unistd.h>

#include "protocol/base/terminal_text.h"
#include "protocol/base/text.h"
#include "tools/check/brokers/kafka_pool.h"
#include "tools/check/files.h"
#include "tools/check/judge/commits.h"
#include "tools/check/judge/deliveries.h"
#include "tools/check/plan/plan.h"
#include "tools/check/plan/record_trials.h"
#include "tools/check/program/shell_command.h"
#include "tools/check/secrets.h"
#include "tools/check/trial/normalization.h"
#include "tools/check/trial/verifier.h"
#include "tools/faults/port_reservation.h"

namespace fencepost::check {

namespace {

// Short, because the program may create Unix sockets below it.
std::string run_folder_name(int number, std::string name) {
  std::ranges::replace_if(
      name, [](unsigned char it) { return std::isalnum(it) == 0; }, '-');
  return fmt::format("{:03}-{}", number, name.substr(0, 32));
}

// The failed run may itself have missed a postcondition. A repetition need not get further than it.
bool does_not_recur(const TrialResult& failure, const TrialResult& repetition) {
  return repetition.status == Status::passed ||
         (repetition.status == Status::not_reached && repetition.reason.empty() &&
          repetition.findings.empty() && repetition.reach.includes(failure.reach));
}

Result<void> save_run(const RunSetup& setup, const Run& run) {
  std::string lines;
  for (const SharedEntry& entry : run.history) lines += entry_line(*entry) + '\n';
  Result<void> saved = save_file(setup.deployment.folder / "requests.log", lines);
  const bool are_records_needed =
      setup.known == nullptr || !run.findings.empty() || run.ended_after;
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
      run.note_check_failure(prepared.error());
  } catch (const std::system_error& error) {
    run.note_check_failure({ErrorKind::io, error.what()});
  }
  const auto ended = run_hook(setup, "teardown", setup.options.teardown_command);
  if (!ended && !run.problem) run.note_check_failure(ended.error());
  return run;
}

// A late request that was never delivered is no cause of anything.
Faults effective_faults(const Run& run) {
  Faults faults = run.injected;
  if (!run.is_fully_injected)
    std::erase_if(faults, [](const Fault& it) { return it.action == Action::late_duplicate; });
  return faults;
}

Demand demand_of(const SavedRun& saved, const Options& options, const Profile& fault_free) {
  const Run& run = saved.run;
  if (is_kafka_hole(effective_faults(run), options, fault_free)) return Demand::the_impossible;
  const bool is_cluster_unusable =
      run.last_refused && run.last_refused->response &&
      run.last_refused->response->error == protocol::ErrorCode::not_enough_replicas &&
      has_action(run.injected, Action::stop_broker);
  if (is_cluster_unusable ||
      std::ranges::all_of(run.injected, [](const Fault& it) { return it.action == Action::cold; }))
    return Demand::nothing;
  return saved.result.faults.size() == 1 &&
                 has_trait(run.injected.front().action, Trait::may_be_refused)
             ? Demand::optional_input
             : Demand::recovery;
}

// For a run whose output is right as far as it goes.
void blame_ending(const Run& run, TrialResult& result) {
  const auto blame = [&](Harm harm, const std::string& detail, const char* id, const char* advice) {
    result.findings = {{harm, {}, detail}};
    result.diagnosis = {.id = id, .text = advice, .lab = "", .is_shown = false};
  };
  if (run.ending == Ending::restarted_for_client_defect)
    blame(Harm::client_defect, run.client_defect + ", so the check restarted the program",
          "client-defect",
          "Nothing restarts the program in production. Let a watchdog end it when it makes no "
          "progress, because the timeout of a transactional call does not always end the wait.");
  else if (run.ending == Ending::consumer_stopped)
    blame(Harm::consumer_stopped, result.reason, "consumer-stopped",
          "An error may have ended the consumer's thread. Handle it, or end the process so that it "
          "is restarted.");
  else if (run.ending == Ending::crash_loop)
    blame(Harm::crash_loop, result.reason, "crash-loop", "");
  else
    blame(Harm::hang, result.reason, "hang", "");
}

// Some clients ask for read_committed and still deliver aborted records, so the output decides.
// Aborted copies of --records cannot be told from duplicates, unless nothing else explains those.
bool is_surplus_aborted(const Options& options, const Input& input, const Faults& faults,
                        const Output& output, const Profile& seen) {
  if (!has_trait(faults, Trait::writes_aborted_input)) return false;
  if (seen.reads_uncommitted || (faults.size() == 1 && !seen.has_repeated_work)) return true;
  if (!options.records_file.empty()) return false;
  for (const auto& [topic, records] : output)
    for (const TopicRecord& record : records)
      for (const TopicRecord& aborted : input.at(1).aborted)
        if (record.payload.value.value_or("").find(aborted.payload.value.value_or("")) !=
            std::string::npos)
          return true;
  return false;
}

void add_compared(const RunSetup& setup, Run& run) {
  if (Result<Output> compared = normalize(setup, run.output))
    run.compared = std::move(*compared);
  else
    run.note_check_failure(compared.error());
}

// `run` has the findings of that judge.
void count_dead_letters(const DeliveryJudge& deliveries, Run& run) {
  run.dead_letters = deliveries.count_dead_letters(run.topics);
  if (deliveries.remove_uncertain(run.topics, run.findings))
    run.note_check_failure({ErrorKind::stalled,
                            "values differ while records are in a dead-letter topic, so the right "
                            "ones are unknown; let --observe print a row for each record, or give "
                            "that topic as --output and judge with --verify"});
}

// With `ends_input`, no record follows once the program has finished those of the faults.
Run run_judged(RunSetup& setup, const Faults& faults, const Expectation& expected,
               bool ends_input) {
  const RecordList input = committed_records(setup.input);
  const DeliveryJudge deliveries(setup.options, input, expected);
  setup.has_unknown_keys = deliveries.needs_snapshot();
  Output judged;
  Judge judge{[&](const Ledger& ledger, const Profile& seen) -> Result<Findings> {
    const Output output = ledger.output();
    if (!setup.options.verify_command.empty()) return verify(setup, output);
    Result<Output> compared = normalize(setup, output);
    if (!compared) return compared.error();
    judged = std::move(*compared);
    return deliveries.judge(judged, ledger.topics(),
                            is_surplus_aborted(setup.options, setup.input, faults, output, seen));
  }};
  const bool has_aborted_copies = has_trait(faults, Trait::writes_aborted_input) &&
                                  !setup.options.records_file.empty() &&
                                  setup.options.verify_command.empty();
  judge.needs_snapshot = (deliveries.needs_snapshot() || has_aborted_copies) && !ends_input;
  if (ends_input)
    judge.first_to_hide = [](const Ledger&, std::size_t fed) { return fed; };
  else if (deliveries.has_overwrites())
    judge.first_to_hide = [&](const Ledger& ledger, std::size_t fed) {
      const Result<Output> compared = normalize(setup, ledger.output());
      return compared ? deliveries.first_to_hide(fed, *compared, ledger.topics()) : std::nullopt;
    };
  Run run = run_trial(setup, faults, judge);
  run.surplus = accepted_surplus(expected, judged);
  if (run.ended_after)
    add_compared(setup, run);
  else
    count_dead_letters(deliveries, run);
  return run;
}

// After input-retention, a program that rebuilds its state from the input cannot start again.
bool may_kill_at_early_commit(const Faults& faults, Options options, const Profile& known) {
  std::vector<Faults> kills{{{Action::kill}}};
  options.only.clear();
  keep_selected(options, kills);
  return known.has_traced_writes && !kills.empty() && !has_action(faults, Action::kill_often) &&
         !has_action(faults, Action::input_retention);
}

}  // namespace

Runner::Runner(const Options& options, const Inputs& inputs) : options_(options), inputs_(inputs) {}

Runner::~Runner() {
  std::error_code ignored;
  std::filesystem::remove(class_archive_, ignored);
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
  return run_and_save({name, {}}, input, nullptr, stop, [this](RunSetup setup) {
    // The trials take their timing from the other input's run, which tracing must not disturb.
    setup.watches_files = &setup.input == &inputs_.by_partition && may_stall_files(options_);
    Run run = run_fault_free(setup);
    if (run.problem) return run;
    add_compared(setup, run);
    if (options_.verify_command.empty()) return run;
    if (Result<Findings> findings = verify(setup, run.output))
      run.findings = std::move(*findings);
    else
      run.note_check_failure(findings.error());
    return run;
  });
}

void Runner::archive_classes(const std::stop_token& stop) {
  const SavedRun saved =
      run_and_save({"class-archive", {}}, inputs_.normal, nullptr, stop, [this](RunSetup setup) {
        setup.deployment.class_archive = {class_archive_, true};
        return run_fault_free(setup);
      });
  std::error_code ignored;
  has_class_archive_ = !saved.run.problem && std::filesystem::exists(class_archive_, ignored);
}

TrialResult Runner::trial(const Faults& faults, const Knowledge& known,
                          const std::stop_token& stop) {
  if (const std::string obstacle = obstacle_on_kafka(faults); kafka_ && !obstacle.empty())
    return {name_of(faults), faults, Status::skipped, obstacle};
  if (!known.profile.files.refusal.empty() && std::ranges::any_of(faults, &Fault::is_at_file))
    return {name_of(faults), faults, Status::skipped,
            "ptrace was refused, so there was no crash during a write to a file"};
  TrialResult result = attempt_trial(faults, known, 1, stop);
  // Nothing shows for how long a record stays in a buffer, so `busy` also strikes right after
  // input.
  if (result.status == Status::passed && has_action(faults, Action::busy))
    if (TrialResult sooner = attempt_trial(faults, known, 2, stop);
        sooner.status == Status::violation)
      result = std::move(sooner);
  // The client's rewind needs a race, so a rewind that repeats counts as the program's own.
  if (result.diagnosis.fits_client_race && known.profile.uses_librdkafka && !options_.is_strict &&
      does_not_recur(result, attempt_trial(faults, known, 1, stop)))
    result.status = Status::client_defect;
  return result;
}

TrialResult Runner::attempt_trial(const Faults& faults, const Knowledge& known, int effort,
                                  const std::stop_token& stop) {
  const bool is_burst = has_action(faults, Action::burst);
  const Input growing = input_across_growth(inputs_.normal, options_);
  const Input& input = has_action(faults, Action::add_partition)    ? growing
                       : !is_burst                                  ? inputs_.normal
                       : has_action(faults, Action::kill_often)     ? inputs_.backlog
                       : has_action(faults, Action::kill_at_commit) ? inputs_.trickle
                                                                    : inputs_.burst;
  bool may_kill = may_kill_at_early_commit(faults, options_, known.profile);
  bool ends_input = false;
  bool has_lagged_behind_offsets = false;
  const auto script = [&](RunSetup setup) {
    setup.effort = effort;
    setup.kills_at_early_commit = may_kill;
    setup.burst_needed = inputs_.burst_needed;
    return run_judged(setup, faults, is_burst ? known.burst : known.normal, ends_input);
  };
  TrialResult blank{name_of(faults), faults};
  std::vector<SavedRun> runs;
  std::vector<Attempt> attempts;
  std::optional<Verdict> verdict;
  while (!verdict) {
    SavedRun& saved = runs.emplace_back(run_and_save(blank, input, &known.profile, stop, script));
    // A snapshot lacks what the program writes later or at shutdown, so it convicts nobody.
    const std::shared_ptr<Run> snapshot = saved.run.snapshot;
    if (snapshot && saved.run.findings.empty() && !saved.run.problem)
      judge_ended_run(*snapshot, faults, input, known.normal, stop);
    if (snapshot && !snapshot->findings.empty() && !snapshot->problem) {
      ends_input = true;
      has_lagged_behind_offsets =
          snapshot->profile.commits_all_offsets && known.profile.may_overwrite;
      saved = run_and_save(blank, input, &known.profile, stop, script);
    }
    if (saved.run.ended_after && !saved.run.problem)
      judge_ended_run(saved.run, faults, input, known.normal, stop);
    if (stop.stop_requested()) return blank;
    // The program has survived that kill, but the kill may have cut the trial's own fault short.
    if (!saved.run.early_commit.empty() && saved.run.findings.empty() && !saved.run.problem &&
        (!saved.run.reach.is_complete() || has_trait(faults, Trait::is_held))) {
      may_kill = false;
      runs.pop_back();
      continue;
    }
    attempts.push_back({saved.run.ending, demand_of(saved, options_, known.profile),
                        !saved.run.findings.empty(), saved.run.reach.is_complete(),
                        saved.run.reach.can_try_harder && effort == 1});
    if (!saved.run.reach.is_complete() && !saved.run.problem) effort = 2;
    verdict = judge_trial(attempts, options_.is_strict);
  }
  TrialResult result = explain(runs[verdict->attempt], verdict->status, known.profile);
  if (result.status == Status::not_reached && faults.back().is_at_file() &&
      !has_action(result.injected, Action::slow_kill))
    return {blank.name, faults, Status::skipped, "no such write to a file was seen"};
  const Run& first = runs.front().run;
  if (result.status == Status::inconclusive && !is_stall(attempts.back().ending) &&
      verdict->attempt + 1 < runs.size())
    result.reason += fmt::format("; the stall in {} did not repeat", result.name);
  if (first.ending == Ending::check_failed && first.problem && result.status == Status::passed)
    result.warning =
        fmt::format("{} was repeated, because its first attempt could not be judged: {}",
                    result.name, first.problem->text);
  if (has_lagged_behind_offsets && result.status == Status::passed)
    result.warning = fmt::format(
        "in {}, the output was wrong when the program had committed its input, until later input "
        "came; a repetition without that input was right",
        result.name);
  return result;
}

Result<Expectation> Runner::expectation_after(const ShortInput& which, Expectation usual,
                                              const std::stop_token& stop) {
  std::unique_lock lock(mutex_);
  ShortRun& known = short_runs_[which];
  lock.unlock();
  const std::scoped_lock turn(known.mutex);
  if (known.result) return *known.result;
  SavedRun saved = fault_free(fmt::format("fault-free-{}-records", which.count),
                              first_records(*which.input, which.count).at(which.arrangement), stop);
  // Another trial may have more luck with the cluster and the commands, but not with the program.
  if (saved.run.problem && !is_stall(saved.run.ending)) return *saved.run.problem;
  if (saved.run.problem) return known.result.emplace(*saved.run.problem);
  usual.output = std::move(saved.run.compared);
  usual.topics = std::move(saved.run.topics);
  return known.result.emplace(std::move(usual));
}

// A key without its newest record may be right, as behind a filter. So the output is compared with
// that of the same input without faults, and a difference counts only if two such runs agree.
void Runner::judge_ended_run(Run& run, const Faults& faults, const Input& input,
                             const Expectation& usual, const std::stop_token& stop) {
  const std::size_t count = run.ended_after.value_or(0);
  const Result<Expectation> expected = expectation_after({&input, count, 0}, usual, stop);
  if (!expected) return run.note_check_failure(expected.error());
  const RecordList records = committed_records(first_records(input, count).front());
  const DeliveryJudge deliveries(options_, records, *expected);
  // With further dead letters, the right output of a program that is still running is unknown.
  if (run.is_snapshot &&
      deliveries.count_dead_letters(run.topics) > deliveries.count_dead_letters(expected->topics))
    return;
  run.findings =
      deliveries.judge(run.compared, run.topics,
                       is_surplus_aborted(options_, input, faults, run.output, run.profile));
  run.surplus = accepted_surplus(*expected, run.compared);
  count_dead_letters(deliveries, run);
  if (run.findings.empty()) return;
  const Result<Expectation> other = expectation_after({&input, count, 1}, usual, stop);
  if (other && compare(*expected, other->output, false).empty()) return;
  run.findings.clear();
  run.note_check_failure(
      other ? Error{ErrorKind::stalled,
                    fmt::format("two fault-free runs of the first {} records differ", count)}
            : other.error());
}

TrialResult Runner::explain(const SavedRun& saved, Status status, const Profile& fault_free) const {
  const Run& run = saved.run;
  TrialResult result = saved.result;
  result.status = status;
  result.restart_reasons = run.restart_reasons;
  result.injected = run.injected;
  result.surplus = run.surplus;
  result.dead_letters = run.dead_letters;
  result.profile = run.profile;
  result.revealed_exchanges = run.revealed_exchanges;
  result.reach = run.reach;
  result.early_commit = run.early_commit;
  result.has_stopped_committing = has_stopped_committing(run.history, run.profile, fault_free);
  result.poisoned = follow_poisoned_record(run.history, run.topics, options_, fault_free);
  // The program may have kept the record where no request shows it, as in a file.
  if (result.poisoned && result.poisoned->fate == RecordFate::skipped && run.findings.empty())
    result.poisoned->fate = RecordFate::unknown;
  if (status == Status::passed && run.has_lost_write && has_action(run.injected, Action::slow_kill))
    result.warning = fmt::format(
        "in {}, the program committed past {} and never wrote it, which the output does not show; "
        "if that write matters, commit only after it",
        result.name, run.early_commit);
  if (status == Status::passed || (status == Status::not_reached && !run.problem)) return result;
  if (!run.findings.empty()) {
    result.findings = run.findings;
    result.diagnosis = diagnose(
        {options_, fault_free, effective_faults(run), run.findings, run.history, run.topics});
  } else {
    result.reason = run.problem ? run.problem->text : "";
    if (run.problem) {
      result.log_lines = run.log_lines;
      result.last_refused = run.last_refused;
    }
    if (status == Status::violation || status == Status::client_defect) blame_ending(run, result);
  }
  if (status == Status::violation && was_paused(run, options_))
    result.warning = fmt::format(
        "the machine paused the cluster for {:.0f} s in {}, so requests may have timed out; a "
        "replay may need such a pause to fail",
        to_seconds(run.pause), result.name);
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
  const int second_id =
      known != nullptr && (known->joins_group() || known->is_share_consumer()) ? id + 1 : id;
  RunSetup setup{options_, watchdog_, input, known, {result.folder, {id, second_id}}, stop};
  setup.grows_input = has_action(result.faults, Action::add_partition);
  setup.deployment.dependencies = options_.dependencies;
  if (has_class_archive_) setup.deployment.class_archive.file = class_archive_;
  {
    const std::scoped_lock lock(mutex_);
    active_runs_[number].name = result.name;
    setup.awaited = &active_runs_[number].awaited;
  }
  const auto start = std::chrono::steady_clock::now();
  Run run;
  try {
    std::filesystem::create_directories(setup.deployment.shared_folder());
    asio::io_context context;
    std::array reservations{asio::ip::tcp::acceptor(context), asio::ip::tcp::acceptor(context)};
    for (std::size_t index = 0; index < reservations.size(); ++index) {
      if (const std::error_code error = tools::reserve_port(reservations.at(index)))
        throw std::system_error(error, "reserve a port");
      setup.deployment.ports.at(index) = reservations.at(index).local_endpoint().port();
    }
    const Result<std::unique_ptr<KafkaLease>> lease =
        kafka_ ? kafka_->lease(setup.cluster().topics, stop) : std::unique_ptr<KafkaLease>();
    if (lease) {
      setup.kafka = lease->get();
      run = run_between_hooks(setup, script);
    } else {
      run.note_check_failure(lease.error());
    }
    std::error_code ignored;
    if (run.findings.empty() && !run.problem && !run.ended_after)
      std::filesystem::remove_all(setup.deployment.shared_folder(), ignored);
    if (const Result<void> saved = save_run(setup, run); !saved)
      run.note_check_failure(saved.error());
  } catch (const std::system_error& error) {
    run.note_check_failure({ErrorKind::io, error.what()});
  }
  result.duration = std::chrono::steady_clock::now() - start;
  const std::scoped_lock lock(mutex_);
  active_runs_.erase(number);
  return {std::move(run), std::move(result)};
}

std::string Runner::longest_wait_text() {
  const std::scoped_lock lock(mutex_);
  if (active_runs_.empty()) return "";
  const ActiveRun& oldest = active_runs_.begin()->second;
  return fmt::format("; {} waits for {}", escape_controls(oldest.name), oldest.awaited.load());
}

std::string Runner::replay_command(const Faults& faults, bool adds_kafka) const {
  std::vector<std::string> words = options_.replay_prefix;
  // The default depends on --quick, and on the program's speed.
  if (has_action(faults, Action::burst) && !options_.is_burst_given &&
      options_.records_file.empty())
    words.insert(words.end(), {"--burst", std::to_string(inputs_.burst_needed)});
  if (!faults.empty()) words.insert(words.end(), {"--only", name_of(faults)});
  if (!options_.is_command_in_file) {
    words.emplace_back("--");
    words.append_range(options_.command);
  }
  words = shown_command(std::move(words));
  for (std::string& word : words) word = shell_quoted(word);
  if (adds_kafka)
    words.insert(words.begin() + std::ssize(options_.replay_prefix), R"(--kafka "$KAFKA_HOME")");
  return join(words, " ");
}

}  // namespace fencepost::check

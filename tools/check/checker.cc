#include "tools/check/checker.h"

#include <fmt/format.h>

#include "protocol/base/text.h"
#include "tools/check/job_limit.h"
#include "tools/check/job_pool.h"
#include "tools/check/judge/learning.h"
#include "tools/check/judge/warnings.h"
#include "tools/check/plan/plan.h"
#include "tools/check/runner.h"

namespace fencepost::check {

namespace {

constexpr std::size_t inconclusive_trials_max = 3;
// Fewer trials do not repay the run that writes a class archive.
constexpr std::size_t archived_trials_min = 20;
constexpr int idle_samples_min = 2;
constexpr Duration start_delay_max = milliseconds(100);  // per running trial

// Orders trials by how little it takes to cause them.
auto size_of(const TrialResult& trial) {
  const Fault last = trial.faults.empty() ? Fault() : trial.faults.back();
  return std::tuple(trial.faults.size(), last.action, last.point.has_value());
}

class Checker {
 public:
  Checker(const Options& options, const Inputs& inputs, const ShowProgress& show_progress)
      : options_(options),
        inputs_(inputs),
        show_progress_(show_progress),
        runner_(options_, inputs) {}

  Result<CheckResult> run() {
    if (const Result<void> prepared = runner_.prepare(); !prepared) return prepared.error();
    if (options_.kafka) result_.kafka_version = options_.kafka->version;
    if (const Result<void> learned = learn_from_fault_free_runs(); !learned) return learned.error();
    if (result_.reason.empty() && result_.trials.empty()) {
      const std::vector<Faults> plan = plan_trials(options_, known_.profile);
      if (plan.empty()) return invalid_argument("--only and --skip leave no trial; see --list");
      for (const Faults& faults : plan) result_.trials.push_back({name_of(faults), faults});
      if (options_.only_lists) return result_;
      run_plan();
      run_combinations(plan);
      shrink();
      note_forced_restarts();
    }
    warn();
    decide();
    return std::move(result_);
  }

 private:
  [[nodiscard]] Duration elapsed() const { return std::chrono::steady_clock::now() - started_at_; }

  void wait_briefly() {
    pool_.wait();
    const std::size_t total = result_.trials.size();
    show_progress_(fmt::format("{:.0f} s: {}", to_seconds(elapsed()), stage_) +
                   (total == 0 ? ""
                               : fmt::format(", {} of {} done, {} running, {} failed",
                                             total - result_.count(Status::not_run), total,
                                             pool_.size(), result_.count(Status::violation))));
  }

  void wait_for_all() {
    do {
      wait_briefly();
    } while (pool_.size() > 0);
  }

  // Returns when another job may start.
  void wait_for_room() {
    for (int idle_samples = 0;;) {
      wait_briefly();
      if (pool_.size() < jobs_.always) return;
      idle_samples =
          pool_.size() < jobs_.when_idle && tools::has_idle_core() ? idle_samples + 1 : 0;
      if (idle_samples >= idle_samples_min) return;
    }
  }

  [[nodiscard]] bool may_need_burst() const {
    const auto may_select = [](const std::string& it) {
      return it.starts_with("burst") || is_trial_pattern(it.substr(0, 5));
    };
    return !options_.only_lists && options_.verify_command.empty() && !options_.is_source() &&
           (options_.comparison != Comparison::copy || !options_.observe_command.empty()) &&
           (options_.only.empty() || std::ranges::any_of(options_.only, may_select));
  }

  Result<void> learn_from_fault_free_runs() {
    const std::array inputs{&inputs_.normal, &inputs_.by_partition, &inputs_.paced_burst};
    std::vector<SavedRun> runs(may_need_burst() ? 3 : 2);
    const SavedRun* failed = nullptr;
    for (std::size_t index = 0; index < runs.size() && failed == nullptr; ++index) {
      pool_.start([&, index](const std::stop_token& stop) {
        runs[index] =
            runner_.fault_free(fmt::format("fault-free-{}", index + 1), *inputs.at(index), stop);
        return [&, index] {
          if (!runs[index].run.problem || failed != nullptr) return;
          failed = &runs[index];
          pool_.cancel_all();
        };
      });
      wait_for_room();
    }
    wait_for_all();
    result_.profile = known_.profile = runs[0].run.profile;
    if (failed == nullptr) {
      set_expectations(runs);
      return {};
    }
    if (failed->run.profile.has_port_conflict && options_.jobs != 1 && !pool_.is_interrupted()) {
      result_.notes.emplace_back(
          "the program needs a fixed port, so it ran as with --jobs 1 --single-instance");
      jobs_ = JobLimit::exactly(1);
      options_.jobs = 1;
      options_.is_single_instance = true;
      return learn_from_fault_free_runs();
    }
    Error problem = failed->run.problem.value_or(Error());
    if (problem.kind == ErrorKind::invalid_argument) return problem;
    if (!pool_.is_interrupted())
      result_.trials.push_back(runner_.conclude(*failed, known_.profile));
    result_.reason = problem.text;
    return {};
  }

  // Why the output of a fault-free run proves nothing; empty if it does. Notes the empty parts.
  std::string note_missing_output(const Output& output) {
    const Profile& profile = known_.profile;
    std::vector<std::string> missing;
    for (const auto& [topic, records] : output)
      if (topic == observed_topic && !profile.changes_observed_state)
        missing.emplace_back("the program changed nothing that --observe prints");
      else if (topic != observed_topic && records.empty())
        missing.push_back("the program committed nothing to topic " + topic);
    if (missing.empty() || missing.size() < output.size() ||
        (options_.comparison == Comparison::copy && profile.commits_all_offsets)) {
      std::ranges::copy(missing, std::back_inserter(result_.notes));
      return "";
    }
    if (profile.starts_at_log_end)
      missing.emplace_back("it skipped the first input, as auto.offset.reset=latest does");
    if (!profile.written_topics.empty())
      missing.push_back("it sent records to " + join(profile.written_topics, ", "));
    else if (options_.is_source())
      missing.emplace_back("if it reads a topic, give it --input");
    else
      missing.emplace_back("if it needs particular input, give it --records");
    return join(missing, "; ");
  }

  Result<void> learn_output(const RecordList& input, std::vector<SavedRun>& runs) {
    const bool is_copy = options_.comparison == Comparison::copy;
    Output learnable = known_.normal.output;
    if (is_copy)
      std::erase_if(learnable, [](const auto& it) { return it.first != observed_topic; });
    const Result<Lesson> lesson = learn(input, learnable, runs[1].run.output, options_.comparison);
    if (!lesson) return lesson.error();
    std::ranges::copy(lesson->notes, std::back_inserter(result_.notes));
    known_.normal = lesson->expectation;
    known_.burst = {runs.back().run.output, known_.normal.comparisons};
    if (is_copy) {
      expect_copies(input, options_.outputs, known_.normal);
      expect_copies(committed_records(inputs_.burst), options_.outputs, known_.burst);
    }
    for (Run* it : {&runs[0].run, &runs[1].run})
      it->findings = compare(known_.normal, it->output, false);
    // One complete run cannot tell a wrong value from one that depends on the time.
    Findings& first = runs[0].run.findings;
    if (known_.profile.starts_at_log_end && !is_copy &&
        std::ranges::count(first, Harm::lost, &Finding::harm) < std::ssize(first))
      first = skipped_input(inputs_.normal.front().records, known_.profile);
    return {};
  }

  void set_expectations(std::vector<SavedRun>& runs) {
    const RecordList input = committed_records(inputs_.normal);
    // Only the second run starts with empty topics, where there is nothing to skip.
    known_.normal.output = runs[known_.profile.starts_at_log_end ? 1 : 0].run.output;
    result_.reason = note_missing_output(known_.normal.output);
    if (result_.reason.empty() && options_.verify_command.empty())
      if (const Result<void> learned = learn_output(input, runs); !learned)
        result_.reason = learned.error().text;
    if (!result_.reason.empty()) return;
    result_.input_count = input.size();
    result_.expectation = known_.normal;
    for (const SavedRun& it : runs)
      if (!it.run.findings.empty()) result_.trials.push_back(runner_.conclude(it, known_.profile));
  }

  [[nodiscard]] bool should_stop() const {
    return pool_.is_interrupted() ||
           (!options_.keeps_going &&
            (result_.count(Status::violation) > 0 ||
             result_.count(Status::inconclusive) >= inconclusive_trials_max));
  }

  void start_trial(std::size_t index) {
    running_[index] = pool_.start(
        [this, index, faults = result_.trials[index].faults](const std::stop_token& stop) {
          return [this, index, trial = runner_.trial(faults, known_, stop)] {
            result_.trials[index] = trial;
            running_.erase(index);
            if (trial.status != Status::violation || options_.keeps_going) return;
            for (auto& [other, source] : running_)
              if (size_of(result_.trials[other]) >= size_of(trial)) source.request_stop();
          };
        });
    // Starved programs miss their own timeouts, which blurs the faults. So starts are spread out.
    const Duration latest = elapsed() + start_delay_max * std::ssize(running_);
    do {
      wait_for_room();
    } while (elapsed() < latest && is_machine_overloaded());
  }

  // Does nothing if these faults have been tried.
  void try_once(const Faults& faults) {
    auto found = std::ranges::find(result_.trials, faults, &TrialResult::faults);
    if (found == result_.trials.end())
      found = result_.trials.insert(found, {name_of(faults), faults});
    const auto index = static_cast<std::size_t>(found - result_.trials.begin());
    if (found->status == Status::not_run && !running_.contains(index))
      start_trial(index);
    else
      wait_for_room();
  }

  void run_plan() {
    stage_ = "trials";
    const JobLimit affordable = affordable_jobs(known_.profile);
    if (options_.jobs == 0) jobs_ = affordable;
    if (known_.profile.runs_on_jvm && result_.trials.size() >= archived_trials_min) {
      pool_.start([this](const std::stop_token& stop) {
        runner_.archive_classes(stop);
        return [] {};
      });
      wait_for_room();
    }
    for (std::size_t index = 0; index < result_.trials.size() && !should_stop(); ++index)
      start_trial(index);
    wait_for_all();
  }

  void run_combinations(const std::vector<Faults>& plan) {
    stage_ = "combinations";
    Random random(options_.seed, "combinations");
    for (const Duration start = elapsed(); elapsed() - start < options_.budget && !should_stop();) {
      const Faults faults = draw_combination(plan, random);
      if (faults.empty()) break;
      try_once(faults);
    }
    wait_for_all();
  }

  // Leaves out one fault at a time, for as long as the rest still fails.
  void shrink() {
    stage_ = "shrinking";
    for (Faults smallest; !pool_.is_interrupted(); wait_for_all()) {
      std::ranges::stable_sort(result_.trials, {}, size_of);
      const TrialResult* failed = result_.first(Status::violation);
      if (failed == nullptr || failed->faults.size() < 2 || failed->faults == smallest) return;
      smallest = failed->faults;
      for (std::ptrdiff_t index = 0; index < std::ssize(smallest) && !pool_.is_interrupted();
           ++index) {
        Faults rest = smallest;
        rest.erase(rest.begin() + index);
        try_once(rest);
      }
    }
  }

  void note_forced_restarts() {
    std::map<std::string, std::set<std::string>> trials;
    for (const TrialResult& it : result_.trials)
      if (it.status == Status::passed)
        for (const std::string& reason : it.restart_reasons) trials[reason].insert(it.name);
    for (const auto& [reason, names] : trials)
      result_.notes.push_back(
          fmt::format("the program needed a restart, because {}, in {}{}", reason, *names.begin(),
                      names.size() > 1 ? fmt::format(" and {} more", names.size() - 1) : ""));
  }

  void warn() {
    Profile seen = known_.profile;
    for (const TrialResult& it : result_.trials)
      seen.written_topics.insert(it.written_topics.begin(), it.written_topics.end());
    result_.warnings = warnings_about(seen, options_);
    for (const TrialResult& it : result_.trials)
      if (!it.warning.empty()) result_.warnings.push_back(it.warning);
    for (const TrialResult& it : result_.trials)
      if (it.status == Status::not_reached && !it.reason.empty())
        result_.warnings.push_back(
            has_action(it.faults, Action::input_retention)
                ? "the program stops when its position is below the log start offset (" + it.name +
                      "); that is right only if it is meant to, as with auto.offset.reset=none"
                : "the program cannot read the input of " + it.name);
  }

  void decide() {
    result_.duration = elapsed();
    if (result_.count(Status::violation) > 0)
      result_.verdict = Status::violation;
    else if (pool_.is_interrupted())
      result_.reason = "interrupted";
    else if (const TrialResult* open = result_.first(Status::inconclusive))
      result_.reason = open->reason;
    else if (result_.count(Status::passed) + result_.count(Status::kafka_hole) > 0)
      result_.verdict = Status::passed;
    else if (result_.reason.empty())
      result_.reason = result_.count(Status::skipped) == result_.trials.size()
                           ? "none of the selected trials can be done on real Kafka"
                           : "no trial reached its fault";
    if (result_.verdict == Status::passed && known_.profile.reads_uncommitted)
      result_.notes.emplace_back("the program reads its input with read_uncommitted");
  }

  Options options_;
  const Inputs& inputs_;
  const ShowProgress& show_progress_;
  Runner runner_;
  Knowledge known_;
  CheckResult result_;
  std::string stage_ = "fault-free runs";
  JobLimit jobs_ = JobLimit::exactly(options_.jobs > 0 ? options_.jobs : 3);
  std::map<std::size_t, std::stop_source> running_;  // by index in result_.trials
  std::chrono::steady_clock::time_point started_at_ = std::chrono::steady_clock::now();
  JobPool pool_;
};

}  // namespace

Result<CheckResult> run_check(const Options& options, const Inputs& inputs,
                              const ShowProgress& show_progress) {
  return Checker(options, inputs, show_progress).run();
}

}  // namespace fencepost::check

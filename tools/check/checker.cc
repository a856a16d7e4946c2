#include "tools/check/checker.h"

#include <fmt/format.h>
#include <sys/resource.h>

#include <deque>

#include "tools/check/baseline.h"
#include "tools/check/job_limit.h"
#include "tools/check/job_pool.h"
#include "tools/check/judge/commits.h"
#include "tools/check/plan/plan.h"
#include "tools/check/remarks.h"
#include "tools/check/runner.h"
#include "tools/check/time_estimate.h"

namespace fencepost::check {

namespace {

constexpr std::size_t inconclusive_trials_max = 3;
// Fewer trials do not repay the run that writes a class archive.
constexpr std::size_t archived_trials_min = 20;
constexpr int idle_samples_min = 2;
constexpr Duration start_delay_max = milliseconds(100);  // per running trial

// The loss of a program that starts at the end of the log says nothing about its other trials.
bool ends_check(const TrialResult& trial) {
  const std::string& cause = trial.diagnosis.id;
  return trial.status == Status::violation &&
         ((cause != "starts-at-latest" && cause != "reset-skips-input") ||
          !lacks_offsets(trial.faults));
}

std::pair<bool, bool> kind_of(const TrialResult& trial) {
  return {trial.status == Status::violation, ends_check(trial)};
}

// Orders trials by how little it takes to cause them. A kill at an early commit comes last, unless
// the trial provokes that commit, and so repeats it reliably.
auto size_of(const TrialResult& trial) {
  const Fault last = trial.faults.empty() ? Fault() : trial.faults.back();
  const bool has_extra_kill = !trial.early_commit.empty() && last.action != Action::slow_kill;
  const bool is_reset = trial.status == Status::violation && !ends_check(trial);
  return std::tuple(is_reset, is_reset && last.action == Action::input_retention,
                    trial.faults.size() + (has_extra_kill ? 2 : 0), last.action,
                    last.point.has_value());
}

// The cores that one run of a sink needs, from all that the fault-free runs have cost: --setup and
// --observe may need more than the program. A server's share cannot be seen, and is guessed.
double cores_per_sink(const Options& options, std::size_t run_count) {
  constexpr double unhindered_run_seconds = 8;
  double seconds = 0;
  for (const auto who : {RUSAGE_SELF, RUSAGE_CHILDREN})
    if (rusage usage{}; getrusage(who, &usage) == 0)
      for (const timeval& time : {usage.ru_utime, usage.ru_stime})
        seconds += static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) / 1e6;
  const double with_server = options.dependencies.empty() ? 1 : 2;
  return with_server * seconds / static_cast<double>(run_count) / unhindered_run_seconds;
}

struct RunningTrial {
  std::stop_source stop;
  Duration started_at{};
};

class Checker {
 public:
  Checker(const Options& options, Inputs inputs, const Listener& listener)
      : options_(options),
        inputs_(std::move(inputs)),
        listener_(listener),
        runner_(options_, inputs_) {}

  Result<CheckResult> run() {
    if (const Result<void> prepared = runner_.prepare(); !prepared) return prepared.error();
    if (options_.kafka) result_.kafka_version = options_.kafka->version;
    if (const Result<void> learned = learn_from_fault_free_runs(); !learned) return learned.error();
    if (result_.reason.empty() && result_.trials.empty()) {
      const std::vector<Faults> plan = plan_trials(options_, known_.profile);
      if (plan.empty()) return invalid_argument("--only and --skip leave no trial; see --list");
      for (const Faults& faults : plan) result_.trials.push_back({name_of(faults), faults});
      if (options_.only_lists) return result_;
      result_.unselected = unselected_trials(options_, known_.profile);
      run_plan();
      run_combinations(plan);
      shrink();
      add_notes(options_, result_);
    }
    add_warnings(options_, result_);
    decide();
    return std::move(result_);
  }

 private:
  [[nodiscard]] Duration elapsed() const { return std::chrono::steady_clock::now() - started_at_; }

  void wait_briefly() {
    pool_.wait();
    const std::size_t total = result_.trials.size();
    listener_.on_progress(fmt::format("{:.0f} s: {}", to_seconds(elapsed()), stage_) +
                          (total == 0
                               ? ""
                               : fmt::format(", {} of {} done, {} running, {} failed",
                                             total - result_.count(Status::not_run), total,
                                             pool_.size(), result_.count(Status::violation))) +
                          time_left() + runner_.longest_wait_text());
  }

  [[nodiscard]] std::string time_left() const {
    if (!estimate_) return "";
    std::vector<UnfinishedTrial> trials;
    for (std::size_t index = 0; index < result_.trials.size(); ++index) {
      const TrialResult& it = result_.trials[index];
      const bool is_running = running_.contains(index);
      if (it.status == Status::not_run && (is_running || !should_stop()))
        trials.push_back({longest_wait(it.faults, options_),
                          is_running ? elapsed() - running_.at(index).started_at : Duration()});
    }
    return fmt::format(", about {:.0f} s left",
                       to_seconds(estimate_->time_left(trials, jobs_) + options_.budget));
  }

  void wait_for_all() {
    do {
      wait_briefly();
    } while (pool_.size() > 0);
  }

  [[nodiscard]] std::size_t waiting_count() const {
    return static_cast<std::size_t>(std::ranges::count_if(running_, [this](const auto& it) {
      return estimate_ &&
             estimate_->is_waiting({longest_wait(result_.trials[it.first].faults, options_),
                                    elapsed() - it.second.started_at});
    }));
  }

  // Returns when another job may start. A trial that only waits needs memory, but no CPU.
  void wait_for_room() {
    for (int idle_samples = 0;;) {
      wait_briefly();
      const std::size_t waiting = waiting_count();
      const auto is_below = [&](std::size_t limit) {
        return pool_.size() < std::min(limit + waiting, jobs_.with_waiting);
      };
      if (is_below(jobs_.always)) return;
      idle_samples = is_below(jobs_.when_idle) && tools::has_idle_core() ? idle_samples + 1 : 0;
      if (idle_samples >= idle_samples_min) return;
    }
  }

  [[nodiscard]] bool may_need_burst() const {
    const auto may_select = [](const std::string& it) {
      return it.starts_with("burst") || is_trial_pattern(it.substr(0, 5));
    };
    return !options_.only_lists && !options_.is_source() &&
           (options_.only.empty() || std::ranges::any_of(options_.only, may_select));
  }

  // Gives a program less input if its first run predicts that the burst takes too long, and the run
  // with that burst bears this out. That run is then cancelled.
  bool scale_input_down(const Profile& first, Duration burst_run_time) {
    if (is_input_scaled_ || !options_.records_file.empty() || burst_run_time < 2 * burst_time_max ||
        2 * burst_size_for(options_, first.record_time) > options_.burst_records)
      return false;
    pool_.cancel_all();
    wait_for_all();
    inputs_ = generate_inputs(options_, inputs_.normal.front().records.front().timestamp,
                              first.record_time);
    result_.notes.push_back(fmt::format(
        "the program takes about {} ms for a record, so it got less input; --burst sets the size",
        to_milliseconds(first.record_time)));
    is_input_scaled_ = true;
    return true;
  }

  bool commits_plain_input() {
    const bool was_plain = std::exchange(options_.has_plain_input, true);
    const Input input = inputs_from(committed_records(inputs_.normal), true).normal;
    SavedRun saved;
    pool_.start([&](const std::stop_token& stop) {
      saved = runner_.fault_free("fault-free-plain", input, stop);
      return [] {};
    });
    wait_for_all();
    options_.has_plain_input = was_plain;
    return saved.run.profile.commits_all_offsets;
  }

  void adopt_baseline(const std::vector<SavedRun>& runs,
                      const std::vector<std::optional<SavedRun>>& paused) {
    Baseline baseline =
        learn_baseline(options_, inputs_, runs, paused, [this] { return commits_plain_input(); });
    known_ = std::move(baseline.known);
    if (options_.judges_outside_state())
      known_.profile.busy_cores =
          std::max(known_.profile.busy_cores, cores_per_sink(options_, runs.size()));
    result_.profile = known_.profile;
    result_.reason = baseline.obstacle;
    std::ranges::copy(baseline.notes, std::back_inserter(result_.notes));
    if (!result_.reason.empty()) return;
    result_.warnings = baseline.warnings;
    if (!options_.records_file.empty() && !options_.is_burst_given)
      inputs_.burst_needed = inputs_.burst.at(1).records.size();
    estimate_.emplace(runs.front().result.duration);
    result_.input_count = committed_records(inputs_.normal).size();
    result_.burst_records = options_.is_source() ? 0 : inputs_.burst.at(1).records.size();
    result_.expectation = known_.normal;
    result_.is_ordered = options_.is_ordered;
    result_.ignored_keys = options_.ignored_keys;
    result_.hides_aborted_input =
        known_.profile.reads_uncommitted || known_.profile.may_overwrite ||
        (!options_.records_file.empty() && !options_.verify_command.empty());
    if (!options_.dead_letters.empty()) result_.dead_letters = baseline.dead_letters;
    for (const SavedRun& it : baseline.wrong_runs)
      result_.trials.push_back(runner_.explain(it, Status::violation, known_.profile));
  }

  [[nodiscard]] bool needs_offsets(const SavedRun& first) const {
    return !options_.gives_offsets && first.run.profile.starts_at_log_end &&
           first.run.profile.sends(protocol::ApiKey::offset_fetch);
  }

  Result<void> learn_from_fault_free_runs() {
    const std::array inputs{&inputs_.normal, &inputs_.by_partition, &inputs_.paced_burst};
    std::vector<SavedRun> runs(may_need_burst() ? 3 : 2);
    std::vector<std::optional<SavedRun>> paused(runs.size());
    const SavedRun* failed = nullptr;
    std::array<bool, 3> is_done{};
    for (std::size_t index = 0; index < runs.size(); ++index) {
      if (index > 0) wait_for_room();
      if (failed != nullptr) break;
      pool_.start([&, index](const std::stop_token& stop) {
        const std::string name = fmt::format("fault-free-{}", index + 1);
        runs[index] = runner_.fault_free(name, *inputs.at(index), stop);
        // Its timeouts may have had effects that must not be learned as right. It is still judged.
        if (was_paused(runs[index].run, options_) && !runs[index].run.problem &&
            options_.verify_command.empty())
          paused[index] =
              std::exchange(runs[index], runner_.fault_free(name, *inputs.at(index), stop));
        return [&, index] {
          is_done.at(index) = true;
          if (index == 0 && needs_offsets(runs[0])) pool_.cancel_all();
          if (!runs[index].run.problem || failed != nullptr) return;
          failed = &runs[index];
          pool_.cancel_all();
        };
      });
    }
    for (const Duration start = elapsed(); pool_.size() > 0; wait_briefly())
      if (runs.size() == 3 && is_done[0] && !is_done[2] && failed == nullptr &&
          scale_input_down(runs[0].run.profile, elapsed() - start) && !pool_.is_interrupted())
        return learn_from_fault_free_runs();
    if (needs_offsets(runs[0]) && !pool_.is_interrupted()) {
      options_.gives_offsets = true;
      return learn_from_fault_free_runs();
    }
    result_.profile = known_.profile = runs[0].run.profile;
    if (failed == nullptr) {
      adopt_baseline(runs, paused);
      return {};
    }
    if (failed->run.profile.has_port_conflict && options_.jobs != 1 && !pool_.is_interrupted()) {
      result_.notes.emplace_back(
          "the program needs a fixed port, so it ran as with --jobs 1 --single-instance; {port} is "
          "a free one for each instance");
      jobs_ = JobLimit::exactly(1);
      options_.jobs = 1;
      options_.is_single_instance = true;
      return learn_from_fault_free_runs();
    }
    Error problem = failed->run.problem.value_or(Error());
    if (problem.kind == ErrorKind::invalid_argument) return problem;
    result_.reason = problem.text + advice_on_failure(failed->run, options_, inputs_);
    if (pool_.is_interrupted()) return {};
    result_.trials.push_back(runner_.explain(*failed, Status::inconclusive, known_.profile));
    result_.trials.back().reason = result_.reason;
    return {};
  }

  [[nodiscard]] bool should_stop() const {
    return pool_.is_interrupted() ||
           (!options_.keeps_going &&
            (std::ranges::any_of(result_.trials, ends_check) ||
             result_.count(Status::inconclusive) >= inconclusive_trials_max));
  }

  // The first trial to reveal a path leads the way to it. Its sequels may last, so they go first.
  void queue_sequels(const TrialResult& trial) {
    Profile seen = known_.profile;
    seen.plainly_written_topics = trial.profile.plainly_written_topics;
    seen.unreplicated_topics = trial.profile.unreplicated_topics;
    const auto queue = [this](const Point& path, const std::vector<Faults>& sequels) {
      if (sequels.empty() || !revealed_paths_.insert(name_of(path)).second) return;
      for (const Faults& faults : sequels) {
        if (std::ranges::count(result_.trials, faults, &TrialResult::faults) > 0) continue;
        queue_.push_front(result_.trials.size());
        result_.trials.push_back({name_of(faults), faults});
      }
    };
    for (const std::string& topic : trial.profile.written_topics)
      queue({.topic = topic}, plan_sequels(options_, seen, trial.faults, topic));
    for (const RecurringExchange& it : trial.revealed_exchanges)
      queue(point_at(it, Phase::before), plan_sequels(options_, seen, trial.faults, it));
  }

  void start_trial(std::size_t index) {
    running_[index].started_at = elapsed();
    if (estimate_) estimate_->note_start(elapsed());
    running_[index].stop = pool_.start([this, index, faults = result_.trials[index].faults](
                                           const std::stop_token& stop) {
      return [this, index, trial = runner_.trial(faults, known_, stop)] {
        result_.trials[index] = trial;
        running_.erase(index);
        if (estimate_ && trial.status == Status::passed &&
            longest_wait(trial.faults, options_) == Duration())
          estimate_->note_trial(trial.duration);
        if (estimate_ && trial.status == Status::passed) queue_sequels(trial);
        if (trial.status == Status::violation &&
            std::ranges::count(result_.trials, std::pair(true, ends_check(trial)), kind_of) == 1)
          listener_.on_failure(trial);
        if (!ends_check(trial) || options_.keeps_going) return;
        for (auto& [other, job] : running_)
          if (size_of(result_.trials[other]) >= size_of(trial) ||
              longest_wait(result_.trials[other].faults, options_) > Duration())
            job.stop.request_stop();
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
    // Trials that mostly wait start first, as long as they leave room for the others.
    std::ptrdiff_t early_count = 0;
    for (std::size_t index = 0; index < result_.trials.size(); ++index) {
      const bool is_early = longest_wait(result_.trials[index].faults, options_) > Duration() &&
                            std::cmp_less(early_count, jobs_.with_waiting / 2);
      queue_.insert(is_early ? queue_.begin() + early_count++ : queue_.end(), index);
    }
    while (!should_stop() && (!queue_.empty() || pool_.size() > 0))
      if (queue_.empty()) {
        wait_briefly();
      } else {
        const std::size_t index = queue_.front();
        queue_.pop_front();
        start_trial(index);
      }
    wait_for_all();
    estimate_.reset();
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
      if (leads_to(failed->faults[0], failed->faults[1], known_.profile)) return;
      smallest = failed->faults;
      for (std::ptrdiff_t index = 0; index < std::ssize(smallest) && !pool_.is_interrupted();
           ++index) {
        Faults rest = smallest;
        rest.erase(rest.begin() + index);
        // A poison without its next fault would keep the report waiting for --hold.
        if (rest != Faults{{Action::busy}} && (!waits_for_hold(rest) || waits_for_hold(smallest)))
          try_once(rest);
      }
    }
  }

  void decide() {
    result_.duration = elapsed();
    std::vector<Status> statuses(result_.trials.size());
    std::ranges::transform(result_.trials, statuses.begin(), &TrialResult::status);
    result_.verdict = judge_check(statuses, pool_.is_interrupted());
    if (result_.verdict == Status::passed && known_.profile.reads_uncommitted)
      (options_.has_plain_input ? result_.notes : result_.warnings)
          .emplace_back(
              "the program reads its input with read_uncommitted; if a transactional producer "
              "writes there, set isolation.level=read_committed");
    if (result_.verdict != Status::inconclusive) return;
    if (pool_.is_interrupted())
      result_.reason = "interrupted";
    else if (const TrialResult* open = result_.first(Status::inconclusive))
      result_.reason = open->reason;
    else if (result_.reason.empty())
      result_.reason = !statuses.empty() && result_.count(Status::skipped) == statuses.size()
                           ? "no selected trial is possible: " + result_.trials.front().reason
                           : "no trial reached its fault";
  }

  Options options_;
  Inputs inputs_;
  const Listener& listener_;
  Runner runner_;
  Knowledge known_;
  CheckResult result_;
  std::string stage_ = "fault-free runs";
  JobLimit jobs_ = JobLimit::exactly(options_.jobs > 0 ? options_.jobs : 3);
  bool is_input_scaled_ = false;
  std::optional<TimeEstimate> estimate_;  // while the planned trials run
  std::deque<std::size_t> queue_;         // of those that have yet to start
  std::set<std::string> revealed_paths_;
  std::map<std::size_t, RunningTrial> running_;  // by index in result_.trials
  std::chrono::steady_clock::time_point started_at_ = std::chrono::steady_clock::now();
  JobPool pool_;
};

}  // namespace

Result<CheckResult> run_check(const Options& options, const Inputs& inputs,
                              const Listener& listener) {
  return Checker(options, inputs, listener).run();
}

}  // namespace fencepost::check

#include "tools/check/run/trial.h"

#include <fmt/format.h>

#include "protocol/base/text.h"
#include "tools/check/run/injector.h"

namespace fencepost::check {

using namespace std::chrono_literals;

namespace {

Error stall_reason(Testbed& bed) {
  const Options& options = bed.setup().options;
  const std::set<std::string> read = bed.profile().read_topics;
  std::string detail = bed.has_open_transaction() ? "its transaction stays open"
                       : bed.has_read_all()       ? "it has fetched its input, but not committed it"
                                                  : "it has not fetched all its input";
  for (const minibroker::TopicSettings& topic : options.inputs)
    if (!read.contains(topic.name))
      detail =
          "it never read topic " + topic.name + (read.empty() ? "" : ", only " + join(read, ", "));
  return {ErrorKind::stalled,
          fmt::format("the program never caught up: no progress for {:.0f} s (--timeout), and {}",
                      to_seconds(bed.timeout()), detail)};
}

// Output that is written at shutdown counts too.
Run shut_down(Testbed& bed, const std::optional<Error>& problem) {
  bed.supervisor().stop(Slot::a);
  bed.wait_at_most(Duration::max(), [&] { return !bed.supervisor().is_changing(); });
  Run run;
  run.output = bed.ledger().output();
  run.history = bed.history();
  run.profile = bed.profile();
  run.restart_reasons = bed.restart_reasons();
  run.problem = bed.failure() ? bed.failure() : problem;
  return run;
}

void pause_after(const Wave& wave, Testbed& bed) {
  if (wave.pause == Pause::until_settled) bed.settle();
  if (wave.pause != Pause::until_written) return;
  const int writes = bed.view(Slot::a).writes;
  bed.wait_at_most(150ms, [&] { return bed.view(Slot::a).writes > writes; });
  bed.wait_at_most(10ms);
}

// A program may rightly stop for good after an error that only an operator can remedy.
bool may_stop_program(const Fault& fault) {
  return fault.action == Action::error && !is_retriable(fault.error) &&
         fault.error != protocol::ErrorCode::transaction_abortable;
}

// Waits for the final output of a trial. Surplus output is wrong at once. Missing output is wrong
// only after the program has shown that it is done, so slowness is never taken for loss.
class Conclusion {
 public:
  Conclusion(Testbed& testbed, const Judge& judge)
      : bed_(testbed), options_(testbed.setup().options), judge_(judge) {}

  Run reach(bool may_have_stopped) {
    std::optional<Error> problem;
    bool is_final = false;
    bed_.wait_until([&] {
      is_final = is_output_final();
      return is_final || (may_have_stopped && bed_.quiet_for() >= 10s + 3 * bed_.latency());
    });
    if (!is_final && !bed_.failure()) {
      problem = stall_reason(bed_);
      bed_.restart_stalled_program("it had stopped making progress");
      is_final = bed_.wait_until([this] { return is_output_final(); }) || is_idle_without_offsets();
      if (is_final) problem->text += "; it went on only after a restart";
      if (is_final && may_have_stopped) problem.reset();
    }
    Run run = shut_down(bed_, problem);
    if (bed_.setup().stop.stop_requested()) return run;
    run.findings = findings();
    if (!is_final || bed_.failure()) std::erase_if(run.findings, std::not_fn(is_irreparable));
    if (judge_error_) run.problem = judge_error_;
    return run;
  }

 private:
  const Findings& findings() {
    const std::size_t count = bed_.ledger().output_count();
    if (std::exchange(judged_count_, count) == count) return findings_;
    Result<Findings> judged = judge_(bed_.ledger().output(), bed_.profile());
    if (!judged) judge_error_ = judged.error();
    return findings_ = judged ? std::move(*judged) : Findings();
  }

  bool is_output_final() {
    if (!bed_.is_settled()) return false;
    // No record may be left behind the transaction of a dead process, as in a repartition topic.
    if (bed_.expire_transactions([](const std::string&) { return true; })) return false;
    const bool is_committed = bed_.ledger().are_offsets_complete();
    if (findings().empty())
      return is_committed || bed_.quiet_for() >= options_.settle + bed_.latency();
    if (is_committed)
      return bed_.quiet_for() >= 2 * (options_.settle + bed_.latency()) ||
             std::ranges::all_of(findings(), is_irreparable);
    return std::ranges::all_of(findings(), is_irreparable);
  }

  // Offsets say nothing about a program that does not commit all of them even without faults.
  bool is_idle_without_offsets() {
    return !bed_.setup().known->commits_all_offsets && bed_.is_settled() &&
           bed_.quiet_for() >= bed_.timeout() / 2;
  }

  Testbed& bed_;
  const Options& options_;
  const Judge& judge_;
  Findings findings_;
  std::optional<std::size_t> judged_count_;
  std::optional<Error> judge_error_;
};

}  // namespace

Run run_fault_free(const RunSetup& setup) {
  Testbed bed(setup);
  bed.supervisor().start(Slot::a);
  for (const Wave& wave : setup.input) {
    bed.feed();
    pause_after(wave, bed);
  }
  const bool is_done = bed.wait_until([&] {
    const Duration settle = setup.options.settle;
    const Duration quiet = bed.ledger().are_offsets_complete()
                               ? std::max(settle, bed.latency() * 5 / 4)
                               : 3 * settle + 2 * bed.latency();
    return bed.quiet_for() >= quiet && bed.is_settled();
  });
  return shut_down(bed, is_done ? std::nullopt : std::optional(stall_reason(bed)));
}

Run run_trial(const RunSetup& setup, const Faults& faults, const Judge& judge) {
  Testbed bed(setup);
  bed.supervisor().start(Slot::a);
  bed.feed();
  // Some clients commit the offsets of the second wave's markers in a transaction without output,
  // where a fault would be wasted. So that wave joins the warm-up, if it can be spared.
  if (!opens_trial(faults.front().action) && bed.waves_left() > 3 * faults.size()) bed.feed();
  if (!strikes_at_startup(faults.front()) && !has_action(faults, Action::cold)) bed.settle();
  bool has_reached_faults = true;
  for (const Fault& fault : faults) has_reached_faults &= inject(bed, fault);
  // A client may raise an ignored error on the next send, so the program gets to commit first.
  if (faults.back().action == Action::error)
    bed.wait_at_most(1s + bed.latency(), [&] { return bed.ledger().are_offsets_complete(); });
  // Input during the recovery, and more after it: a later commit is what makes a loss final.
  if (!needs_second_instance(faults.back().action)) {
    bed.feed_spare_wave();
    bed.settle();
  }
  bed.feed_rest();
  Run run = Conclusion(bed, judge).reach(std::ranges::any_of(faults, may_stop_program));
  run.has_reached_faults = has_reached_faults;
  return run;
}

}  // namespace fencepost::check

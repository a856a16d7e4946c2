#include "tools/simulation/workloads/processor/conditions.h"

#include <array>

#include "fencing/runtime/settings.h"
#include "tools/simulation/search/dice.h"

namespace fencepost::simulation {

namespace {

using fencing::BadRecordPolicy;

Fault& add_fault(Dice& dice, Plan& plan, FaultKind kind, int start_min_ms, int start_max_ms) {
  const int number = plan.faults.back().number + 1;
  Fault& fault = plan.faults.emplace_back();
  fault.number = number;
  fault.kind = kind;
  fault.start = milliseconds(dice.between(start_min_ms, start_max_ms));
  fault.topic = input_topic;
  fault.partition = dice.between(0, plan.partitions - 1);
  return fault;
}

void add_bad_record(Dice& dice, Plan& plan, BadRecord kind) {
  constexpr std::array details{"whose fold throws", "whose state is too large",
                               "whose output is too large", "whose timer throws"};
  Fault& fault = add_fault(
      dice, plan, kind == BadRecord::timer_throws ? FaultKind::bad_timer : FaultKind::bad_record, 0,
      12'000);
  fault.choice = static_cast<int>(kind);
  fault.detail = details.at(static_cast<std::size_t>(kind));
}

void add_size_limits(Plan& plan) {
  Dice dice(plan.seed, "size limits");
  // A throttled client waits for longer than such a plan keeps its transactional id.
  const bool has_producer_quota = dice.one_in(20) && !plan.expires_ids;
  const bool has_consumer_quota = dice.one_in(25) && !plan.expires_ids;
  plan.has_quotas = has_producer_quota || has_consumer_quota;
  plan.has_small_messages = dice.one_in(8);
  if (has_producer_quota) add_fault(dice, plan, FaultKind::producer_quota, 0, 2'000);
  if (has_consumer_quota) add_fault(dice, plan, FaultKind::consumer_quota, 0, 2'000);
  // Under a quota, the backlog takes twice the transaction timeout to write.
  if (has_size_limits(plan))
    add_fault(dice, plan, FaultKind::backlog, 2'000, 12'000).choice = plan.has_quotas ? 130 : 8;
}

void add_bad_records(Plan& plan) {
  Dice dice(plan.seed, "bad records");
  if (!dice.one_in(plan.has_small_messages ? 2 : 10)) return;
  plan.on_bad_record = dice.pick(std::array{BadRecordPolicy::stop, BadRecordPolicy::pause,
                                            BadRecordPolicy::skip, BadRecordPolicy::dead_letter});
  for (int count = dice.between(1, 3); count > 0; --count) {
    BadRecord kind = BadRecord::throws;
    if (plan.has_small_messages && !dice.one_in(4))
      kind = plan.has_output && dice.one_in(2) ? BadRecord::large_output : BadRecord::large_state;
    add_bad_record(dice, plan, kind);
  }
  if (plan.has_timers && plan.on_bad_record >= BadRecordPolicy::skip)
    add_bad_record(dice, plan, BadRecord::timer_throws);
}

void add_commit_hook(Plan& plan) {
  Dice dice(plan.seed, "commit hook");
  if (!dice.one_in(12)) return;
  // Each failure drops the fetched input. Under a consumer quota, that would leave a backlog too
  // little bandwidth to be folded within a run.
  const bool is_flaky = dice.one_in(2) && !has_fault(plan, FaultKind::consumer_quota);
  add_fault(dice, plan, is_flaky ? FaultKind::flaky_hook : FaultKind::failing_hook, 0, 10'000);
}

void add_partition(Plan& plan) {
  Dice dice(plan.seed, "added partition");
  if (!dice.one_in(15)) return;
  plan.adds_partition = true;
  if (dice.one_in(4)) plan.safety.on_added_partitions = fencing::AddedPartitions::warn;
  const Duration delay = milliseconds(dice.pick(std::array{0, 4'000}));
  add_fault(dice, plan, FaultKind::grow_topic, 2'000, 12'000).duration = delay;
}

void add_snapshot_loss(Plan& plan) {
  Dice dice(plan.seed, "lost snapshots");
  if (!dice.one_in(12)) return;
  const FaultKind kind = dice.pick(
      std::array{FaultKind::retention, FaultKind::stray_tombstone, FaultKind::stray_tombstone});
  Fault& fault = add_fault(dice, plan, kind, 2'000, 14'000);
  fault.topic = snapshot_topic;
  if (kind == FaultKind::retention) fault.duration = milliseconds(dice.between(1'000, 3'000));
}

Epilogue draw_epilogue(const Plan& plan) {
  Dice dice(plan.seed, "epilogue");
  const bool may_be_blocked =
      has_fault(plan, FaultKind::bad_record) || has_fault(plan, FaultKind::failing_hook);
  if (dice.one_in(30) && !plan.expires_offsets && !plan.expires_ids && !may_be_blocked)
    return Epilogue::idleness;
  if (dice.one_in(100)) return Epilogue::no_coordinator;
  if (dice.one_in(100)) return Epilogue::blocked_recovery;
  const bool has_cause =
      plan.adds_partition || has_fault(plan, FaultKind::lose_tail, snapshot_topic) ||
      has_fault(plan, FaultKind::retention) || has_fault(plan, FaultKind::stray_tombstone);
  if (has_cause || dice.one_in(15)) return Epilogue::restart;
  if (may_be_blocked || has_fault(plan, FaultKind::lose_tail, input_topic)) return Epilogue::none;
  if (plan.expires_offsets) return Epilogue::long_stop;
  // The snapshots must still show how far the input was folded.
  return !plan.compacts && dice.one_in(15) ? Epilogue::old_offset : Epilogue::none;
}

// The journal is ordered by the workers' clocks, and brokers expire producers by their timestamps.
bool tolerates_wrong_clocks(const Plan& plan) {
  return !has_journal(plan) && !plan.has_quotas && !plan.expires_ids;
}

// A fold with a context runs in its own time mode. Any other gives the same result in both.
void add_time(Plan& plan, const Workload& workload) {
  Dice dice(plan.seed, "time");
  plan.time = time_policy_of(workload).value();
  plan.time.idle_ms.reset();
  if (plan.has_timers && !workload.context_fold && !plan.time.is_event_time && dice.one_in(2))
    plan.time = {true, dice.pick(std::array{0, 700}), dice.pick(std::array{2, 3, 5})};
  if (plan.has_timers && dice.one_in(2)) {
    Fault& fault = add_fault(dice, plan, FaultKind::upstream_transaction, 0, 10'000);
    fault.duration = milliseconds(dice.between(1'000, 8'000));
  }
  if (!tolerates_wrong_clocks(plan)) return;
  const bool may_drop_input = plan.on_bad_record >= BadRecordPolicy::skip;
  if (!dice.one_in(plan.time.is_event_time || may_drop_input ? 2 : 30)) return;
  Fault& fault = add_fault(
      dice, plan, dice.one_in(4) ? FaultKind::shift_clock : FaultKind::clock_ahead, 0, 10'000);
  fault.duration = milliseconds(dice.between(1'000, 8'000));
  fault.process = worker_name(dice.between(0, plan.workers - 1));
}

// With one kind of damage to the logs in a run, each alarm has one possible cause.
bool tolerates_deletion(const Plan& plan) {
  return !plan.expires_offsets && !plan.adds_partition && plan.epilogue <= Epilogue::restart &&
         std::ranges::none_of(plan.faults, [](const Fault& it) {
           return destroys_data(it.kind) || it.kind >= FaultKind::bad_record;
         });
}

// Adapts the fault and the plan to each other. Returns false if the checkers cannot judge the two
// together.
bool admit(Plan& plan, Fault& fault, bool needs_all_input) {
  switch (fault.kind) {
    case FaultKind::clock_ahead:
    case FaultKind::shift_clock:
      return tolerates_wrong_clocks(plan);
    case FaultKind::quota:
      if (plan.has_quotas || plan.expires_ids || has_fault(plan, FaultKind::clock_ahead) ||
          has_fault(plan, FaultKind::shift_clock))
        return false;
      plan.has_quotas = true;
      return true;
    case FaultKind::grow_topic:  // the input's growth is a condition, and an output's moves its
                                 // keys
      fault.topic = snapshot_topic;
      return !plan.adds_partition && !has_fault(plan, FaultKind::delete_topic);
    case FaultKind::limit_batches:
      if (fault.topic == input_topic) fault.topic = snapshot_topic;
      plan.has_small_messages = true;
      return true;
    case FaultKind::delete_records:  // Kafka refuses that for a compacted topic
      fault.topic = input_topic;
      [[fallthrough]];
    case FaultKind::delete_topic:
      if (!tolerates_deletion(plan) || (needs_all_input && fault.topic != output_topic))
        return false;
      fault.partition = fault.choice % plan.partitions;
      fault.choice = 0;  // the topic returns with all its partitions
      plan.epilogue = Epilogue::restart;
      return true;
    default:
      return true;
  }
}

// Half of the seeds also get the faults that every workload gets. A lost tail is among the aimed
// ones.
void add_common_faults(Plan& plan, bool needs_all_input) {
  if (Dice(plan.seed, "common faults").one_in(2)) return;
  std::vector<std::string> topics{input_topic, snapshot_topic};
  if (plan.has_output) topics.emplace_back(output_topic);
  Script drawn{plan.seed};
  draw_faults(drawn, FaultKind::delete_topic, script_of(plan).processes, topics);
  for (Fault& it : drawn.faults)
    if (admit(plan, it, needs_all_input)) append_faults(plan, {it});
}

}  // namespace

Result<fencing::TimePolicy> time_policy_of(const Workload& workload) {
  fencing::ProcessorOptions options{input_topic, snapshot_topic, workload.settings};
  options.event_time = workload.event_time;
  fencing::PartitionTaskOptions task;
  task.on_timer = workload.on_timer;
  if (const Result<void> resolved = fencing::resolve_steps(options, task); !resolved)
    return resolved.error();
  return task.time;
}

void add_conditions(Plan& plan, const Workload& workload) {
  // Once input that was folded is gone, the order of records and timers has no reference.
  const bool needs_time = workload.context_fold || time_policy_of(workload)->is_event_time;
  if (needs_time)
    std::erase_if(plan.faults, [](const Fault& it) {
      return it.kind == FaultKind::lose_tail && it.topic == input_topic;
    });
  const bool loses_input = has_fault(plan, FaultKind::lose_tail, input_topic);
  Dice dice(plan.seed, "output");
  plan.has_output = dice.one_in(4);
  plan.has_timers = plan.has_output && dice.one_in(2) && !loses_input;
  if (needs_time) plan.has_output = plan.has_timers = true;
  plan.mostly_looks_up = plan.has_output && Dice(plan.seed, "lookups").one_in(3);
  plan.has_workload_timers = workload.on_timer != nullptr;
  if (plan.has_output) {
    plan.output_topics = {workload.output_topics.begin(), workload.output_topics.end()};
    plan.output_topics.insert(output_topic);
  }
  add_size_limits(plan);
  add_commit_hook(plan);
  if (!loses_input) add_bad_records(plan);
  // The checkers of these need the group's offset.
  if (!plan.expires_offsets) {
    add_partition(plan);
    add_snapshot_loss(plan);
  }
  plan.epilogue = draw_epilogue(plan);
  // Without the group's offset, only an exact copy tells which output has been written.
  const bool loses_offset =
      plan.expires_offsets ||
      (plan.has_output && (loses_input || plan.epilogue == Epilogue::old_offset));
  if (loses_offset || Dice(plan.seed, "exact copy").one_in(8))
    plan.safety.on_missing_offset = fencing::OffsetReset::earliest;
  add_time(plan, workload);
  add_common_faults(plan, needs_time);
}

void remove_size_limits(Plan& plan) {
  plan.has_quotas = plan.has_small_messages = false;
  std::erase_if(plan.faults, [](const Fault& it) {
    return it.kind == FaultKind::producer_quota || it.kind == FaultKind::consumer_quota ||
           it.kind == FaultKind::quota || it.kind == FaultKind::limit_batches ||
           (it.kind == FaultKind::bad_record && it.choice != static_cast<int>(BadRecord::throws));
  });
}

}  // namespace fencepost::simulation

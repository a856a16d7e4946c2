#include "tools/simulation/workloads/processor/driver.h"

#include <algorithm>

namespace fencepost::simulation {

Driver::Driver(const Plan& plan, const SimulationOptions& options)
    : context_{plan, options},
      outputs_(context_),
      input_(context_),
      operator_(context_, checkers_),
      fleet_(context_, operator_),
      faults_{context_, fleet_.sink(), operator_, input_, checkers_, outputs_} {
  const int partitions =
      plan.partitions + (has_fault(plan, FaultKind::grow_topic, input_topic) ? 1 : 0);
  for (int partition = 0; partition < partitions; ++partition)
    checkers_.emplace_back(context_, partition, outputs_);
  injector().set_hooks({std::bind_front(&FleetFaults::begin, &faults_),
                        std::bind_front(&FleetFaults::note_loss, &faults_)});
  context_.supervisor.watch_steps([this] {
    for (StateChecker& checker : checkers_) checker.update();
  });
}

bool Driver::run_until(const std::function<bool()>& is_done, Duration timeout) {
  return context_.supervisor.run_until(
      [&] {
        tick();
        return !context_.findings.is_over && is_done();
      },
      timeout);
}

bool Driver::wait(Duration duration) {
  run_until([] { return false; }, duration);
  return !context_.findings.is_over;
}

bool Driver::require(const std::function<bool()>& is_done, const std::string& failure) {
  // Under a quota, each takeover of the backlog's state takes half a minute.
  Duration timeout = liveness_timeout * (context_.plan.has_quotas ? 4 : 1);
  while (timeout > Duration()) {
    const std::int64_t setbacks = fleet_.sink().setbacks();
    if (run_until(is_done, timeout)) return true;
    // A flaky sink stays flaky, and the Processor promises to wait a second after each error.
    timeout = std::chrono::seconds(fleet_.sink().setbacks() - setbacks);
    if (timeout > Duration()) context_.findings.reach("flush: a flaky sink needed more time");
  }
  judge_standstill(failure);
  return false;
}

bool Driver::feed_and_catch_up(const std::string& failure) {
  input_.feed_some();
  fed_at_ms_ = context_.now_ms();
  return require([this] { return is_caught_up_; }, failure);
}

bool Driver::shut_down() {
  if (run_until([this] { return fleet_.shut_down(); }, liveness_timeout)) return true;
  context_.findings.violate("a worker does not end after stop()");
  return false;
}

void Driver::tick() {
  outputs_.update();
  check_offsets();
  operator_.supervise();
  fleet_.check_revocations();
  fleet_.health().begin_tick();
  for (const std::string& it : context_.script.processes) fleet_.health().observe(it, input_topic);
  lagging_ = operator_.open_incident();
  for (const StateChecker& checker : checkers_)
    if (lagging_.empty()) lagging_ = lag_of(checker);
  is_caught_up_ = lagging_.empty() && input_.is_idle();
}

void Driver::check_offsets() {
  std::vector<std::int64_t> offsets(checkers_.size(), -1);
  std::set<int> pending;
  const std::vector<minibroker::GroupState> groups = context_.cluster.groups();
  for (const minibroker::GroupState& group : groups)
    for (const minibroker::CommittedOffset& it : group.offsets)
      if (it.is_pending)
        pending.insert(it.partition);
      else
        offsets.at(static_cast<std::size_t>(it.partition)) = it.offset;
  // A coordinator that is cut off still lists the group, with the offsets that it had.
  const bool has_deposed = std::ranges::any_of(groups, [&groups](const minibroker::GroupState& it) {
    return std::ranges::count(groups, it.group_id, &minibroker::GroupState::group_id) > 1;
  });
  for (StateChecker& checker : checkers_) {
    const std::int64_t offset = offsets[static_cast<std::size_t>(checker.partition())];
    checker.check_offset(offset,
                         offset >= 0 && !pending.contains(checker.partition()) && !has_deposed);
    if (has_commit_hook(context_.plan) &&
        offset > fleet_.sink().accepted_offset(checker.partition()))
      context_.findings.violate(
          fmt::format("{}-{}: offset {} is committed, but no commit hook succeeded for it",
                      input_topic, checker.partition(), offset));
  }
}

// A partition that cannot proceed must get up to its obstacle, and name it in the status.
std::string Driver::lag_of(const StateChecker& checker) {
  const int partition = checker.partition();
  const auto is_reported = [&](const auto& predicate) {
    const std::vector<fencing::PartitionStatus> reports = fleet_.status_of(partition);
    return std::ranges::any_of(reports, predicate);
  };
  if (fleet_.sink().is_failing(partition) && is_reported([](const auto& it) {
        return it.last_cause == fencing::EventCause::commit_hook_failed;
      }))
    return {};
  if (context_.policies.on_bad_record == fencing::BadRecordPolicy::pause) {
    const std::vector<const protocol::Record*> bad = checker.bad_records();
    if (!bad.empty() && checker.has_committed_input_before(bad.front()->offset) &&
        is_reported([](const auto& it) { return it.phase == fencing::PartitionPhase::paused; }))
      return {};
  }
  return checker.lag(fed_at_ms_);
}

// In the classic protocol, a static member returns without a rebalance. If it is the leader, it is
// not told which partitions the current assignment covers.
bool Driver::is_added_partition_orphaned() {
  const Plan& plan = context_.plan;
  return plan.has_static_members && plan.protocol != "consumer" &&
         context_.input_partitions > plan.partitions && fleet_.status_of(plan.partitions).empty() &&
         std::all_of(checkers_.begin(), checkers_.end() - 1,
                     [this](const StateChecker& it) { return lag_of(it).empty(); });
}

// Empty if Kafka has done nothing that can hold that partition up.
std::string Driver::excuse_for_standstill(StateChecker& checker) {
  const int partition = checker.partition();
  if (partition == context_.plan.partitions && is_added_partition_orphaned())
    return "a static leader that restarts overlooks an added partition";
  for (const HangingTransaction& it : hanging_transactions(context_.cluster))
    if (it.partition == checker.snapshots().partition() && checker.snapshots().has_lost_records())
      return "a transaction hangs because all replicas lost its marker";
  if (checker.has_all_input() && !context_.offset_defect(partition).empty())
    return context_.offset_defect(partition);
  return context_.broker_defect(partition);
}

// Each partition that is behind or stalled needs an excuse of its own. Only a bad record that
// stops the workers holds up the other partitions too.
void Driver::judge_standstill(const std::string& failure) {
  if (context_.findings.is_over) return;
  context_.supervisor.look_for_hanging_transactions();
  std::string cause;
  std::string lag = lagging_;
  const int blocker = operator_.incident_partition();
  for (StateChecker& it : checkers_) {
    const bool is_stalled =
        !fleet_.sink().is_failing(it.partition()) &&  // lag_of() judges that planned stall
        std::ranges::count(fleet_.status_of(it.partition()), fencing::PartitionPhase::stalled,
                           &fencing::PartitionStatus::phase) > 0;
    if (blocker >= 0 ? it.partition() != blocker : !is_stalled && lag_of(it).empty()) continue;
    cause = excuse_for_standstill(it);
    if (!cause.empty()) continue;
    if (blocker < 0) lag = lag_of(it);
    break;
  }
  context_.findings.report_wrong_state(failure + (lag.empty() ? "" : ": " + lag), cause);
}

}  // namespace fencepost::simulation

#include "tools/simulation/workloads/processor/checkers/operator.h"

#include <algorithm>

namespace fencepost::simulation {

namespace {

using fencing::BadRecordPolicy;
using fencing::EventAction;
using fencing::EventCause;
using fencing::OffsetReset;
using fencing::ProcessorEvent;

constexpr const char* mismatch_path = "takeover: checksum mismatch refused";
constexpr const char* moved_key_path = "policy: input after an added partition held back";
constexpr const char* stop_path = "bad record: worker stopped";
constexpr const char* denied_path = "exit: access denied";
constexpr const char* missing_topic_path = "exit: topic missing";
constexpr const char* timeout_path = "takeover: given up after recovery_timeout";

// Whether the leader's log ends with a committed value of a key whose later tombstone it lacks.
bool has_revived_key(const minibroker::Cluster& cluster, const LogHistory& history) {
  LogHistory current(history.partition());
  current.update(cluster);
  std::set<std::int64_t> present;
  for (const LogHistory::Entry& it : current.entries()) present.insert(it.record.offset);
  struct Key {
    bool is_in_log = false;
    bool is_deleted = false;
  };
  std::map<std::string_view, Key> keys;
  for (const LogHistory::Entry& it : history.entries()) {
    if (it.fate != LogHistory::Fate::committed || it.lost_before != SIZE_MAX || !it.record.key)
      continue;
    Key& key = keys[it.record.key->text()];
    key.is_deleted = !it.record.value;
    if (present.contains(it.record.offset)) key.is_in_log = !key.is_deleted;
  }
  return std::ranges::any_of(
      keys, [](const auto& it) { return it.second.is_in_log && it.second.is_deleted; });
}

// Notes the paths that show only in a worker's events.
void note_paths(Findings& findings, const ProcessorEvent& event) {
  const EventCause cause = event.cause;
  const EventAction action = event.action;
  findings.reach("takeover: waited for an open transaction", cause == EventCause::open_transaction);
  findings.reach("takeover: waited for an unstable offset", cause == EventCause::unstable_offset);
  findings.reach("takeover: outlasted delete.retention.ms and was repeated",
                 cause == EventCause::slow_recovery);
  findings.reach("takeover: the offset lags the snapshots", cause == EventCause::offset_behind);
  findings.reach("reader: stale leader recognized", cause == EventCause::stale_leader);
  findings.reach("fence: flush at revocation refused",
                 action == EventAction::given_up && cause == EventCause::flush_fenced);
  findings.reach("policy: continued without an offset after a refusal",
                 action == EventAction::resumed && cause == EventCause::missing_offset);
  findings.reach("policy: continued after data loss and a refusal",
                 action == EventAction::resumed && cause != EventCause::missing_offset);
  findings.reach("policy: deleted input reported", cause == EventCause::offset_out_of_range);
  findings.reach("policy: recreated input reported", cause == EventCause::recreated_input);
  findings.reach("policy: recreated snapshot topic reported",
                 cause == EventCause::recreated_snapshots);
  findings.reach("policy: added partition reported", cause == EventCause::added_partitions);
  findings.reach("policy: added partition refused",
                 action == EventAction::refused && cause == EventCause::added_partitions);
  findings.reach("bad record: refused by a topic",
                 cause == EventCause::write_refused && event.offset >= 0);
  findings.reach("bad record: a timer",
                 cause == EventCause::timer_failed && action != EventAction::blocked);
  findings.reach("fold: a record waits for its dependency",
                 action == EventAction::blocked && event.offset >= 0);
  findings.reach("fold: a timer waits for its dependency",
                 action == EventAction::blocked && event.offset < 0);
  findings.reach("bad record: partition paused", action == EventAction::paused);
  findings.reach("bad record: skipped", action == EventAction::skipped);
  findings.reach("bad record: written as a dead letter", action == EventAction::dead_lettered);
  findings.reach("flush: waited for a wrong clock", cause == EventCause::timestamp_refused);
  findings.reach("flush: rolled back for the commit hook", cause == EventCause::commit_hook_failed);
}

}  // namespace

bool is_stopped_by_cluster(const ProcessorEvent& stop, const Error& error) {
  constexpr std::array causes{EventCause::group_failed, EventCause::lookup_failed,
                              EventCause::fetch_failed, EventCause::takeover_failed,
                              EventCause::flush_failed, EventCause::not_compacted};
  return error.kind == ErrorKind::refused && std::ranges::count(causes, stop.cause) > 0;
}

Operator::Operator(Context& context, std::vector<StateChecker>& checkers)
    : context_(context), checkers_(checkers) {
  note_paths(context.findings, {});
  for (const char* path :
       {mismatch_path, moved_key_path, stop_path, timeout_path, denied_path, missing_topic_path})
    context.findings.reach(path, false);
}

void Operator::judge_event(int worker, const Policies& policies, const ProcessorEvent& event) {
  const std::string line = to_string(event);
  note_paths(context_.findings, event);
  if (event.cause == EventCause::added_partitions) {
    judge_added_partition(worker, line);
    if (policies.safety.on_added_partitions == fencing::AddedPartitions::refuse &&
        had_state_at_growth_)
      context_.findings.violate(worker_name(worker) + " must refuse, but only warns: " + line);
  } else if (event.cause == EventCause::checksum_mismatch) {
    StateChecker* checker = judge_mismatch(worker, event);
    if (policies.safety.on_data_loss == OffsetReset::refuse)
      context_.findings.violate(worker_name(worker) + " must refuse, but only warns: " + line);
    else if (checker != nullptr)
      checker->excuse();
  } else if (event.action == EventAction::resumed && note_data_loss(event)) {
    if (policies.safety.on_data_loss == OffsetReset::refuse)
      context_.findings.violate(worker_name(worker) + " must refuse, but only warns: " + line);
    checkers_.at(static_cast<std::size_t>(event.partition)).excuse();
  } else if (event.action == EventAction::unverified) {
    for (StateChecker& it : checkers_)
      if (it.may_lack_snapshots() && it.partition() == event.partition) it.excuse();
  }
}

void Operator::judge_exit(int worker, const Policies& policies, const ProcessorEvent& stop,
                          const Error& error, bool is_instance_fenced) {
  const std::string& text = error.text;
  Findings& findings = context_.findings;
  fencing::SafetyPolicy& safety = context_.policies.safety;
  context_.trace(worker_name(worker) + "  exits: " + text);
  note_paths(findings, stop);
  if (stop.cause == EventCause::checksum_mismatch) {
    findings.reach(mismatch_path, judge_mismatch(worker, stop) != nullptr);
    safety.on_data_loss = OffsetReset::earliest;
  } else if (stop.cause == EventCause::added_partitions &&
             policies.safety.on_added_partitions == fencing::AddedPartitions::refuse) {
    judge_added_partition(worker, text);
    safety.on_added_partitions = fencing::AddedPartitions::warn;
  } else if (stop.cause == EventCause::missing_offset) {
    judge_missing_offset(worker, stop.partition, text);
  } else if ((expects_truncation_ && stop.cause == EventCause::truncated_log) ||
             note_data_loss(stop)) {
    safety.on_data_loss = OffsetReset::earliest;
  } else if (is_instance_fenced && stop.cause == EventCause::group_failed) {
    findings.permitted.insert("a late join request fences a static member, which restarts");
  } else if (policies.recovery_timeout && stop.action == EventAction::timed_out) {
    findings.reach(timeout_path);
    recovery_failure_ = stop;
  } else if (policies.on_bad_record == BadRecordPolicy::stop && note_bad_record(stop)) {
    findings.reach(stop_path);
  } else if (context_.supervisor.injector().has_denied_access() &&
             is_stopped_by_cluster(stop, error)) {
    findings.reach(denied_path);
  } else if (!deleted_topic_.empty() &&
             (is_stopped_by_cluster(stop, error) ||
              (deleted_topic_ == output_topic && stop.cause == EventCause::write_refused))) {
    findings.reach(missing_topic_path);
  } else if (!expects_retention_ || stop.cause != EventCause::not_compacted) {
    findings.violate(worker_name(worker) + " exits: " + text);
  }
  context_.has_relaxed_policy |= safety != fencing::SafetyPolicy();
}

// Returns whether the event reports a deletion that has happened.
bool Operator::note_data_loss(const ProcessorEvent& event) {
  if (event.cause == EventCause::offset_out_of_range)
    return checkers_.at(static_cast<std::size_t>(event.partition)).may_lack_input();
  const bool is_true =
      (event.cause == EventCause::recreated_input && deleted_topic_ == input_topic) ||
      (event.cause == EventCause::recreated_snapshots && deleted_topic_ == snapshot_topic);
  if (is_true) recreation_witnesses_.clear();
  return is_true;
}

// Returns the partition's checker if the alarm has a cause.
StateChecker* Operator::judge_mismatch(int worker, const ProcessorEvent& event) {
  for (StateChecker& it : checkers_) {
    if (it.partition() != event.partition) continue;
    if (!it.may_lack_snapshots()) {
      if (context_.plan.replicas > 1 && has_revived_key(context_.cluster, it.snapshots()))
        context_.findings.broker_defects.note("a replica misses a tombstone (delete.retention.ms)",
                                              to_string(it.snapshots().partition()));
      break;
    }
    mismatches_.insert(it.partition());
    return &it;
  }
  context_.report_wrong_state(event.partition,
                              worker_name(worker) + " raises a false alarm: " + to_string(event));
  return nullptr;
}

void Operator::judge_added_partition(int worker, const std::string& text) {
  added_partition_witnesses_.clear();
  if (!expects_added_partition_)
    context_.findings.violate(worker_name(worker) + " raises a false alarm: " + text);
}

void Operator::judge_missing_offset(int worker, int partition, const std::string& text) {
  if (!context_.offset_defect(partition).empty())
    context_.findings.end_as_permitted(context_.offset_defect(partition));
  else if (context_.plan.expires_offsets &&
           checkers_.at(static_cast<std::size_t>(partition)).snapshots().has_lost_records())
    context_.findings.end_as_permitted("all replicas lost the copy of an offset that has expired");
  else  // a dropped marker can lose the first offset
    context_.report_wrong_state(partition, worker_name(worker) + " exits: " + text);
}

// Returns whether the event names a bad record by its partition, offset and key.
bool Operator::note_bad_record(const ProcessorEvent& event) {
  for (const StateChecker& checker : checkers_) {
    for (const protocol::Record* it : checker.bad_records()) {
      if (event.partition != checker.partition() || event.offset != it->offset ||
          event.key != it->key->text())
        continue;
      if (!stopped_at_) stopped_at_ = BadOffset{checker.partition(), it->offset};
      return true;
    }
  }
  return false;
}

// A coordinator that is cut off does not know the new partition, and its successor may commit.
void Operator::look_for_moved_keys() {
  if (!had_state_at_growth_ ||
      context_.policies.safety.on_added_partitions != fencing::AddedPartitions::refuse)
    return;
  if (misses_added_partition() && !checkers_.back().committed_state().empty())
    context_.findings.violate("an added partition is folded against the policy");
  if (context_.plan.replicas > 1) return;
  for (const auto& [partition, end] : ends_at_growth_) {
    StateChecker& checker = checkers_.at(static_cast<std::size_t>(partition));
    for (const LogHistory::Entry& it : checker.input().entries()) {
      if (it.fate != LogHistory::Fate::committed || it.record.offset < end) continue;
      context_.findings.reach(moved_key_path);
      if (it.record.offset < checker.committed_offset() && !checker.input().has_lost_records())
        context_.findings.violate(fmt::format(
            "{}-{}: the record at offset {} is committed, although its key may have moved",
            input_topic, partition, it.record.offset));
    }
  }
}

void Operator::supervise() {
  look_for_moved_keys();
  if (!stopped_at_ || !checkers_.at(static_cast<std::size_t>(stopped_at_->partition))
                           .has_committed_input_before(stopped_at_->offset))
    return;
  stopped_at_.reset();
  context_.policies.on_bad_record = BadRecordPolicy::skip;
}

std::string Operator::open_incident() const {
  if (!stopped_at_) return {};
  return fmt::format(
      "a worker stopped at offset {} of {}-{} without committing the input before it",
      stopped_at_->offset, input_topic, stopped_at_->partition);
}

void Operator::expect_added_partition() {
  expects_added_partition_ = true;
  for (const StateChecker& it : checkers_)
    if (it.committed_offset() >= 0) added_partition_witnesses_.insert(it.partition());
  had_state_at_growth_ = std::ranges::any_of(checkers_, [this](const StateChecker& it) {
    return it.has_offset_with_state() && has_intact_offset({it.partition()});
  });
}

void Operator::note_added_partition() {
  for (StateChecker& it : checkers_) ends_at_growth_[it.partition()] = it.input().end_offset();
}

void Operator::expect_deletion(const std::string& topic) {
  deleted_topic_ = topic;
  // A reader that meets the new log before the new topic id sees that its records are gone.
  expects_truncation_ = topic != output_topic;
  recreation_witnesses_.clear();
  for (const StateChecker& it : checkers_)
    if (topic != output_topic && it.committed_offset() >= 0 && !it.committed_state().empty())
      recreation_witnesses_.insert(it.partition());
}

bool Operator::has_intact_offset(const std::set<int>& partitions) const {
  return std::ranges::any_of(partitions, [this](int it) {
    return context_.offset_defect(it).empty() && context_.broker_defect(it).empty();
  });
}

bool Operator::misses_recreation() const {
  return has_intact_offset(recreation_witnesses_);
}

bool Operator::misses_added_partition() const {
  return has_intact_offset(added_partition_witnesses_);
}

}  // namespace fencepost::simulation

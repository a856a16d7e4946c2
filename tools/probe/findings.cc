#include "tools/probe/findings.h"

#include <vector>

#include "client/admin/partitions.h"
#include "tools/cli/exit_code.h"
#include "tools/probe/group_summary.h"

namespace fencepost::tools::txn {

namespace {

// `replicas` are those of the partitions that the failed check depends on.
void add_gap_findings(const Error& gap, const std::string& group,
                      const std::vector<client::PartitionReplicas>& replicas,
                      ProbeFindings& findings) {
  if (!is_retriable(gap)) {
    findings.insert({FindingCause::check_incomplete, group});
    return;
  }
  bool is_explained = false;
  for (const client::PartitionReplicas& it : replicas) {
    if (it.leader_id) continue;
    findings.insert({FindingCause::no_leader, group, it.partition});
    is_explained = true;
  }
  if (!is_explained) findings.insert({FindingCause::broker_unavailable, group});
}

FindingCause blocker_cause(const client::GroupBlocker& blocker) {
  if (!blocker.transaction || !blocker.transaction->is_certain)
    return FindingCause::unchecked_transaction;
  if (is_hanging(*blocker.transaction)) return FindingCause::hanging_transaction;
  return blocker.pace && blocker.pace->pace() >= client::Pace::late
             ? FindingCause::late_transaction
             : FindingCause::idle_transaction;
}

// A share group continues at the log start by itself. A running consumer that has read everything
// stays before the last marker, until retention deletes that too.
bool needs_reset(const GroupCheck& check, const client::PartitionLag& lag) {
  if (lag.verdict != client::LagVerdict::offset_out_of_range || !lag.bounds) return false;
  if (lag.committed_offset > lag.bounds->high_watermark) return true;
  return !check.lag.share && !(lag.committed_offset == lag.bounds->high_watermark - 1 &&
                               check.owners.contains(lag.partition));
}

// A partition that waits for replicas or for a transaction is not blamed on its consumer too.
void add_group_findings(const GroupCheck& check, ProbeFindings& findings) {
  const std::string& group = check.description.group;
  for (const Error& gap : lag_gaps(check.lag))
    add_gap_findings(gap, group, check.replicas, findings);
  for (const auto& entry : check.missing_replicas)
    findings.insert({FindingCause::waiting_for_replicas, group, entry.second});
  for (const client::GroupBlocker& blocker : check.lag.blocking.blockers) {
    if (blocker.is_on_schedule()) continue;
    const FindingCause cause = blocker_cause(blocker);
    for (const TopicPartition& it : blocker.blocked)
      if (cause == FindingCause::hanging_transaction || !check.missing_replicas.contains(it))
        findings.insert({cause, group, it});
  }
  for (const client::PartitionLag& it : check.lag.partitions) {
    const bool is_stuck = check.watch && !it.is_blocked &&
                          !check.missing_replicas.contains(it.partition) &&
                          check.watch->trends.at(it.partition).trend == client::Trend::stuck;
    if (it.hanging_transactions > 0)
      findings.insert({FindingCause::hanging_transaction, group, it.partition});
    else if (it.verdict == client::LagVerdict::share_window_full)
      findings.insert({FindingCause::share_window_full, group, it.partition});
    else if (it.verdict == client::LagVerdict::only_aborts)
      findings.insert({FindingCause::only_aborts, group, it.partition});
    else if (needs_reset(check, it))
      findings.insert({FindingCause::offset_out_of_range, group, it.partition});
    else if (is_stuck && it.verdict == client::LagVerdict::no_member)
      findings.insert({FindingCause::no_member, group, it.partition});
    else if (is_stuck)
      findings.insert({FindingCause::stuck, group, it.partition});
  }
  if (check.watch && check.watch->rebalances.is_rebalancing_repeatedly())
    findings.insert({FindingCause::rebalancing, group});
}

}  // namespace

ProbeFindings findings_of(const GroupChecks& checks) {
  ProbeFindings findings;
  const std::vector<client::PartitionReplicas> offline =
      checks.survey.at_least(client::ReplicaState::no_leader, client::offsets_log_topic);
  for (const Error& gap : checks.gaps) add_gap_findings(gap, "", offline, findings);
  for (const GroupCheck& check : checks.groups) add_group_findings(check, findings);
  return findings;
}

FindingCause failure_cause(const Error& error) {
  return is_retriable(error) ? FindingCause::cluster_unreachable : FindingCause::check_incomplete;
}

int groups_exit_code(const GroupChecks& checks) {
  const ProbeFindings findings = findings_of(checks);
  if (findings.empty()) return exit_held;
  const bool are_all_gaps = findings.rbegin()->cause <= FindingCause::check_incomplete;
  const bool may_pass = findings.begin()->cause < FindingCause::check_incomplete;
  return are_all_gaps && may_pass ? exit_unreachable : exit_not_held;
}

const char* cause_code(FindingCause cause) {
  switch (cause) {
    case FindingCause::cluster_unreachable:
      return "cluster_unreachable";
    case FindingCause::broker_unavailable:
      return "broker_unavailable";
    case FindingCause::no_leader:
      return "no_leader";
    case FindingCause::hanging_transaction:
      return "hanging_transaction";
    case FindingCause::unchecked_transaction:
      return "unchecked_transaction";
    case FindingCause::late_transaction:
      return "late_transaction";
    case FindingCause::idle_transaction:
      return "idle_transaction";
    case FindingCause::waiting_for_replicas:
      return "waiting_for_replicas";
    case FindingCause::share_window_full:
      return "share_window_full";
    case FindingCause::only_aborts:
      return "only_aborts";
    case FindingCause::offset_out_of_range:
      return "offset_out_of_range";
    case FindingCause::stuck:
      return "stuck";
    case FindingCause::no_member:
      return "no_member";
    case FindingCause::rebalancing:
      return "rebalancing";
    case FindingCause::check_incomplete:
      break;
  }
  return "check_incomplete";
}

}  // namespace fencepost::tools::txn

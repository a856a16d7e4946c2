#include "tools/probe/blocker_report.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "client/admin/concurrently.h"
#include "client/admin/decision.h"
#include "client/admin/lag_verdict.h"
#include "client/admin/open_transaction.h"
#include "protocol/messages/list_partition_reassignments.h"
#include "tools/probe/delivery_advice.h"
#include "tools/probe/group_summary.h"
#include "tools/probe/replica_verdict.h"
#include "tools/probe/reset_advice.h"
#include "tools/txn/suggested_commands.h"
#include "tools/txn/summaries.h"
#include "tools/txn/two_phase.h"

namespace fencepost::tools::txn {

namespace {

using BlockerFacts = std::vector<std::pair<std::string, std::string>>;

std::string transaction_identity(const client::HangingTransaction& it) {
  return fmt::format("{} (producer id {}, epoch {}), open on {} since offset {}",
                     it.transactional_id.value_or("unknown transactional.id"),
                     it.producer.producer_id, it.producer.producer_epoch, to_string(it.partition),
                     it.producer.current_txn_start_offset);
}

std::string find_hanging_command(const ClusterOptions& connection,
                                 const TopicPartition& partition) {
  return suggested_command(
      connection, "find-hanging" + partition_options(partition) + " --max-transaction-timeout 0");
}

// `is_cut_short` says that the read limit may have hidden evidence.
BlockerFacts hanging_facts(const ClusterOptions& connection,
                           const client::HangingTransaction& hanging,
                           const client::Assessment& assessment, bool is_cut_short) {
  BlockerFacts facts{{"ends by itself", "no, it hangs: " + hanging.reason}};
  const client::Decision decision = assessment.finding.decision;
  if (is_cut_short && decision != client::Decision::committed &&
      decision != client::Decision::aborted) {
    facts.emplace_back("decision", "not known: the logs do not fit into --max-read-mib");
    facts.emplace_back("command", find_hanging_command(connection, hanging.partition));
    return facts;
  }
  facts.emplace_back("decision", decision_text(assessment.finding));
  facts.emplace_back("records at stake", record_count_text(assessment.records));
  if (needs_abort_caution(assessment))
    facts.emplace_back("caution", abort_caution(two_phase_sign(hanging)));
  if (has_no_records_left(assessment.records))
    facts.emplace_back("advice", "retention has deleted its records, so ending it loses nothing");
  else if (decision == client::Decision::unknown)
    facts.emplace_back("advice",
                       "first check in the application whether it committed: an abort discards "
                       "the records, and a marker cannot be undone");
  const Remedy remedy = remedy_for(connection, hanging, assessment, "");
  if (!remedy.command.empty()) {
    facts.emplace_back("command", remedy.command);
  } else {
    facts.emplace_back("command if committed", remedy.if_committed);
    facts.emplace_back("command if aborted", remedy.if_aborted);
  }
  return facts;
}

// The last fact is a command that needs the APIs of KIP-664.
BlockerFacts waiting_facts(const ClusterOptions& connection, const client::GroupBlocker& blocker,
                           std::int64_t now_ms) {
  if (!blocker.transaction)
    return {{"ends by itself", blocker.holds_offsets
                                   ? "unknown: __consumer_offsets could not be checked"
                                   : "unknown: the partition's producers could not be checked"},
            {"command", suggested_command(connection, "list --state Ongoing")}};
  const client::HangingTransaction& transaction = *blocker.transaction;
  if (!transaction.described)
    return {{"ends by itself", "unknown: " + transaction.reason},
            {"command", find_hanging_command(connection, transaction.partition)}};
  const auto& state = transaction.described->state;
  const std::string id = option_text("--transactional-id", state.transactional_id);
  if (state.transaction_state != "Ongoing")
    return {{"ends by itself",
             "yes, when the coordinator has written its markers; it is " + state.transaction_state},
            {"advice", "wait; if it lasts, check the leaders of the transaction's partitions"},
            {"command", suggested_command(connection, "describe" + id)}};
  const std::int64_t left_ms =
      state.transaction_start_time_ms + state.transaction_timeout_ms - now_ms;
  const std::string sign = two_phase_sign(transaction);
  // Many applications have a long timeout, so that sign alone does not withhold the command.
  const bool is_sink = state.transaction_timeout_ms == std::numeric_limits<std::int32_t>::max() ||
                       !two_phase_sign(state.transactional_id, 0).empty();
  const std::string end =
      left_ms > 0 ? fmt::format("yes, when its producer ends it or it times out in {} s",
                                (left_ms + 999) / 1000)
                  : fmt::format("yes, at the coordinator's next check; it timed out {} s ago",
                                -left_ms / 1000);
  return {{"ends by itself", end},
          {"caution", abort_caution(sign)},
          {"advice", sign.empty() ? "wait; abort it only if you know that its producer is dead and "
                                    "that no restored job will commit it"
                                  : "wait; if its job is down, restore it from its checkpoint "
                                    "before the transaction times out, which aborts it too"},
          {"command", suggested_command(connection, (is_sink ? "describe" : "abort") + id)}};
}

std::string pace_text(const client::PaceEvidence& it, bool has_watched) {
  const std::string open = "it has been open for " + span_text(it.open_ms);
  const std::string idle = open + " and idle for " + span_text(it.idle_ms);
  const std::string earlier = "earlier commits took up to " +
                              span_text(std::max<std::int64_t>(it.schedule().longest_ms, 1000));
  switch (it.pace()) {
    case client::Pace::writing:
      return "yes: " + open + ", and its producer is writing";
    case client::Pace::usual:
      return "yes: " + idle + ", and " + earlier;
    case client::Pace::late:
      return "no: " + idle + ", but " + earlier;
    case client::Pace::overdue:
      return "no: " + open + ", and its timeout is " + span_text(it.timeout_ms);
    case client::Pace::undetermined:
      break;
  }
  return fmt::format(
      "unknown: {}, and {} cannot tell a dead producer from one that commits rarely; set --watch "
      "to "
      "twice its commit interval{}",
      idle, has_watched ? "this watch" : "a single look",
      it.read_failure ? ". Its earlier commits were not read: " + it.read_failure->text : "");
}

// The producer ids of the blockers for which `txn abort --transactional-id` would refuse.
asio::awaitable<std::set<std::int64_t>> find_harmful_aborts(client::ClusterClient& cluster,
                                                            const GroupChecks* checks,
                                                            client::ReadBudget* budget) {
  std::set<std::int64_t> ids;
  std::vector<client::DescribedTransaction> transactions;
  for (const GroupCheck& check : checks->groups)
    for (const client::GroupBlocker& it : check.lag.blocking.blockers)
      if (check.lag.has_admin_apis && !it.is_on_schedule() && it.transaction &&
          it.transaction->described && !is_hanging(*it.transaction) &&
          logs_that_hold_up(checks->survey, *it.transaction).empty() &&
          ids.insert(it.transaction->producer.producer_id).second)
        transactions.push_back(*it.transaction->described);
  const auto risks = co_await client::find_all_fence_risks(cluster, transactions, budget);
  for (std::size_t i = 0; risks.ok() && i < transactions.size(); ++i)
    if ((*risks)[i].leaderless.empty() && (*risks)[i].with_earlier_records.empty())
      ids.erase(transactions[i].state.producer_id);
  co_return ids;
}

void add_blocker_rows(const client::GroupBlocker& blocker, const BlockerFacts& facts,
                      Table& table) {
  const std::string cause =
      blocker.holds_offsets
          ? "unstable offsets: a consumer cannot start on this partition"
          : "an open transaction: read_committed consumers stop at its first offset";
  const std::string identity =
      blocker.transaction ? transaction_identity(*blocker.transaction) : "unknown";
  for (const TopicPartition& partition : blocker.blocked) {
    const std::string subject = to_string(partition);
    table.rows.push_back({subject, std::string("blocked by"), cause});
    table.rows.push_back({subject, std::string("transaction"), identity});
    for (const auto& [fact, value] : facts) table.rows.push_back({subject, fact, value});
  }
}

void add_transaction_warnings(const ClusterOptions& connection, const client::GroupLag& lag,
                              Table& table) {
  const auto warn = [&](const std::string& text, const client::HangingTransaction& it) {
    table.rows.push_back({to_string(it.partition), std::string("warning"),
                          text + ": " + transaction_identity(it) + "; to see how to end it: " +
                              find_hanging_command(connection, it.partition)});
  };
  for (const client::PartitionLag& it : lag.partitions) {
    if (it.hanging_ahead)
      warn("a hanging transaction stops read_committed consumers, and this group may be at it",
           *it.hanging_ahead);
    if (it.is_beyond_transaction && !lag.share && it.bounds && it.lag > 0)
      table.rows.push_back(
          {to_string(it.partition), std::string("isolation"),
           fmt::format("the group has committed beyond the open transaction at offset {}, as "
                       "read_uncommitted consumers do; a read_committed one that was moved there "
                       "waits until the transaction ends",
                       it.bounds->last_stable_offset)});
  }
  for (const client::HangingTransaction& it : lag.hanging_in_offsets_log)
    warn("a hanging transaction stops the compaction of this log", it);
}

// Empty unless missing replicas keep the transaction open. No command would help then.
BlockerFacts held_up_facts(const client::ReplicaSurvey& survey,
                           const client::GroupBlocker& blocker) {
  if (!blocker.transaction) return {};
  const client::HangingTransaction& transaction = *blocker.transaction;
  std::vector<TopicPartition> logs;
  for (const auto& it : logs_that_hold_up(survey, transaction)) logs.push_back(it.partition);
  if (logs.empty()) return {};
  std::string end = "not before the replicas of " + abbreviated(logs) + " are back";
  if (!transaction.reason.empty())
    end = (transaction.is_certain ? "no, it hangs: " : "unknown: ") + transaction.reason;
  return {{"ends by itself", end},
          {"advice", "restore the replicas of " + abbreviated(logs) + ", and then probe again"}};
}

void add_aborted_runs(const ClusterOptions& connection, GroupCheck& check) {
  for (const client::PartitionLag& it : check.lag.partitions) {
    if (it.verdict != client::LagVerdict::share_window_full || !it.aborted_run || !it.bounds ||
        !check.lag.share)
      continue;
    const client::AbortedRun& run = *it.aborted_run;
    const auto add = [&](const std::string& fact, const std::string& value) {
      check.advice.rows.push_back({to_string(it.partition), fact, value});
    };
    const bool is_reached = position_of(it, *it.bounds) >= run.first_offset;
    const bool has_acknowledged = run.window_end > run.end_offset;
    add(is_reached ? "blocked by" : "warning",
        fmt::format("the aborted {}records at offsets {} to {}{} {} the share group's window of {} "
                    "record locks, and Kafka then delivers nothing more, at the latest once "
                    "the members restart",
                    has_acknowledged ? "and acknowledged " : "", run.first_offset,
                    run.window_end - 1, run.may_go_on ? " or further" : "",
                    is_reached ? "fill" : "can fill", check.lag.share->record_locks_max));
    const std::string raise =
        fmt::format("raise the group's share.partition.max.record.locks above {}",
                    run.window_end - run.first_offset);
    if (!is_reached) {
      add("advice", raise + ", or probe again when the members have got there");
      continue;
    }
    add("advice", raise +
                      "; or let the members acknowledge all earlier records, stop them, and "
                      "run the command with --execute in place of --dry-run");
    add("command",
        share_reset_command(connection, check.description.group, it.partition, run.end_offset));
  }
}

// For each partition, the decided transactions whose marker it has not acknowledged.
using AwaitedMarkers = std::map<TopicPartition, std::vector<std::string>>;

asio::awaitable<void> add_awaited_markers(client::ClusterClient& cluster, std::string id,
                                          AwaitedMarkers* markers) {
  const auto described = co_await client::describe_transaction(cluster, id);
  if (!described || !described->state.transaction_state.starts_with("Prepare")) co_return;
  for (const TopicPartition& it : transaction_partitions(*described))
    (*markers)[it].push_back(id + " is " + described->state.transaction_state);
}

// A leader no longer shows a transaction whose marker it has appended, so the coordinators are
// asked.
asio::awaitable<void> report_awaited_markers(client::ClusterClient& cluster, GroupChecks* checks) {
  const auto is_replicated = [](const GroupCheck& it) { return it.missing_replicas.empty(); };
  if (std::ranges::all_of(checks->groups, is_replicated)) co_return;
  client::TransactionFilter filter;
  filter.states.emplace_back("PrepareCommit");
  filter.states.emplace_back("PrepareAbort");
  const auto listed = co_await client::list_transactions(cluster, filter);
  if (!listed) co_return;
  std::vector<std::string> ids;
  for (const client::CoordinatorTransactions& coordinator : *listed)
    for (const auto& it : coordinator.transactions) ids.push_back(it.transactional_id);
  AwaitedMarkers markers;
  const client::IndexedJob job = [&](std::size_t i) {
    return add_awaited_markers(cluster, ids[i], &markers);
  };
  co_await client::run_concurrently(ids.size(), job);
  for (GroupCheck& check : checks->groups)
    for (const auto& entry : check.missing_replicas) {
      if (entry.first != entry.second) continue;
      for (const std::string& it : markers[entry.first])
        check.advice.rows.push_back({to_string(entry.first), std::string("decided transaction"),
                                     it + ", and completes when its marker is replicated"});
    }
}

// Metadata does not tell a replica that is being added from one that has fallen behind.
asio::awaitable<void> report_reassignments(client::ClusterClient& cluster, GroupChecks* checks) {
  const auto is_replicated = [](const GroupCheck& it) { return it.replicas.empty(); };
  if (std::ranges::all_of(checks->groups, is_replicated)) co_return;
  const protocol::ListPartitionReassignmentsRequest request;
  client::CallOptions call;
  call.timeout = std::chrono::seconds(2);  // The controller may be down too.
  const auto response = co_await cluster.call_any(request, call);
  if (!response) co_return;
  std::map<TopicPartition, std::vector<std::int32_t>> adding;
  for (const auto& topic : response->topics)
    for (const auto& it : topic.partitions)
      adding[{topic.name, it.partition_index}] = it.adding_replicas;
  for (GroupCheck& check : checks->groups) {
    std::map<std::int32_t, std::vector<TopicPartition>> by_broker;
    for (const client::PartitionReplicas& it : check.replicas)
      for (const std::int32_t id : adding[it.partition])
        if (std::ranges::count(it.in_sync, id) == 0) by_broker[id].push_back(it.partition);
    for (const auto& entry : by_broker)
      check.advice.rows.push_back({"broker " + std::to_string(entry.first),
                                   std::string("reassignment"),
                                   "it is being added to " + abbreviated(entry.second) +
                                       "; if that is stuck, raise the throttle or cancel it with "
                                       "kafka-reassign-partitions.sh"});
  }
}

// Hanging transactions by partition and start offset.
using HangingKey = std::pair<TopicPartition, std::int64_t>;

HangingKey hanging_key(const client::HangingTransaction& it) {
  return {it.partition, it.producer.current_txn_start_offset};
}

client::Task<std::map<HangingKey, BlockerFacts>> assess_hanging_blockers(
    client::ClusterClient& cluster, const ClusterOptions* connection, GroupChecks* checks,
    client::ReadBudget* budget) {
  std::map<HangingKey, BlockerFacts> facts;
  std::vector<client::HangingTransaction> hanging;
  for (const GroupCheck& check : checks->groups)
    for (const client::GroupBlocker& it : check.lag.blocking.blockers)
      if (it.transaction && is_hanging(*it.transaction) &&
          facts.try_emplace(hanging_key(*it.transaction)).second)
        hanging.push_back(*it.transaction);
  const auto assessed = co_await client::assess_transactions(cluster, hanging, budget);
  if (!assessed) co_return assessed.error();
  for (std::size_t i = 0; i < hanging.size(); ++i)
    facts[hanging_key(hanging[i])] =
        hanging_facts(*connection, hanging[i], (*assessed)[i], budget->has_stopped_a_read);
  co_return facts;
}

}  // namespace

client::Task<void> report_blockers(client::ClusterClient& cluster, const ClusterOptions* connection,
                                   GroupChecks* checks) {
  client::ReadBudget budget{checks->budget.bytes_left};
  const auto hanging = co_await assess_hanging_blockers(cluster, connection, checks, &budget);
  if (!hanging) co_return hanging.error();
  const std::set<std::int64_t> harmful = co_await find_harmful_aborts(cluster, checks, &budget);
  if (budget.has_stopped_a_read) checks->budget.has_stopped_a_read = true;
  for (GroupCheck& check : checks->groups) {
    std::set<std::int64_t> mentioned;  // A working producer gets one row for all its partitions.
    for (const client::GroupBlocker& it : check.lag.blocking.blockers) {
      if (const BlockerFacts facts = held_up_facts(checks->survey, it); !facts.empty()) {
        add_blocker_rows(it, facts, check.advice);
        continue;
      }
      if (it.transaction && is_hanging(*it.transaction)) {
        add_blocker_rows(it, hanging->at(hanging_key(*it.transaction)), check.advice);
        continue;
      }
      const std::string pace = it.pace ? pace_text(*it.pace, check.watch.has_value()) : "";
      if (it.transaction && it.is_on_schedule()) {
        const bool only_aborts = std::ranges::any_of(
            it.blocked, [&](const TopicPartition& own) { return check.aborted.contains(own); });
        if (!only_aborts && mentioned.insert(it.transaction->producer.producer_id).second)
          check.advice.rows.push_back(
              {"transactional.id " + it.transaction->transactional_id.value_or(""),
               std::string("on schedule"), pace});
        continue;
      }
      BlockerFacts facts = waiting_facts(*connection, it, checks->now_ms);
      if (!check.lag.has_admin_apis) {
        facts.pop_back();
      } else if (it.transaction && harmful.contains(it.transaction->producer.producer_id)) {
        facts.resize(1);
        facts.emplace_back("advice",
                           "wait; an abort could discard records of an earlier transaction, or "
                           "leave it hanging on a partition without a leader");
      }
      if (it.pace) facts.emplace(facts.begin(), "on schedule", pace);
      add_blocker_rows(it, facts, check.advice);
    }
    add_transaction_warnings(*connection, check.lag, check.advice);
    add_aborted_runs(*connection, check);
    add_delivery_advice(*connection, check);
    check.resets = reset_advice(*connection, check);
  }
  co_await report_awaited_markers(cluster, checks);
  co_await report_reassignments(cluster, checks);
  co_return Result<void>();
}

}  // namespace fencepost::tools::txn

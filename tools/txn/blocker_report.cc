#include "tools/txn/blocker_report.h"

#include <fmt/format.h>

#include <utility>
#include <vector>

#include "client/admin/decision.h"
#include "client/admin/group_blockers.h"
#include "protocol/base/terminal_text.h"
#include "tools/cli/exit_code.h"
#include "tools/txn/summaries.h"

namespace fencepost::tools::txn {

namespace {

using BlockerFacts = std::vector<std::pair<std::string, std::string>>;

std::string suggested(const ClusterOptions& connection, const std::string& arguments) {
  std::string line = "fencepost txn " + arguments;
  if (!connection.bootstrap.empty()) line += " --bootstrap " + shell_quoted(connection.bootstrap);
  if (!connection.property_file.empty())
    line += " --command-config " + shell_quoted(connection.property_file);
  if (!connection.proxy.empty()) line += " --proxy " + shell_quoted(connection.proxy);
  return line;
}

std::string partition_arguments(const TopicPartition& partition) {
  return fmt::format("--topic {} --partition {}", shell_quoted(partition.topic),
                     partition.partition);
}

bool is_hanging(const client::GroupBlocker& blocker) {
  return blocker.transaction && blocker.transaction->is_certain &&
         !blocker.transaction->reason.empty();
}

std::string blocker_identity(const client::GroupBlocker& blocker) {
  if (!blocker.transaction) return "unknown";
  const client::HangingTransaction& it = *blocker.transaction;
  return fmt::format("{} (producer id {}, epoch {}), open on {} since offset {}",
                     it.transactional_id.value_or("unknown transactional.id"),
                     it.producer.producer_id, it.producer.producer_epoch, to_string(it.partition),
                     it.producer.current_txn_start_offset);
}

BlockerFacts hanging_facts(const ClusterOptions& connection,
                           const client::HangingTransaction& hanging,
                           const client::Assessment& assessment) {
  const std::string arguments = fmt::format(
      "{} {} --start-offset {}", favors_commit(assessment.finding.decision) ? "commit" : "abort",
      partition_arguments(hanging.partition), hanging.producer.current_txn_start_offset);
  return {{"ends by itself", "no, it hangs: " + hanging.reason},
          {"decision", decision_text(assessment.finding)},
          {"records at stake", record_count_text(assessment.records)},
          {"command", suggested(connection, arguments)}};
}

BlockerFacts waiting_facts(const ClusterOptions& connection, const client::GroupBlocker& blocker,
                           std::int64_t now_ms) {
  if (!blocker.transaction)
    return {{"ends by itself", "unknown: __consumer_offsets could not be checked"},
            {"command", suggested(connection, "list --state Ongoing")}};
  const client::HangingTransaction& transaction = *blocker.transaction;
  if (!transaction.described)
    return {{"ends by itself", "unknown: " + transaction.reason},
            {"command",
             suggested(connection, "find-hanging " + partition_arguments(transaction.partition))}};
  const auto& state = transaction.described->state;
  const std::string id = "--transactional-id " + shell_quoted(state.transactional_id);
  if (state.transaction_state != "Ongoing")
    return {{"ends by itself",
             "yes, when the coordinator has written its markers; it is " + state.transaction_state},
            {"command", suggested(connection, "describe " + id)}};
  const std::int64_t left_ms =
      state.transaction_start_time_ms + state.transaction_timeout_ms - now_ms;
  return {{"ends by itself",
           left_ms > 0 ? fmt::format("yes, when its producer ends it or it times out in {} s",
                                     (left_ms + 999) / 1000)
                       : fmt::format("yes, at the coordinator's next check; it timed out {} s ago",
                                     -left_ms / 1000)},
          {"command", suggested(connection, "abort " + id)}};
}

void add_blocker_rows(const client::GroupBlocker& blocker, const BlockerFacts& facts,
                      Table& table) {
  const std::string cause =
      blocker.holds_offsets
          ? "unstable offsets: a consumer cannot start on this partition"
          : "an open transaction: read_committed consumers stop at its first offset";
  for (const TopicPartition& partition : blocker.blocked) {
    const std::string subject = to_string(partition);
    table.rows.push_back({subject, std::string("blocked by"), cause});
    table.rows.push_back({subject, std::string("transaction"), blocker_identity(blocker)});
    for (const auto& [fact, value] : facts) table.rows.push_back({subject, fact, value});
  }
}

}  // namespace

client::Task<int> report_blockers(client::ClusterClient& cluster, const ClusterOptions* connection,
                                  std::string group, std::set<TopicPartition> assigned,
                                  Table* table) {
  const auto found = co_await client::find_group_blockers(cluster, group, std::move(assigned));
  std::vector<Error> gaps;
  if (found.ok())
    gaps = summarize_failures(found->unchecked);
  else
    gaps.push_back(found.error());
  int exit_code = exit_held;
  for (const Error& gap : gaps) {
    table->rows.push_back({"group " + group, std::string("incomplete"), gap.text});
    if (is_retriable(gap)) exit_code = exit_unreachable;
  }
  if (!found || found->blockers.empty()) co_return exit_code;
  std::vector<client::HangingTransaction> hanging;
  for (const client::GroupBlocker& it : found->blockers)
    if (is_hanging(it)) hanging.push_back(*it.transaction);
  const auto assessed = co_await client::assess_transactions(cluster, std::move(hanging));
  if (!assessed) co_return assessed.error();
  auto assessment = assessed->begin();
  const std::int64_t now_ms = to_timestamp(cluster.clock().wall_time());
  for (const client::GroupBlocker& it : found->blockers) {
    if (is_hanging(it))
      add_blocker_rows(it, hanging_facts(*connection, *it.transaction, *assessment++), *table);
    else
      add_blocker_rows(it, waiting_facts(*connection, it, now_ms), *table);
  }
  co_return exit_not_held;
}

}  // namespace fencepost::tools::txn

#include "tools/txn/blocker_report.h"

#include <fmt/format.h>

#include <map>
#include <utility>
#include <vector>

#include "client/admin/decision.h"
#include "client/admin/open_transaction.h"
#include "tools/txn/suggested_commands.h"
#include "tools/txn/summaries.h"

namespace fencepost::tools::txn {

namespace {

using BlockerFacts = std::vector<std::pair<std::string, std::string>>;

bool is_hanging_blocker(const client::GroupBlocker& blocker) {
  return blocker.transaction && is_hanging(*blocker.transaction);
}

std::string transaction_identity(const client::HangingTransaction& it) {
  return fmt::format("{} (producer id {}, epoch {}), open on {} since offset {}",
                     it.transactional_id.value_or("unknown transactional.id"),
                     it.producer.producer_id, it.producer.producer_epoch, to_string(it.partition),
                     it.producer.current_txn_start_offset);
}

BlockerFacts hanging_facts(const ClusterOptions& connection,
                           const client::HangingTransaction& hanging,
                           const client::Assessment& assessment) {
  BlockerFacts facts{{"ends by itself", "no, it hangs: " + hanging.reason},
                     {"decision", decision_text(assessment.finding)},
                     {"records at stake", record_count_text(assessment.records)}};
  if (has_no_records_left(assessment.records))
    facts.emplace_back("advice", "retention has deleted its records, so ending it loses nothing");
  else if (assessment.finding.decision == client::Decision::unknown)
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
            {"command", suggested_command(connection, "find-hanging" +
                                                          partition_options(transaction.partition) +
                                                          " --max-transaction-timeout 0")}};
  const auto& state = transaction.described->state;
  const std::string id = option_text("--transactional-id", state.transactional_id);
  if (state.transaction_state != "Ongoing")
    return {{"ends by itself",
             "yes, when the coordinator has written its markers; it is " + state.transaction_state},
            {"advice", "wait; if it lasts, check the leaders of the transaction's partitions"},
            {"command", suggested_command(connection, "describe" + id)}};
  const std::int64_t left_ms =
      state.transaction_start_time_ms + state.transaction_timeout_ms - now_ms;
  return {{"ends by itself",
           left_ms > 0 ? fmt::format("yes, when its producer ends it or it times out in {} s",
                                     (left_ms + 999) / 1000)
                       : fmt::format("yes, at the coordinator's next check; it timed out {} s ago",
                                     -left_ms / 1000)},
          {"advice", "wait; abort it only if you know that its producer is dead"},
          {"command", suggested_command(connection, "abort" + id)}};
}

// Whether `txn abort --transactional-id` would refuse. `known` keeps the result for each id.
client::Task<bool> is_abort_harmful(client::ClusterClient& cluster,
                                    const client::GroupBlocker* blocker,
                                    std::map<std::string, bool>* known) {
  if (!blocker->transaction || !blocker->transaction->described) co_return false;
  const client::DescribedTransaction& described = *blocker->transaction->described;
  const std::string& id = described.state.transactional_id;
  if (!known->contains(id)) {
    const auto risks = co_await client::find_fence_risks(cluster, described);
    known->emplace(id,
                   !risks || !risks->leaderless.empty() || !risks->with_earlier_records.empty());
  }
  co_return known->at(id);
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

void add_hanging_ahead(const client::GroupLag& lag, Table& table) {
  for (const client::PartitionLag& it : lag.partitions)
    if (it.hanging_ahead)
      table.rows.push_back({to_string(it.partition), std::string("warning"),
                            "a hanging transaction will stop read_committed consumers later: " +
                                transaction_identity(*it.hanging_ahead) +
                                "; `txn find-hanging` shows how to end it"});
}

}  // namespace

client::Task<void> report_blockers(client::ClusterClient& cluster, const ClusterOptions* connection,
                                   const client::GroupLag* lag, Table* table) {
  std::vector<client::HangingTransaction> hanging;
  for (const client::GroupBlocker& it : lag->blocking.blockers)
    if (it.transaction && is_hanging_blocker(it)) hanging.push_back(*it.transaction);
  const auto assessed = co_await client::assess_transactions(cluster, hanging);
  if (!assessed) co_return assessed.error();
  std::size_t next = 0;
  std::map<std::string, bool> harmful_aborts;
  const std::int64_t now_ms = to_timestamp(cluster.clock().wall_time());
  for (const client::GroupBlocker& it : lag->blocking.blockers) {
    if (is_hanging_blocker(it)) {
      add_blocker_rows(it, hanging_facts(*connection, hanging[next], (*assessed)[next]), *table);
      ++next;
      continue;
    }
    BlockerFacts facts = waiting_facts(*connection, it, now_ms);
    if (!lag->has_admin_apis) {
      facts.pop_back();
    } else {
      const Result<bool> is_harmful = co_await is_abort_harmful(cluster, &it, &harmful_aborts);
      if (!is_harmful || *is_harmful) {
        facts.resize(1);
        facts.emplace_back("advice",
                           "wait; an abort could discard records of an earlier transaction, or "
                           "leave it hanging on a partition without a leader");
      }
    }
    add_blocker_rows(it, facts, *table);
  }
  add_hanging_ahead(*lag, *table);
  co_return Result<void>();
}

}  // namespace fencepost::tools::txn

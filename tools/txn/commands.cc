#include "tools/txn/commands.h"

#include <algorithm>

#include "client/admin/partitions.h"
#include "client/routing/explained.h"
#include "tools/cli/topics.h"
#include "tools/txn/running.h"
#include "tools/txn/summaries.h"
#include "tools/txn/tables.h"

namespace fencepost::tools {

namespace {

using protocol::ErrorCode;

int report_refusal(const std::string& step, ErrorCode code) {
  return txn::report_failure("txn", client::error_of(step, code));
}

int report_missing(Error failure, const std::string& what) {
  failure.text += "; " + what;
  return txn::report_failure("txn", failure);
}

// No broker lists the transactions of these partitions. Empty if the user may not see the topic.
client::Task<std::vector<TopicPartition>> offline_coordinators(client::ClusterClient& cluster) {
  const auto logs = co_await client::list_partitions(cluster, client::transaction_log_topic);
  if (!logs) co_return std::vector<TopicPartition>();
  co_return co_await client::find_leaderless(cluster, *logs);
}

int list_once(const TxnOptions& options, ClusterCommand& command) {
  const auto listed =
      txn::ask(command, "txn list", client::list_transactions(command.cluster(), options.filter));
  if (!listed) return listed.exit_code;
  int exit_code = exit_held;
  for (const auto& coordinator : *listed) {
    if (coordinator.failure)
      exit_code = std::max(exit_code,
                           report_missing(*coordinator.failure, "its transactions are not listed"));
    if (!coordinator.unknown_states.empty())
      return refuse("txn", "--state: unknown state " + coordinator.unknown_states.front() +
                               "; use Empty, Ongoing, PrepareCommit, PrepareAbort, CompleteCommit, "
                               "CompleteAbort, Dead, PrepareEpochFence");
  }
  txn::print_table(options, list_table(*listed));
  const auto offline = txn::ask(command, "txn list", offline_coordinators(command.cluster()));
  if (!offline) return offline.exit_code;
  if (offline->empty()) return exit_code;
  return report_missing({ErrorKind::stalled, "no leader for " + txn::abbreviated(*offline)},
                        "their transactions are not listed");
}

}  // namespace

int list_transactions(const TxnOptions& options) {
  return txn::run_connected(options,
                            [&](ClusterCommand& command) { return list_once(options, command); });
}

int describe_transaction(const TxnOptions& options) {
  return txn::run_connected(options, [&](ClusterCommand& command) {
    const auto described =
        txn::ask(command, "txn describe",
                 client::describe_transaction(command.cluster(), *options.transactional_id));
    if (!described) return described.exit_code;
    if (described->state.error_code != ErrorCode::none)
      return report_refusal("DescribeTransactions of " + *options.transactional_id,
                            described->state.error_code);
    txn::print_table(options, describe_table({*described}, txn::wall_clock_ms(command)));
    return exit_held;
  });
}

int describe_producers(const TxnOptions& options) {
  return txn::run_connected(options, [&](ClusterCommand& command) {
    const TopicPartition partition{*options.topic, *options.partition};
    if (const auto exit_code = exit_if_missing(command, "txn describe-producers", partition))
      return *exit_code;
    if (options.broker_id.has_value()) {
      const auto known = txn::ask(command, "txn describe-producers",
                                  command.cluster().refresh_metadata(std::nullopt));
      if (!known) return known.exit_code;
    }
    const auto described =
        txn::ask(command, "txn describe-producers",
                 client::describe_producers(
                     command.cluster(), std::vector<TopicPartition>{partition}, options.broker_id));
    if (!described) return described.exit_code;
    const client::PartitionProducers& answer = described->front();
    if (answer.failure) return txn::report_failure("txn describe-producers", *answer.failure);
    txn::print_table(options, producers_table(answer));
    return exit_held;
  });
}

}  // namespace fencepost::tools

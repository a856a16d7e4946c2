// `fencepost txn fence` and `txn abort --transactional-id`: InitProducerId makes the coordinator
// abort the open transaction and reject the old producer.
#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "client/admin/open_transaction.h"
#include "client/producer/transactional_session.h"
#include "client/routing/explained.h"
#include "client/routing/retry.h"
#include "tools/cli/complain.h"
#include "tools/txn/running.h"
#include "tools/txn/summaries.h"
#include "tools/txn/tables.h"
#include "tools/txn/two_phase.h"

namespace fencepost::tools {

namespace {

struct FenceCheck {
  client::FenceRisks risks;
  std::optional<std::string> caution;  // empty if no transaction is open
};

// Errors: refused when the id is unknown, or when it `needs_open` and has no ongoing transaction.
client::Task<FenceCheck> check_fence(client::ClusterClient& cluster, std::string id,
                                     bool needs_open) {
  const Result<client::DescribedTransaction> described =
      co_await client::describe_transaction(cluster, id);
  FenceCheck check;
  if (!described && !needs_open && described.error().kind == ErrorKind::unsupported_version) {
    check.caution = txn::abort_caution(txn::two_phase_sign(id, 0));
    co_return check;
  }
  if (!described) co_return described.error();
  // InitProducerId would create a mistyped id.
  if (described->state.error_code != protocol::ErrorCode::none)
    co_return client::error_of("DescribeTransactions of " + id, described->state.error_code);
  if (needs_open && described->state.transaction_state != "Ongoing")
    co_return Error{ErrorKind::refused, why_not_open(*described)};
  const Result<client::FenceRisks> risks = co_await client::find_fence_risks(cluster, *described);
  if (!risks) co_return risks.error();
  check.risks = *risks;
  if (described->state.transaction_state == "Ongoing")
    check.caution =
        txn::abort_caution(txn::two_phase_sign(id, described->state.transaction_timeout_ms));
  co_return check;
}

client::Task<protocol::InitProducerIdResponse> bump_producer_epoch(client::ClusterClient& cluster,
                                                                   std::string id) {
  client::TransactionalSession session(cluster, id);
  client::RetryPolicy policy;
  policy.time_max = cluster.options().connection.request_timeout;
  const client::Attempt<protocol::InitProducerIdResponse> attempt = [&session](bool fresh_lookup) {
    client::ProducerOverrides overrides;
    overrides.call.fresh_lookup = fresh_lookup;
    return session.init_producer_id(std::chrono::seconds(60), overrides);
  };
  Result<protocol::InitProducerIdResponse> response =
      co_await client::run_with_retries(cluster.clock(), policy, cluster.seed(), attempt);
  if (response.ok() && response->error_code != protocol::ErrorCode::none)
    co_return client::error_of("InitProducerId of " + id, response->error_code);
  co_return response;
}

// Returns whether there was anything to warn about.
bool warn_of_fence_risks(const std::string& name, const std::string& id,
                         const client::FenceRisks& risks) {
  if (!risks.leaderless.empty())
    complain(
        "fencepost {}: the transaction of {} includes partitions without a reachable leader: {}. "
        "Kafka 4.3 and 4.4 skip their abort markers, which leaves them hanging (KAFKA-20734); "
        "restore the leaders first\n",
        name, id, txn::abbreviated(risks.leaderless));
  if (!risks.with_earlier_records.empty())
    complain(
        "fencepost {}: an earlier transaction of {} is still open on {}. It may have been "
        "committed, and the abort would discard its records too\n",
        name, id, txn::abbreviated(risks.with_earlier_records));
  return !risks.leaderless.empty() || !risks.with_earlier_records.empty();
}

// Record timestamps may be event times, so an old one does not prove that the producer is dead.
void warn_of_live_producer(const std::string& name, const std::string& id, std::int64_t idle_ms) {
  constexpr std::int64_t active_ms = 60'000;
  complain(
      "fencepost {}: warning: the producer of {} {} active: its transaction began or last wrote {} "
      "s ago, and will end by itself. Fencing discards the transaction and makes a running "
      "producer fail\n",
      name, id, idle_ms < active_ms ? "is" : "may still be",
      std::max<std::int64_t>(idle_ms, 0) / 1000);
}

int fence_one(const TxnOptions& options, ClusterCommand& command, const std::string& name,
              const std::string& id, bool needs_open) {
  const auto check = txn::ask(command, name, check_fence(command.cluster(), id, needs_open));
  if (!check) return check.exit_code;
  if (check->caution) complain("fencepost {}: caution: {}\n", name, *check->caution);
  const client::FenceRisks* risks = &check->risks;
  const bool needs_force = warn_of_fence_risks(name, id, *risks) && !options.is_forced;
  const std::vector<std::string> leaderless = txn::partition_names(risks->leaderless);
  if (!options.is_confirmed) {
    const std::optional<std::int64_t> active_at = risks->last_activity_ms;
    if (active_at) warn_of_live_producer(name, id, txn::wall_clock_ms(command) - *active_at);
    txn::print_action(
        options,
        fmt::format("would fence the producer of {}; --yes{} does it", id,
                    needs_force ? " --force" : ""),
        {{"TransactionalId", "Outcome", "LeaderlessPartitions", "LastActivityMs", "Caution"},
         {{id, std::string("would fence"), leaderless,
           active_at ? tools::Cell(*active_at) : tools::Cell(),
           check->caution ? tools::Cell(*check->caution) : tools::Cell()}}});
    return exit_held;
  }
  if (needs_force) {
    complain("fencepost {}: {} was not fenced; --force fences it anyway\n", name, id);
    return leaderless.empty() ? exit_not_held : exit_unreachable;
  }
  const auto fenced = txn::ask(command, name, bump_producer_epoch(command.cluster(), id));
  if (!fenced) return fenced.exit_code;
  txn::print_action(
      options,
      fmt::format("fenced {}: producer id {}, epoch {}", id, fenced->producer_id,
                  fenced->producer_epoch),
      {{"TransactionalId", "Outcome", "ProducerId", "ProducerEpoch", "LeaderlessPartitions"},
       {{id, std::string("fenced"), fenced->producer_id, fenced->producer_epoch, leaderless}}});
  return exit_held;
}

}  // namespace

int abort_by_transactional_id(const TxnOptions& options) {
  return txn::run_connected(options, [&](ClusterCommand& command) {
    return fence_one(options, command, "txn abort", *options.transactional_id, true);
  });
}

int fence_producers(const TxnOptions& options) {
  return txn::run_connected(options, [&](ClusterCommand& command) {
    int exit_code = exit_held;
    for (const std::string& id : options.transactional_ids)
      exit_code = std::max(exit_code, fence_one(options, command, "txn fence", id, false));
    return exit_code;
  });
}

}  // namespace fencepost::tools

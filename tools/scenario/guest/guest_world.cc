#include "tools/scenario/guest/guest_world.h"

#include <algorithm>
#include <utility>

#include "client/admin/concurrently.h"
#include "client/admin/topics.h"
#include "client/admin/transaction_admin.h"
#include "client/routing/retry.h"
#include "protocol/messages/end_txn.h"
#include "tools/real_cluster/run_in.h"
#include "tools/scenario/guest/guest_faults.h"

namespace fencepost::scenario {

client::Task<std::string> await_markers(client::ClusterClient& cluster,
                                        std::string transactional_id) {
  client::Clock& clock = cluster.clock();
  const Instant deadline = clock.now() + cluster.options().connection.request_timeout;
  for (Duration pause = milliseconds(5);; pause = std::min(2 * pause, milliseconds(100))) {
    const auto described = co_await client::describe_transaction(cluster, transactional_id);
    if (!described) co_return described.error();
    const protocol::ErrorCode code = described->state.error_code;
    if (code == protocol::ErrorCode::transactional_id_not_found) co_return std::string();
    if (code != protocol::ErrorCode::none)
      co_return client::error_of("DescribeTransactions of " + transactional_id, code);
    const std::string& state = described->state.transaction_state;
    if (!state.starts_with("Prepare") || clock.now() >= deadline) co_return state;
    co_await clock.sleep_until(clock.now() + pause);
  }
}

GuestWorld::GuestWorld(std::shared_ptr<World> host, const std::shared_ptr<GuestLedger>& ledger)
    : ledger_(ledger),
      transport_(host->network(), ledger),
      lookup_transport_(host->network(), nullptr),
      host_(std::move(host)),
      observer_(lookup_transport_, host_->clock(), host_->bootstrap(), {host_->connection()}) {}

GuestWorld::~GuestWorld() {
  faults_.reset();
  lookup_transport_.set_cut_off(false);
  if (!removed_prefix_.empty()) {
    RunNames names = ledger_->names_under(removed_prefix_);
    names.lists_topics = false;
    static_cast<void>(run_in(*host_, remove_run(observer_, names)));
  }
  observer_.close();
  host_->advance(milliseconds(1));
}

FaultTarget& GuestWorld::enable_faults(const Naming& naming) {
  faults_ = std::make_unique<GuestFaults>(transport_, clock(), io().get_executor(), naming);
  return *faults_;
}

bool GuestWorld::was_refused_by(const std::string& address) const {
  return transport_.hindrances().refusing_addresses.contains(address) ||
         lookup_transport_.hindrances().refusing_addresses.contains(address);
}

void GuestWorld::cut_off() {
  transport_.set_cut_off(true);
  lookup_transport_.set_cut_off(true);
}

client::Transport& GuestWorld::network() {
  return faults_ != nullptr ? *faults_ : observer_network();
}

asio::awaitable<void> GuestWorld::await_markers_of(std::string transactional_id) {
  const Result<std::string> state = co_await await_markers(observer_, transactional_id);
  if (state.ok() && *state == "Ongoing") ongoing_.insert(transactional_id);
  if (!state && state.error().kind == ErrorKind::unsupported_version)
    undescribed_.insert(std::move(transactional_id));
}

// A coordinator answers a repeated EndTxn with CONCURRENT_TRANSACTIONS until the markers are
// written. The actors are held meanwhile, because the request would also end their next
// transaction.
client::Task<protocol::ErrorCode> GuestWorld::repeat_end(const std::string& transactional_id) {
  const auto coordinator =
      co_await observer_.coordinator_of(client::CoordinatorType::transaction, transactional_id);
  const std::optional<GuestLedger::SentEnd> end = ledger_->last_end_of(transactional_id);
  if (!coordinator || !end) co_return protocol::ErrorCode::none;
  const auto is_answered = std::make_shared<client::Event>(io().get_executor());
  transport_.hold_until(is_answered);
  const auto request = protocol::Codec<protocol::EndTxnRequest>::decode(end->body, end->version);
  const auto response = co_await (*coordinator)->call_exactly(*request, end->version);
  is_answered->set();
  if (!response || response->error_code != protocol::ErrorCode::concurrent_transactions)
    co_return protocol::ErrorCode::none;
  co_return response->error_code;
}

client::Task<void> GuestWorld::await_effects() {
  ongoing_.merge(ledger_->take_used_ids());
  const std::vector<std::string> ids(ongoing_.begin(), ongoing_.end());
  ongoing_.clear();
  const client::IndexedJob job = [&](std::size_t i) { return await_markers_of(ids[i]); };
  co_await client::run_concurrently(ids.size(), job);
  const client::RetryPolicy policy = client::within_request_timeout(observer_);
  for (const std::string& id : undescribed_) {
    const client::Attempt<protocol::ErrorCode> attempt = [&](bool) { return repeat_end(id); };
    static_cast<void>(
        co_await client::run_with_retries(clock(), policy, observer_.seed(), attempt));
  }
  undescribed_.clear();
  std::vector<client::NewTopic> topics;
  for (const auto& [name, count] : ledger_->take_new_topics()) topics.push_back({name, count});
  co_return co_await client::await_topics(observer_, std::move(topics));
}

// A step in the background has to reach its broker before the next step begins. A Processor may
// never be quiet, so the wait has an end.
void GuestWorld::await_requests() {
  Instant deadline = clock().now() + std::chrono::seconds(3);
  const Instant latest = deadline + (faults_ != nullptr ? faults_->longest_delay() : Duration{});
  for (int quiet_polls = 0; quiet_polls < 2 && clock().now() < deadline;) {
    advance(milliseconds(25));
    // As in the simulation, a delayed request arrives within its step.
    const bool is_delaying = faults_ != nullptr && faults_->is_delaying();
    if (is_delaying) deadline = std::min(latest, clock().now() + std::chrono::seconds(3));
    quiet_polls = is_delaying || transport_.is_busy() ? 0 : quiet_polls + 1;
  }
}

void GuestWorld::settle() {
  await_requests();
  // If the wait fails, the next step shows what is wrong.
  static_cast<void>(run_in(*host_, await_effects()));
}

}  // namespace fencepost::scenario

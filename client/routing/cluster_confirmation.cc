// A coordinator that is cut off from the cluster goes on answering OffsetFetch after it has been
// replaced. No response carries its epoch, so only a replicated write or other brokers can tell.
#include <algorithm>
#include <asio/co_spawn.hpp>
#include <asio/detached.hpp>

#include "client/network/dialer.h"
#include "client/network/event.h"
#include "client/routing/cluster_client.h"
#include "client/routing/named_coordinator.h"

namespace fencepost::client {

namespace {

// Calls within these times share an outcome. A witness that contradicts may only lag.
constexpr Duration confirmation_lifetime = std::chrono::seconds(5);
constexpr Duration contradiction_lifetime = std::chrono::seconds(1);
constexpr std::size_t votes_max = 3;
constexpr std::size_t coordinator_witnesses_max = 8;
constexpr int hearing_rounds = 4;
constexpr int round_trips_of_round = 4;  // a question with TLS and SCRAM takes about nine

// Shared with the questions, which may end after the ClusterClient is gone.
struct Hearing {
  static asio::awaitable<void> ask(std::shared_ptr<Hearing> self, Address address,
                                   std::shared_ptr<Connection> witness, Task<Dialed> dialing) {
    if (witness == nullptr && !self->done.is_set()) {
      const Result<Dialed> dialed = co_await std::move(dialing);
      if (dialed.ok()) witness = self->own_connections.emplace_back(dialed->connection);
    }
    if (witness != nullptr && !self->done.is_set()) {
      const auto named = co_await coordinator_named_by(*witness, self->type, self->key);
      if (named.ok() && named->error_code == protocol::ErrorCode::none)
        co_return self->take_vote(address, named->address);
    }
    self->unasked.push_back(address);
  }
  void take_vote(const Address& witness, const Address& named) {
    ++votes;
    if (named == coordinator)
      ++agreements;
    else
      contradiction = to_string(witness) + " names " + to_string(named);
    if (is_confirmed() || votes == witnesses) done.set();
  }
  // They make a majority with the coordinator. Only a full one outvotes a witness that lags.
  [[nodiscard]] std::size_t agreements_needed() const {
    return std::min((witnesses + 1) / 2, contradiction.empty() ? votes_max : witnesses);
  }
  [[nodiscard]] bool is_confirmed() const { return agreements >= agreements_needed(); }
  void end() {
    done.set();
    for (const Interruption& it : dials)
      if (*it) (*it)();
    for (const std::shared_ptr<Connection>& it : own_connections) it->close();
  }

  CoordinatorType type;
  std::string key;
  Address coordinator;
  Event done;
  std::vector<Address> unasked;  // or asked in vain
  std::size_t witnesses = unasked.size();
  std::size_t votes = 0;
  std::size_t agreements = 0;
  std::string contradiction = {};
  std::vector<Interruption> dials = {};
  std::vector<std::shared_ptr<Connection>> own_connections = {};
};

}  // namespace

void ClusterClient::note_rebalance(const std::string& group_id) {
  if (const auto it = coordinators_.find({CoordinatorType::group, group_id});
      it != coordinators_.end())
    confirmations_[it->first] = {it->second, clock_.now() + confirmation_lifetime};
}

bool ClusterClient::has_confirmed_coordinator(const std::string& group_id) const {
  const auto it = confirmations_.find({CoordinatorType::group, group_id});
  return it != confirmations_.end() && it->second.outcome.ok() && clock_.now() < it->second.end &&
         known_coordinator(CoordinatorType::group, group_id) == it->second.coordinator;
}

Task<void> ClusterClient::confirm_coordinator(const CoordinatorKey& key, const Address& address,
                                              Connection& coordinator, Instant deadline) {
  const asio::any_io_executor executor = co_await asio::this_coro::executor;
  const int closings = closings_;
  while (const std::shared_ptr<Event> running = hearing_ended_) co_await running->wait();
  Confirmation& it = confirmations_[key];
  if (closings == closings_ && (it.coordinator != address || clock_.now() >= it.end)) {
    hearing_ended_ = std::make_shared<Event>(executor);
    const Result<void> outcome = co_await ask_witnesses(key, address, coordinator, deadline);
    std::exchange(hearing_ended_, nullptr)->set();
    const Duration lifetime = outcome.ok() ? confirmation_lifetime : contradiction_lifetime;
    if (closings == closings_) it = {address, clock_.now() + lifetime, outcome};
  }
  co_return closings == closings_ ? it.outcome : closed_meanwhile();
}

// The witnesses come from the coordinator's own metadata. That of the true coordinator leaves out
// the brokers that are cut off, and that of a deposed one includes the brokers that know better.
// The first round asks only as many as have to agree, and each later one all that have not voted.
Task<void> ClusterClient::ask_witnesses(const CoordinatorKey& key, const Address& address,
                                        Connection& coordinator, Instant deadline) {
  const asio::any_io_executor executor = co_await asio::this_coro::executor;
  const int closings = closings_;
  const Instant begin = clock_.now();
  protocol::MetadataRequest no_topics;
  const auto metadata = co_await coordinator.call(std::move(no_topics));
  if (!metadata) co_return Error{ErrorKind::cannot_connect, metadata.error().text};
  const Duration round_trip = std::min(clock_.now() - begin, slow_response);
  const Duration round_time = std::min(slow_response + round_trips_of_round * round_trip,
                                       (deadline - clock_.now()) / (2 * hearing_rounds));
  std::vector<Address> witnesses;
  const auto& all = metadata->brokers;
  for (std::size_t i = 0; i < all.size(); ++i) {
    const auto& it = all[(seed_ + i) % all.size()];  // each client begins elsewhere
    if (Address{it.host, it.port} != address) witnesses.push_back({it.host, it.port});
  }
  std::stable_partition(witnesses.begin(), witnesses.end(),
                        [this](const Address& it) { return idle_connection(it) != nullptr; });
  witnesses.resize(std::min(witnesses.size(), coordinator_witnesses_max));
  if (witnesses.empty()) co_return Result<void>();

  const auto hearing = std::make_shared<Hearing>(
      Hearing{key.first, key.second, address, Event(executor), witnesses});
  for (int round = 0; round < hearing_rounds && !hearing->done.is_set() && closings == closings_;
       ++round) {
    std::vector<Address>& unasked = hearing->unasked;
    for (std::size_t left = round == 0 ? hearing->agreements_needed() : unasked.size(); left > 0;
         --left) {
      const Address next = unasked.front();
      unasked.erase(unasked.begin());
      Task<Dialed> dialing = dial(transport_, clock_, {next}, options_.connection, identity_,
                                  hearing->dials.emplace_back(new_interruption()));
      asio::co_spawn(executor,
                     Hearing::ask(hearing, next, idle_connection(next), std::move(dialing)),
                     asio::detached);
    }
    co_await pause_until(hearing->done, clock_.now() + round_time);
  }
  hearing->end();
  if (hearing->is_confirmed() || closings != closings_) co_return Result<void>();
  const std::string doubt =
      "cannot confirm that " + to_string(address) + " is still the coordinator of " + key.second;
  if (!hearing->contradiction.empty())
    co_return Error{ErrorKind::cannot_connect, doubt + ": " + hearing->contradiction};
  warn("unconfirmed coordinator",
       doubt +
           ", because too few other brokers respond; if it has been replaced, a start at the end "
           "of the log can skip records",
       WarningCause::unreachable);
  co_return Result<void>();
}

}  // namespace fencepost::client

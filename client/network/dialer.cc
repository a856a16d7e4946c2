#include "client/network/dialer.h"

#include <algorithm>
#include <asio/co_spawn.hpp>
#include <asio/detached.hpp>
#include <asio/this_coro.hpp>
#include <limits>
#include <set>
#include <string>
#include <utility>

#include "client/network/event.h"
#include "protocol/messages/metadata.h"

namespace fencepost::client {

namespace {

struct DialTarget {
  std::size_t server = 0;
  std::string ip_address;  // empty: the transport looks the name up and chooses
};

// Shared with the attempts, which end a moment after dial() has returned.
struct DialRace {
  DialRace(const asio::any_io_executor& executor, Transport& network, Clock& time)
      : transport(network), clock(time), changed(executor) {}

  std::optional<DialTarget> next_target();
  void note_failure(const Error& error, std::size_t rank);

  Transport& transport;
  Clock& clock;
  std::vector<Address> servers;
  ConnectionOptions options;
  std::shared_ptr<ClusterIdentity> identity;
  Event changed;
  std::size_t servers_begun = 0;
  std::set<std::pair<std::size_t, std::string>> tried;
  std::vector<Interruption> running;
  std::optional<Result<Dialed>> outcome;
  std::optional<Error> failure;  // the most telling one so far
  std::size_t failure_rank = 0;
};

// Each server gets an attempt before any gets a second. That first attempt has begun with the
// name's first address, which therefore comes last.
std::optional<DialTarget> DialRace::next_target() {
  if (servers_begun < servers.size()) return DialTarget{servers_begun++, {}};
  for (std::size_t server = 0; server < servers.size(); ++server) {
    const std::vector<std::string> found = transport.directory()->addresses_of(servers[server]);
    for (std::size_t at = 1; found.size() > 1 && at <= found.size(); ++at)
      if (tried.emplace(server, found[at % found.size()]).second)
        return DialTarget{server, found[at % found.size()]};
  }
  return std::nullopt;
}

void DialRace::note_failure(const Error& error, std::size_t rank) {
  if (rank < failure_rank) return;
  failure = error;
  failure_rank = rank;
}

Task<std::optional<std::string>> ask_for_cluster_id(std::shared_ptr<Connection> broker) {
  if (broker->versions_of(protocol::ApiKey::metadata).is_empty())
    co_return std::optional<std::string>();
  protocol::MetadataRequest no_topics;
  Result<protocol::MetadataResponse> response = co_await broker->call(std::move(no_topics));
  if (response.ok()) co_return std::move(response->cluster_id);
  co_return Error{ErrorKind::cannot_connect, response.error().text};
}

asio::awaitable<void> try_target(std::shared_ptr<DialRace> race, DialTarget target,
                                 Interruption interruption) {
  constexpr std::size_t top_rank = std::numeric_limits<std::size_t>::max();
  if (race->outcome.has_value()) co_return;
  const Address server = race->servers[target.server];
  Result<std::shared_ptr<Connection>> opened = co_await Connection::open_at(
      race->transport, race->clock, server, target.ip_address, race->options, interruption);
  Result<std::optional<std::string>> cluster_id = std::optional<std::string>();
  if (opened.ok() && race->identity != nullptr) cluster_id = co_await ask_for_cluster_id(*opened);
  std::erase(race->running, interruption);
  race->changed.set();
  if (race->outcome.has_value()) co_return;
  if (!opened || !cluster_id) {
    const Error& error = opened.ok() ? cluster_id.error() : opened.error();
    const bool is_refused = error.kind == ErrorKind::refused;
    const bool is_telling = target.ip_address.empty() || error.kind == ErrorKind::untrusted;
    race->note_failure(error, is_refused ? top_rank : is_telling ? target.server + 1 : 0);
    // The brokers share their users. Once ours have been reached, a stranger may be refusing.
    if (is_refused && (race->identity == nullptr || !race->identity->is_known()))
      race->outcome = error;
    co_return;
  }
  if (race->identity != nullptr) {
    const Result<void> admitted = race->identity->admit(to_string(server), *cluster_id);
    if (!admitted) {
      race->note_failure(admitted.error(), top_rank - 1);
      co_return;
    }
  }
  if (!target.ip_address.empty()) race->transport.directory()->prefer(server, target.ip_address);
  race->outcome = Dialed{target.server, std::move(*opened)};
}

}  // namespace

Task<Dialed> dial(Transport& transport, Clock& clock, std::vector<Address> servers,
                  ConnectionOptions options, std::shared_ptr<ClusterIdentity> identity,
                  Interruption interruption) {
  if (transport.directory() == nullptr) {
    const auto opened = co_await Connection::open_interruptibly(
        transport, clock, servers[0].host, servers[0].port, options, interruption);
    if (!opened) co_return opened.error();
    co_return Dialed{0, *opened};
  }
  const asio::any_io_executor executor = co_await asio::this_coro::executor;
  const auto race = std::make_shared<DialRace>(executor, transport, clock);
  race->servers = std::move(servers);
  race->options = std::move(options);
  race->identity = std::move(identity);
  *interruption = [race] {
    race->outcome = Error{ErrorKind::closed, "the attempt to connect was interrupted"};
    race->changed.set();
  };
  while (!race->outcome.has_value()) {
    race->changed.reset();
    if (std::optional<DialTarget> target = race->next_target()) {
      const auto attempt = std::make_shared<std::function<void()>>();
      race->running.push_back(attempt);
      asio::co_spawn(executor, try_target(race, std::move(*target), attempt), asio::detached);
    } else if (race->running.empty()) {
      race->outcome = *race->failure;
      break;
    }
    const Instant next_start = clock.now() + dial_head_start;
    co_await wait_until(race->changed, clock, next_start);
  }
  for (const Interruption& attempt : std::exchange(race->running, {}))
    if (*attempt) (*attempt)();
  co_return std::move(*race->outcome);
}

}  // namespace fencepost::client

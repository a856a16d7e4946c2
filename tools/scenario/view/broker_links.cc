#include "tools/scenario/view/broker_links.h"

#include <algorithm>
#include <asio/co_spawn.hpp>
#include <asio/detached.hpp>

#include "client/consumer/fetch_quota.h"
#include "client/routing/explained.h"

namespace fencepost::scenario {

namespace {

Duration observer_timeout(const World& world) {
  return std::min<Duration>(world.connection().request_timeout, std::chrono::seconds(5));
}

}  // namespace

struct BrokerLinks::Link {
  std::shared_ptr<client::Connection> connection;
  client::Interruption interruption;  // while it connects
  Error failure{ErrorKind::closed, "the broker closed the connection"};
  bool is_silent = false;  // its last attempt timed out
  bool is_starved =
      false;  // by a quota, which is then not awaited again until a Fetch gets through

  [[nodiscard]] bool is_open() const { return connection != nullptr && connection->is_open(); }
  [[nodiscard]] bool is_awaited() const { return interruption != nullptr && !is_silent; }
};

BrokerLinks::~BrokerLinks() {
  world_.run_until([this] {
    bool is_idle = true;
    for (const auto& [address, link] : links_) {
      if (link->interruption != nullptr && *link->interruption) (*link->interruption)();
      if (link->is_open()) link->connection->close();
      is_idle &= link->interruption == nullptr;
    }
    return is_idle;
  });
}

asio::awaitable<void> BrokerLinks::open(World* world, client::Address address,
                                        std::shared_ptr<Link> link) {
  client::ConnectionOptions options = world->connection();
  options.client_id = observer_client_id;
  options.request_timeout = observer_timeout(*world);
  const Instant deadline = world->clock().now() + options.request_timeout;
  const auto opened = co_await client::Connection::open_interruptibly(
      world->observer_network(), world->clock(), address.host, address.port, options,
      link->interruption);
  link->interruption.reset();
  link->is_silent = !opened && world->clock().now() >= deadline;
  if (opened)
    link->connection = *opened;
  else
    link->failure = opened.error();
}

asio::awaitable<void> BrokerLinks::exchange(World* world, std::shared_ptr<Link> link,
                                            protocol::ApiKey key, Frame body,
                                            std::shared_ptr<Call> call) {
  const std::shared_ptr<client::Connection> connection = link->connection;
  const Instant deadline = world->clock().now() + observer_timeout(*world);
  const client::CallOptions options;
  const Duration quota_wait = link->is_starved ? Duration() : world->connection().request_timeout;
  Result<SharedBytes> response = co_await client::exchange_past_quota(
      *connection, world->clock(), quota_wait, key, call->version, std::move(body), options);
  if (response.ok() && key == protocol::ApiKey::fetch) link->is_starved = false;
  if (!response && response.error().kind == ErrorKind::stalled) {
    link->is_starved = true;
    response = Error{ErrorKind::refused, response.error().text};  // it is no outage
  } else if (!response && world->clock().now() >= deadline) {
    link->is_silent = true;
    link->failure = response.error();
  }
  call->body.emplace(std::move(response));
}

BrokerLinks::Link* BrokerLinks::link_to(const client::Address& broker) {
  const std::optional<client::Address> address = world_.observer_address(broker);
  if (!address) return nullptr;
  std::shared_ptr<Link>& link = links_[broker];
  if (link == nullptr) link = std::make_shared<Link>();
  if (!link->is_open() && link->interruption == nullptr) {
    link->interruption = std::make_shared<std::function<void()>>();
    asio::co_spawn(world_.io(), open(&world_, *address, link), asio::detached);
  }
  return link.get();
}

client::Address BrokerLinks::any_broker() {
  const std::vector<client::Address> bootstrap = world_.bootstrap();
  client::Address found = bootstrap.front();
  const auto find_open = [&] {
    for (const auto& [address, link] : links_) {
      if (!link->is_open() || !world_.observer_address(address)) continue;
      found = address;
      return true;
    }
    return false;
  };
  if (find_open()) return found;
  for (const client::Address& address : bootstrap)
    if (link_to(address) != nullptr) found = address;
  world_.run_until([&] {
    return find_open() ||
           std::ranges::none_of(links_, [](const auto& it) { return it.second->is_awaited(); });
  });
  return found;
}

int BrokerLinks::version_of(const client::Address& broker, protocol::ApiKey key) {
  const std::shared_ptr<Call> call = prepare(broker, key, std::nullopt);
  return call->body ? -1 : call->version;
}

std::shared_ptr<BrokerLinks::Call> BrokerLinks::prepare(const client::Address& broker,
                                                        protocol::ApiKey key,
                                                        std::optional<int> version_max) {
  auto call = std::make_shared<Call>();
  const Link* link = link_to(broker);
  if (link == nullptr) {
    call->body.emplace(Error{ErrorKind::stalled, broker.host + " is down, paused or cut off"});
    return call;
  }
  world_.run_until([link] { return !link->is_awaited(); });
  if (!link->is_open())
    call->body.emplace(link->failure);
  else if (const Result<int> version = link->connection->choose_version(key, version_max))
    call->version = *version;
  else
    call->body.emplace(version.error());
  return call;
}

void BrokerLinks::start(const client::Address& broker, protocol::ApiKey key, Result<Frame> body,
                        const std::shared_ptr<Call>& call) {
  if (body)
    asio::co_spawn(world_.io(), exchange(&world_, links_.at(broker), key, std::move(*body), call),
                   asio::detached);
  else
    call->body.emplace(body.error());
}

const Result<SharedBytes>& BrokerLinks::body_of(const Call& call) {
  CHECK(world_.run_until([&call] { return call.body.has_value(); }));
  return *call.body;
}

Error error_from(protocol::ApiKey key, protocol::ErrorCode code) {
  return {protocol::is_retriable(code) ? ErrorKind::stalled : ErrorKind::refused,
          std::string(protocol::to_string(key)) + " returned " + client::explained(code)};
}

Gap gap_from(Gap::Part part, const std::string& subject, const Error& error,
             TopicPartition partition) {
  return {part, subject + " cannot be seen: " + error.text, error.kind == ErrorKind::stalled,
          std::move(partition)};
}

}  // namespace fencepost::scenario

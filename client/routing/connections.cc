// The connections of a ClusterClient: opening, sharing and closing them.
#include <algorithm>
#include <asio/this_coro.hpp>

#include "client/network/dialer.h"
#include "client/network/event.h"
#include "client/routing/cluster_client.h"
#include "client/routing/transaction_version.h"
#include "protocol/base/check.h"
#include "protocol/base/random.h"

namespace fencepost::client {

namespace {

// A broker serves a connection in order, and a coordinator waits for its replicas in most requests.
// So many concurrent callers are spread over a few connections.
constexpr long coordination_callers_max = 8;
constexpr std::size_t coordination_connections_max = 4;

}  // namespace

// An attempt to connect, with everyone who waits for it.
struct ClusterClient::Opening {
  explicit Opening(asio::any_io_executor executor) : done(std::move(executor)) {}
  Event done;
  std::optional<Error> failure;
  std::shared_ptr<Connection> found;  // by a search
};

// A place for a connection, so that two callers do not open two.
struct ClusterClient::Slot {
  std::shared_ptr<Connection> connection;
  std::shared_ptr<Opening> opening;
  std::vector<std::shared_ptr<Slot>> spares;  // further connections to a busy coordinator
  Instant unreachable_until{};                // after a search has passed its broker over

  // Callers hold the slot while it opens, and the connection during their call.
  static long callers_of(const std::shared_ptr<Slot>& slot) {
    return slot.use_count() - 1 + std::max(slot->connection.use_count() - 1, 0L);
  }
  static std::shared_ptr<Slot> least_busy(const std::shared_ptr<Slot>& first) {
    if (callers_of(first) < coordination_callers_max) return first;
    std::vector<std::shared_ptr<Slot>>& others = first->spares;
    const auto least = std::ranges::min_element(others, {}, callers_of);
    const bool are_all_busy = others.empty() || callers_of(*least) >= coordination_callers_max;
    if (are_all_busy && others.size() + 1 < coordination_connections_max)
      return others.emplace_back(std::make_shared<Slot>());
    return callers_of(*least) < callers_of(first) ? *least : first;
  }
  [[nodiscard]] bool is_idle() const {
    return opening == nullptr && (connection == nullptr || connection->is_idle()) &&
           std::ranges::all_of(spares, &Slot::is_idle);
  }
  void close_unless_held() {
    if (connection.use_count() == 1) connection = nullptr;
    for (const std::shared_ptr<Slot>& spare : spares) spare->close_unless_held();
  }
  [[nodiscard]] bool is_open() const { return connection != nullptr && connection->is_open(); }
  void close() const {
    if (connection != nullptr) connection->close();
    for (const std::shared_ptr<Slot>& spare : spares) spare->close();
  }
};

ClusterClient::ClusterClient(Transport& transport, Clock& clock, std::vector<Address> bootstrap,
                             ClusterClientOptions options)
    : transport_(transport),
      clock_(clock),
      bootstrap_(std::move(bootstrap)),
      options_(std::move(options)),
      seed_(Random(transport.entropy(), options_.connection.client_id).next()) {
  Directory* directory = transport_.directory();
  if (directory != nullptr && options_.connection.checks_cluster_id)
    identity_ = directory->identity_of(bootstrap_);
}

ClusterClient::ClusterClient(const ClusterClient& other, Transport& transport, Clock& clock,
                             // NOLINTNEXTLINE(performance-unnecessary-value-param): as released
                             asio::any_io_executor executor)
    : transport_(transport),
      clock_(clock),
      bootstrap_(other.bootstrap_),
      options_(other.options_),
      identity_(other.identity_),
      seed_(other.seed_),
      metadata_(std::make_shared<MetadataCache>(*other.metadata_)),
      coordinators_(other.coordinators_),
      failed_(other.failed_),
      features_epoch_(other.features_epoch_),
      transaction_version_(other.transaction_version_) {
  CHECK(other.is_idle());
  for (const auto& [key, slot] : other.slots_) {
    if (!slot->is_open()) continue;
    auto copy = std::make_shared<Slot>();
    copy->connection = slot->connection->copy_to(transport, clock, executor);
    slots_.emplace(key, std::move(copy));
  }
}

ClusterClient::~ClusterClient() {
  close();
}

bool ClusterClient::is_idle() const {
  for (const auto& [key, slot] : slots_)
    if (!slot->is_idle()) return false;
  for (const auto& own : own_connections_)
    if (const auto connection = own.lock(); connection != nullptr && !connection->is_idle())
      return false;
  return search_ == nullptr;
}

bool ClusterClient::has_reached_cluster() const {
  return !brokers().empty() || (identity_ && identity_->is_known());
}

void ClusterClient::close() {
  ++closings_;
  next_round_ = nullptr;
  for (auto& [key, slot] : slots_) slot->close();
  for (const auto& own : own_connections_)
    if (const std::shared_ptr<Connection> connection = own.lock()) connection->close();
  own_connections_.clear();
}

void ClusterClient::release(Lease& lease) {
  lease = nullptr;
  // In a simulated network, an open connection keeps no program alive.
  if (leases_.use_count() > 1 || transport_.directory() == nullptr) return;
  for (auto& [key, slot] : slots_) slot->close_unless_held();
}

Error ClusterClient::note_connect_failure(Error error, const std::vector<Address>& servers,
                                          Instant began) {
  const std::string broker = servers.size() == 1 ? to_string(servers[0]) : "";
  if (transport_.directory() != nullptr && !broker.empty() && has_reached_cluster() &&
      !has_reached_advertised_ && error.kind != ErrorKind::refused &&
      std::ranges::count(bootstrap_, servers[0]) == 0)
    error.text += "; the cluster gave the address " + broker +
                  ", so if that broker is up, check its advertised.listeners";
  if (Observer* observer = options_.connection.observer.get())
    observer->on_connect_failure(broker, error, began);
  last_failure_ = {clock_.now(), error.text};
  if (!has_reached_cluster()) return error;
  // A broker that has just started may not have loaded the credentials that the others accepted.
  if (error.kind == ErrorKind::refused) {
    refused_since_ = refused_since_.value_or(clock_.now());
    if (clock_.now() - *refused_since_ < options_.refused_login_grace)
      error.kind = ErrorKind::cannot_connect;
  }
  // Certificates are rotated, and a broker that shuts down ends its handshakes (KAFKA-7168).
  if (error.kind == ErrorKind::untrusted && options_.refused_login_grace > Duration())
    error.kind = ErrorKind::cannot_connect;
  return error;
}

Task<std::shared_ptr<Connection>> ClusterClient::open(std::vector<Address> servers) {
  if (is_offline_) co_return Error{ErrorKind::io, "the cluster client is offline"};
  const int closings = closings_;
  const Interruption interruption = new_interruption();
  const Instant began = clock_.now();
  ConnectionOptions options = options_.connection;
  options.has_reached_cluster = has_reached_cluster();
  const Result<Dialed> opened =
      co_await dial(transport_, clock_, servers, options, identity_, interruption);
  if (closings != closings_) co_return closed_meanwhile();
  if (const Directory* directory = transport_.directory())
    if (std::string text = directory->tls_warning(); !text.empty())
      warn("TLS files", std::move(text), WarningCause::tls);
  if (opened.ok() && std::ranges::count(bootstrap_, servers[opened->server]) == 0)
    has_reached_advertised_ = true;
  servers.resize(opened.ok() ? opened->server : servers.size());
  for (const Address& passed_over : servers) try_last(to_string(passed_over));
  if (!opened) co_return note_connect_failure(opened.error(), servers, began);
  refused_since_.reset();
  Connection& broker = *opened->connection;
  broker.set_throttle_handler(
      [this, name = broker.address()](Duration time) { note_throttling(name, time); });
  if (broker.features_epoch() >= features_epoch_) {
    features_epoch_ = broker.features_epoch();
    transaction_version_ = broker.feature_level("transaction.version");
  }
  // A broker (or a proxy) whose Produce cannot add partitions is used as an older one, whatever its
  // epoch: it may have taken the place of a newer one.
  transaction_version_ = usable_transaction_version(broker, transaction_version_);
  co_return opened->connection;
}

Task<std::shared_ptr<Connection>> ClusterClient::connection_to(Address address, Purpose purpose,
                                                               bool is_own) {
  if (is_own) {
    Result<std::shared_ptr<Connection>> own = co_await open(std::vector<Address>(1, address));
    if (own.ok()) remember_own(*own);
    co_return own;
  }
  std::shared_ptr<Slot>& place = slots_[SlotKey(address, purpose)];
  if (place == nullptr) place = std::make_shared<Slot>();
  const std::shared_ptr<Slot> slot = purpose == Purpose::data ? place : Slot::least_busy(place);
  while (const std::shared_ptr<Opening> opening = slot->opening) {
    co_await opening->done.wait();
    if (opening->failure.has_value()) co_return *opening->failure;
  }
  if (slot->is_open()) co_return slot->connection;
  const auto opening = std::make_shared<Opening>(co_await asio::this_coro::executor);
  slot->opening = opening;
  Result<std::shared_ptr<Connection>> opened = co_await open(std::vector<Address>(1, address));
  if (slot->connection != nullptr) remember_own(slot->connection);  // a call may still use it
  slot->connection = opened.ok() ? opened.value() : nullptr;
  if (!opened) opening->failure = opened.error();
  slot->opening = nullptr;
  opening->done.set();
  co_return opened;
}

void ClusterClient::try_last(const std::string& broker) {
  std::erase(failed_, broker);
  failed_.push_back(broker);
}

// Brokers we are connected to, brokers we know, and where we began; who has failed comes last.
std::vector<Address> ClusterClient::candidates() const {
  std::vector<Address> known;
  const auto add = [&known](const Address& address) {
    if (std::find(known.begin(), known.end(), address) == known.end()) known.push_back(address);
  };
  for (const auto& [key, slot] : slots_)
    if (key.second == Purpose::data && slot->is_open()) add(key.first);
  for (const auto& [node, address] : brokers()) add(address);
  for (const Address& address : bootstrap_) add(address);
  // A rank depends on the clock, so it is taken once: a sort needs keys that do not change.
  std::multimap<std::pair<bool, std::ptrdiff_t>, Address> ranked;
  for (const Address& it : std::exchange(known, {})) {
    const auto found = std::ranges::find(failed_, to_string(it));
    const auto slot = slots_.find(SlotKey(it, Purpose::data));
    const bool is_slow =
        slot != slots_.end() &&
        (slot->second->is_open() ? slot->second->connection->longest_wait() >= slow_response
                                 : clock_.now() < slot->second->unreachable_until);
    ranked.emplace(std::pair(is_slow || metadata_->has_departed(it, clock_.now()),
                             found == failed_.end() ? 0 : found - failed_.begin() + 1),
                   it);
  }
  for (auto& [rank, address] : ranked) known.push_back(std::move(address));
  return known;
}

Task<std::shared_ptr<Connection>> ClusterClient::broker(std::int32_t broker_id,
                                                        CallOptions options) {
  const auto known = brokers().find(broker_id);
  if (known == brokers().end())
    co_return Error{ErrorKind::cannot_connect,
                    "the cluster has no broker " + std::to_string(broker_id)};
  const Address address = known->second;
  co_return co_await connection_to(address, Purpose::data, options.own_connection);
}

Task<std::shared_ptr<Connection>> ClusterClient::search_for_broker() {
  const std::vector<Address> addresses = candidates();
  const auto first = slots_.find(SlotKey(addresses.front(), Purpose::data));
  if (addresses.size() < 2 || (first != slots_.end() && first->second->is_open()))
    co_return co_await connection_to(addresses.front(), Purpose::data);
  if (const std::shared_ptr<Opening> search = search_) {
    co_await search->done.wait();
    if (search->failure.has_value()) co_return *search->failure;
    co_return search->found;
  }
  const asio::any_io_executor executor = co_await asio::this_coro::executor;
  const auto search = search_ = std::make_shared<Opening>(executor);
  Result<std::shared_ptr<Connection>> opened = co_await open(addresses);
  search_ = nullptr;
  search->done.set();
  if (!opened) {
    search->failure = opened.error();
    co_return opened;
  }
  for (const Address& address : addresses) {
    std::shared_ptr<Slot>& slot = slots_[SlotKey(address, Purpose::data)];
    if (slot == nullptr) slot = std::make_shared<Slot>();
    if (to_string(address) != opened.value()->address()) {
      // Otherwise each lookup would try it again, and then open another connection to the next.
      slot->unreachable_until = clock_.now() + slow_response;
      continue;
    }
    if (slot->is_open())
      remember_own(*opened);
    else
      slot->connection = *opened;
    break;
  }
  co_return search->found = *opened;
}

void ClusterClient::remember_own(const std::shared_ptr<Connection>& connection) {
  std::erase_if(own_connections_, [](const auto& it) { return it.expired(); });
  own_connections_.push_back(connection);
}

Task<std::shared_ptr<Connection>> ClusterClient::any_connection(CallOptions options) {
  if (transport_.directory() != nullptr && !bootstrap_.empty()) {
    Result<std::shared_ptr<Connection>> found = co_await search_for_broker();
    if (!found || !options.own_connection) co_return found;
  }
  Error last{ErrorKind::cannot_connect, "no bootstrap address is given"};
  const std::vector<Address> addresses = candidates();
  for (const Address& address : addresses) {
    Result<std::shared_ptr<Connection>> connection =
        co_await connection_to(address, Purpose::data, options.own_connection);
    if (connection.ok()) co_return connection;
    last = connection.error();
    // The brokers share their users, though not their certificates.
    if (last.kind == ErrorKind::refused || last.kind == ErrorKind::closed) break;
  }
  co_return last;
}

std::shared_ptr<Connection> ClusterClient::idle_connection(const Address& address) const {
  const auto slot = slots_.find(SlotKey(address, Purpose::data));
  const bool is_usable = slot != slots_.end() && slot->second->is_open() && slot->second->is_idle();
  return is_usable ? slot->second->connection : nullptr;
}

bool ClusterClient::has_hung_up(const Address& address, Purpose purpose) const {
  const auto slot = slots_.find(SlotKey(address, purpose));
  return slot != slots_.end() && slot->second->connection != nullptr &&
         !slot->second->connection->is_open();
}

Error ClusterClient::closed_meanwhile() {
  return Error{ErrorKind::closed, "the cluster client was closed"};
}

}  // namespace fencepost::client

// Look-ups. Each asks any broker and is repeated, with growing pauses, until the request timeout.
#include "client/routing/cluster_client.h"

#include <algorithm>

#include <asio/co_spawn.hpp>
#include <asio/detached.hpp>
#include <set>
#include "client/network/event.h"
#include "client/routing/explained.h"
#include "client/routing/named_coordinator.h"
#include "client/routing/retry.h"
#include "protocol/records/codecs.h"

namespace fencepost::client {

namespace {

using protocol::ApiKey;
using protocol::ErrorCode;

// Before, a broker could answer with an epoch that was not the leader's (KAFKA-9212).
constexpr int metadata_first_with_epochs = 9;

// Metadata is only read: after no answer it may simply be asked for again. How long to wait for a
// cluster that cannot be reached is the caller's affair.
bool is_worth_asking_again(const Error& error) {
  return is_retriable(error) && error.kind != ErrorKind::cannot_connect;
}

// A look-up that has ended without a broker: nothing was sent to one.
Error not_found(const std::string& what, ErrorCode code) {
  Error error = error_of(what, code);
  if (is_retriable(error)) error.kind = ErrorKind::cannot_connect;
  return error;
}

std::string why_no_coordinator(CoordinatorType type, ErrorCode code) {
  if (code != ErrorCode::coordinator_not_available) return to_string(code);
  return to_string(code) + "; check that enough brokers are up for " +
         (type == CoordinatorType::group ? "offsets.topic" : "transaction.state.log") +
         ".replication.factor";
}

Instant lookup_deadline(ClusterClient& cluster, const CallOptions& options) {
  return std::min(cluster.clock().now() + cluster.options().connection.request_timeout,
                  options.deadline);
}

Backoff lookup_backoff(ClusterClient& cluster) {
  return {
      {.backoff_first = cluster.options().lookup_backoff}, cluster.clock().now(), cluster.seed()};
}

// The first response of several brokers. The others may come when the ClusterClient is gone.
template <class Response>
struct FirstResponse {
  static asio::awaitable<void> await(std::shared_ptr<FirstResponse> self,
                                     std::shared_ptr<Connection> broker, Task<Response> call) {
    Result<Response> response = co_await std::move(call);
    if (self->done.is_set()) co_return;
    self->result = std::move(response);
    self->responder = std::move(broker);
    self->done.set();
  }

  Event done;
  std::optional<Result<Response>> result = {};
  std::shared_ptr<Connection> responder = {};
};

}  // namespace

template <class Response>
Task<Response> ClusterClient::ask_any(std::function<Task<Response>(Connection&)> ask,
                                      std::shared_ptr<Connection>* responder) {
  using First = FirstResponse<Response>;
  const asio::any_io_executor executor = co_await asio::this_coro::executor;
  const auto first = std::make_shared<First>(First{Event(executor)});
  for (std::set<std::string> asked; !first->done.is_set();) {
    const Result<std::shared_ptr<Connection>> any = co_await any_connection();
    if (!any && asked.empty()) co_return any.error();
    if (!any || !asked.insert(any.value()->address()).second) break;
    asio::co_spawn(executor, First::await(first, *any, ask(**any)), asio::detached);
    if (transport_.directory() == nullptr) break;
    const bool is_done = co_await wait_until(first->done, clock_, clock_.now() + slow_response);
    if (!is_done) try_last(any.value()->address());
  }
  co_await first->done.wait();
  *responder = first->responder;
  if (!*first->result) try_last(first->responder->address());
  co_return std::move(*first->result);
}

Task<protocol::MetadataResponse> ClusterClient::ask_for_metadata(TopicNames topics, bool creates) {
  const std::function<Task<protocol::MetadataResponse>(Connection&)> ask = [&](Connection& broker) {
    protocol::MetadataRequest request;
    // Before version 4 there is no flag against creating a topic by asking for it.
    request.allow_auto_topic_creation = creates || broker.versions_of(ApiKey::metadata).last < 4;
    if (!topics.has_value()) request.topics = std::nullopt;
    for (const std::string& name : topics.value_or(std::vector<std::string>()))
      request.topics->emplace_back().name = name;
    return broker.call(std::move(request));
  };
  const Instant asked_at = clock_.now();
  std::shared_ptr<Connection> broker;
  Result<protocol::MetadataResponse> response = co_await ask_any(ask, &broker);
  if (!response) co_return response;
  // A broker that has just started: it denies every topic.
  if (response->brokers.empty()) {
    try_last(broker->address());
    co_return Error{ErrorKind::stalled, broker->address() + " has no cluster metadata yet"};
  }
  const bool has_epochs = broker->versions_of(ApiKey::metadata).last >= metadata_first_with_epochs;
  if (!metadata_->remember(*response, has_epochs, asked_at)) try_last(broker->address());
  co_return response;
}

// A broker can lose and regain the leadership between two Metadata responses. Without its current
// leader epoch, stale metadata that names the leader in between would be accepted as newer.
void ClusterClient::confirm_leader(const TopicPartition& partition, const Connection& broker,
                                   std::int32_t epoch) {
  for (const auto& [node, address] : brokers())
    if (to_string(address) == broker.address()) metadata_->note_leader(partition, node, epoch);
}

void ClusterClient::doubt_leader(const TopicPartition& partition) {
  const std::optional<Leader> leader = known_leader(partition);
  if (!leader.has_value()) return;
  metadata_->doubt(partition);
  if (has_hung_up(leader->address, Purpose::data)) try_last(to_string(leader->address));
}

Task<std::shared_ptr<Connection>> ClusterClient::leader_of(TopicPartition partition,
                                                           CallOptions options) {
  const int closings = closings_;
  const std::optional<Leader> known = known_leader(partition);
  if (known.has_value() && has_hung_up(known->address, Purpose::data)) options.fresh_lookup = true;
  Result<Leader> leader = co_await find_leader(partition, options);
  if (!leader) co_return leader.error();
  if (closings != closings_) co_return closed_meanwhile();
  Address address = leader->address;
  Result<std::shared_ptr<Connection>> connection =
      co_await connection_to(std::move(address), Purpose::data, options.own_connection);
  if (!connection) doubt_leader(partition);
  co_return connection;
}

Task<Leader> ClusterClient::find_leader(TopicPartition partition, CallOptions options) {
  if (options.fresh_lookup) doubt_leader(partition);
  const int closings = closings_;
  const Instant begin = clock_.now();
  const Instant deadline = lookup_deadline(*this, options);
  Backoff backoff = lookup_backoff(*this);
  std::optional<Instant> missing_since;
  for (Instant next = begin; closings == closings_; next = backoff.next(clock_.now())) {
    const std::optional<Leader> leader = known_leader(partition);
    if (leader.has_value()) co_return *leader;
    std::vector<std::string> topics(1, partition.topic);
    const Result<void> metadata = co_await look_up(std::move(topics), next);
    if (!metadata && !is_worth_asking_again(metadata.error())) co_return metadata.error();
    if (known_leader(partition).has_value()) continue;
    const bool is_over = clock_.now() >= deadline;
    const ErrorCode problem =
        metadata.ok() ? metadata_->why_leaderless(partition) : ErrorCode::none;
    if (!is_missing(problem))
      missing_since.reset();
    else if (!missing_since.has_value())
      missing_since = clock_.now();
    if (metadata.ok() && (is_over || !protocol::is_retriable(problem))) {
      Error error = not_found("Metadata of " + to_string(partition), problem);
      // After an outage, the last answers may come from a broker that has not caught up yet.
      if (missing_since > begin + (deadline - begin) / 2) error.kind = ErrorKind::cannot_connect;
      co_return error;
    }
    if (is_over)
      co_return Error{ErrorKind::cannot_connect,
                      "no leader of " + to_string(partition) + ": " + metadata.error().text};
    if (closings != closings_) break;
    warn_if_lasting(begin, "leader lookup",
                    "cannot find the leader of " + to_string(partition) + ", retrying: " +
                        (metadata.ok() ? explained(problem) : metadata.error().text));
  }
  co_return closed_meanwhile();
}

Task<std::optional<Address>> ClusterClient::ask_for_coordinator(CoordinatorType type,
                                                                std::string key,
                                                                std::string* problem) {
  const std::function<Task<NamedCoordinator>(Connection&)> ask = [&](Connection& broker) {
    return coordinator_named_by(broker, type, key);
  };
  std::shared_ptr<Connection> broker;
  Result<NamedCoordinator> response = co_await ask_any(ask, &broker);
  if (!response) {
    if (!is_worth_asking_again(response.error())) co_return response.error();
    *problem = response.error().text;
    co_return std::optional<Address>();
  }
  const ErrorCode code = response->error_code;
  if (code == ErrorCode::none) co_return std::optional<Address>(response->address);
  *problem = why_no_coordinator(type, code);
  try_last(broker->address());
  if (protocol::is_retriable(code)) co_return std::optional<Address>();
  co_return not_found("FindCoordinator of " + key, code);
}

Task<std::shared_ptr<Connection>> ClusterClient::coordinator_of(CoordinatorType type,
                                                                std::string key,
                                                                CallOptions options) {
  const CoordinatorKey wanted(type, key);
  const std::optional<Address> doubted = known_coordinator(type, key);
  const auto known = coordinators_.find(wanted);
  if (known != coordinators_.end() &&
      (options.fresh_lookup || has_hung_up(known->second, Purpose::coordination) ||
       metadata_->has_departed(known->second, clock_.now()))) {
    // A coordinator that is cut off from the cluster would name itself again.
    try_last(to_string(known->second));
    coordinators_.erase(known);
  }
  const int closings = closings_;
  const Instant begin = clock_.now();
  const Instant deadline = lookup_deadline(*this, options);
  Backoff backoff = lookup_backoff(*this);
  std::string problem;
  while (closings == closings_ && !coordinators_.contains(wanted)) {
    Result<std::optional<Address>> found = co_await ask_for_coordinator(type, key, &problem);
    if (!found) co_return found.error();
    if (found->has_value()) {
      // Until the metadata shows that it is back, every request would look it up again.
      if (metadata_->has_departed(**found, clock_.now())) {
        std::vector<std::string> no_topics;
        (void)co_await look_up(std::move(no_topics));
      }
      if (*found == doubted) try_last(to_string(candidates().front()));  // it may know no better
      coordinators_[wanted] = **found;
      break;
    }
    if (clock_.now() >= deadline)
      co_return Error{ErrorKind::cannot_connect, "no coordinator of " + key + ": " + problem};
    if (closings != closings_) break;
    warn_if_lasting(begin, "coordinator lookup",
                    std::string("cannot find the coordinator of ") +
                        (type == CoordinatorType::group ? "group " : "transactional.id ") + key +
                        ", retrying: " + problem);
    Event interrupted(co_await asio::this_coro::executor);
    co_await pause_until(interrupted, backoff.next(clock_.now()));
  }
  if (closings != closings_) co_return closed_meanwhile();
  const Address address = coordinators_[wanted];
  Result<std::shared_ptr<Connection>> connection =
      co_await connection_to(address, Purpose::coordination, options.own_connection);
  if (!connection) coordinators_.erase(wanted);
  if (connection.ok() && options.confirms_coordinator) {
    const Result<void> confirmed =
        co_await confirm_coordinator(wanted, address, **connection, options.deadline);
    if (!confirmed) co_return confirmed.error();
  }
  co_return connection;
}

std::optional<Address> ClusterClient::known_coordinator(CoordinatorType type,
                                                        const std::string& key) const {
  const auto found = coordinators_.find({type, key});
  return found == coordinators_.end() ? std::nullopt : std::optional(found->second);
}

void ClusterClient::adopt_coordinators_of(const ClusterClient& other) {
  for (const auto& [key, address] : other.coordinators_) coordinators_[key] = address;
  for (const auto& [key, it] : other.confirmations_) confirmations_[key] = it;
}

protocol::Codecs& ClusterClient::batch_codecs() {
  if (batch_codecs_ == nullptr) batch_codecs_ = std::make_shared<protocol::Codecs>();
  return *batch_codecs_;
}

}  // namespace fencepost::client

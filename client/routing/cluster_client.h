// Routing: which broker a request goes to. Knows the cluster's brokers, leaders, topic ids and
// coordinators from Metadata and FindCoordinator, and keeps one connection per broker and purpose.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "client/network/address.h"
#include "client/network/buffer_pool.h"
#include "client/network/connection.h"
#include "client/routing/cluster_options.h"
#include "client/routing/metadata_cache.h"
#include "client/routing/warning_limiter.h"
#include "protocol/base/uuid.h"
#include "protocol/coordinator_type.h"
#include "protocol/messages/metadata.h"
#include "protocol/topic_partition.h"

namespace fencepost::protocol {
class Codecs;
}

namespace fencepost::client {

using protocol::CoordinatorType;

class ClusterIdentity;

// What waits at a coordinator (a join round) must not hold up data, and the reverse: each purpose
// has its own connection, as in Kafka's consumer.
enum class Purpose { data, coordination };

// One client of one cluster; all its coroutines run on one executor and must have ended before it
// is destroyed: close() ends them, and a producer's shut_down() waits for its own. A call is one
// attempt: what the broker answers is handed to the caller, who may ask again with
// CallOptions::fresh_lookup after NOT_LEADER_OR_FOLLOWER or NOT_COORDINATOR. A leader or
// coordinator that has hung up, or cannot be connected to, is looked up again by the next call. A
// look-up itself is repeated up to the request timeout. Its own errors, nothing was sent:
// cannot_connect (the text names the address or what could not be found), refused (the topic is
// missing, or the user is not let in) and closed (by close()); the others are Connection's.
// A broker of another cluster than the one first reached counts as one that cannot be connected to.
class ClusterClient {
 public:
  // Transport and clock must outlive the client and the io_context's coroutines.
  ClusterClient(Transport& transport, Clock& clock, std::vector<Address> bootstrap,
                ClusterClientOptions options = {});
  ~ClusterClient();
  // Where `other`, which has to be idle, stands: what it knows, and its open connections.
  ClusterClient(const ClusterClient& other, Transport& transport, Clock& clock,
                asio::any_io_executor executor);
  ClusterClient(const ClusterClient&) = delete;
  ClusterClient& operator=(const ClusterClient&) = delete;

  template <class Request>
  Task<typename Request::Response> call_leader(TopicPartition partition, Request request,
                                               CallOptions options = {});
  template <class Request>
  Task<typename Request::Response> call_coordinator(CoordinatorType type, std::string key,
                                                    Request request, CallOptions options = {});
  // That broker and no other. Error cannot_connect when the last metadata does not name it.
  template <class Request>
  Task<typename Request::Response> call_broker(std::int32_t broker_id, Request request,
                                               CallOptions options = {});
  // Any broker that can be reached; after a failure the next call tries another one first.
  template <class Request>
  Task<typename Request::Response> call_any(Request request, CallOptions options = {});

  Task<Leader> find_leader(TopicPartition partition, CallOptions options = {});
  Task<std::shared_ptr<Connection>> leader_of(TopicPartition partition, CallOptions options = {});
  Task<std::shared_ptr<Connection>> coordinator_of(CoordinatorType type, std::string key,
                                                   CallOptions options = {});
  Task<std::shared_ptr<Connection>> broker(std::int32_t broker_id, CallOptions options = {});
  Task<std::shared_ptr<Connection>> any_connection(CallOptions options = {});
  Task<std::shared_ptr<Connection>> connection_to(Address address, Purpose purpose,
                                                  bool is_own = false);

  // Asks for these topics (nothing: all that there are) and remembers the answer. Concurrent calls
  // share requests, but never one that was sent before the call began.
  Task<protocol::MetadataResponse> refresh_metadata(std::optional<std::vector<std::string>> topics);
  // The same without the response. It is sent at `latest`, or earlier with that of another caller.
  Task<void> look_up(std::vector<std::string> topics, Instant latest = {});
  // Asks for all known topics once next_refresh() has come. Whoever
  // runs for long has to call it, because this client starts no coroutine of its own.
  asio::awaitable<void> refresh_if_aged();
  Instant next_refresh() const { return next_refresh_; }
  MetadataCache& metadata() const { return *metadata_; }
  // From now on, both clients have the cache of `other`. They must run on one executor.
  void share_metadata_of(const ClusterClient& other) { metadata_ = other.metadata_; }
  // One FindCoordinator; nothing when the broker asks to try again, with the reason in `problem`.
  Task<std::optional<Address>> ask_for_coordinator(CoordinatorType type, std::string key,
                                                   std::string* problem);
  std::optional<Address> known_coordinator(CoordinatorType type, const std::string& key) const;
  // Replaces the known coordinators, and their confirmations, with those that `other` knows.
  void adopt_coordinators_of(const ClusterClient& other);
  // The known coordinator has completed a rebalance. That takes a replicated write, which a deposed
  // one cannot make, so it counts as confirmed.
  void note_rebalance(const std::string& group_id);
  // Whether CallOptions::confirms_coordinator would pass now without a request.
  bool has_confirmed_coordinator(const std::string& group_id) const;
  // Notes that this broker has responded as the partition's leader in that epoch or a later one.
  // Metadata of an earlier epoch is ignored from then on.
  void confirm_leader(const TopicPartition& partition, const Connection& broker,
                      std::int32_t epoch);
  // As in MetadataCache.
  std::optional<Leader> known_leader(const TopicPartition& it) const {
    return metadata_->leader(it);
  }
  std::uint64_t leader_changes() const { return metadata_->changes(); }
  std::int32_t partition_count(const std::string& it) const {
    return metadata_->partition_count(it);
  }
  const std::map<std::int32_t, Address>& brokers() const { return metadata_->brokers(); }
  Uuid topic_id(const std::string& topic) const { return metadata_->topic_id(topic); }
  std::string topic_name(const Uuid& id) const { return metadata_->topic_name(id); }
  // The transaction version (KIP-890) by the newest finalized features that a broker has told when
  // its connection was opened; 0 before the first.
  int transaction_version() const { return transaction_version_; }

  // The handler gets the warnings of this client and of the producers, fetchers and group members
  // that use it: lasting failures of retry loops, and lasting throttling.
  void set_warning_handler(std::function<void(const std::string&)> handler);
  // Passes the text to the handler, at most once in 30 s for each kind; see WarningLimiter.
  void warn(const std::string& kind, std::string text, WarningCause cause = WarningCause::retrying);
  // The same for a problem that began at `since`, once it has lasted for warning_grace.
  void warn_if_lasting(Instant since, const std::string& kind, std::string text);
  // For the text of a timeout: the last failure that was retried since then, in brackets, if any.
  std::string last_failure(Instant since) const;
  // For every Backoff of this client. Its partitions then retry together, but apart from those of
  // other clients.
  std::uint64_t seed() const { return seed_; }

  // Shared by the producers of this client.
  BufferPool& batch_buffers() { return batch_buffers_; }
  protocol::Codecs& batch_codecs();
  Clock& clock() { return clock_; }
  const ClusterClientOptions& options() const { return options_; }
  // Closes every connection: all calls end with closed or unknown_outcome, look-ups after their
  // pause or attempt to connect. Later calls connect again.
  void close();
  // As close(), but also ends those pauses and attempts to connect at once.
  void interrupt();
  // Going offline interrupts, and then fails every call with io, which no loop retries.
  void set_offline(bool is_offline);
  // Producers, fetchers and group members hold a lease until they shut down. Releasing the last one
  // closes the connections that nobody holds, so that io_context::run() can return.
  using Lease = std::shared_ptr<void>;
  Lease lease() const { return leases_; }
  void release(Lease& lease);
  // No connection is being opened, and none waits for an answer.
  bool is_idle() const;
  bool has_reached_cluster() const;

 private:
  struct Confirmation {
    Address coordinator;
    Instant end{};
    Result<void> outcome = {};
  };
  struct Opening;
  struct Slot;
  struct MetadataRound;
  using TopicNames = std::optional<std::vector<std::string>>;
  using SharedMetadata = std::shared_ptr<const protocol::MetadataResponse>;
  using SlotKey = std::pair<Address, Purpose>;
  using CoordinatorKey = std::pair<CoordinatorType, std::string>;

  // Sends a request that only reads to one more broker whenever those before are slow.
  template <class Response>
  Task<Response> ask_any(std::function<Task<Response>(Connection&)> ask,
                         std::shared_ptr<Connection>* responder);
  Task<SharedMetadata> join_round(std::vector<std::string> topics, Instant latest, bool creates);
  Task<protocol::MetadataResponse> ask_for_metadata(TopicNames topics, bool creates = false);
  Task<void> confirm_coordinator(const CoordinatorKey& key, const Address& address,
                                 Connection& coordinator, Instant deadline);
  Task<void> ask_witnesses(const CoordinatorKey& key, const Address& address,
                           Connection& coordinator, Instant deadline);
  // Null if there is none.
  std::shared_ptr<Connection> idle_connection(const Address& address) const;
  Error note_connect_failure(Error error, const std::vector<Address>& servers, Instant began);
  Interruption new_interruption();
  void note_throttling(const std::string& broker, Duration throttle_time);
  void doubt_leader(const TopicPartition& partition);
  // Connects to one of the servers. A transport without a directory tries only the first.
  Task<std::shared_ptr<Connection>> open(std::vector<Address> servers);
  // The first of candidates() that is alive, without waiting long for dead ones.
  Task<std::shared_ptr<Connection>> search_for_broker();
  void remember_own(const std::shared_ptr<Connection>& connection);
  static Error closed_meanwhile();
  // Any broker will do, but this one ("host:port") only when the others have failed since.
  void try_last(const std::string& broker);
  bool has_hung_up(const Address& address, Purpose purpose) const;
  std::vector<Address> candidates() const;
  // As wait_until(), but interrupt() sets the event.
  asio::awaitable<void> pause_until(Event& event, Instant end);

  Transport& transport_;
  Clock& clock_;
  std::vector<Address> bootstrap_;
  ClusterClientOptions options_;
  std::shared_ptr<ClusterIdentity> identity_;  // null: not checked
  Lease leases_ = std::make_shared<char>();
  std::shared_ptr<Opening> search_;
  std::uint64_t seed_ = 0;
  std::shared_ptr<MetadataCache> metadata_ = std::make_shared<MetadataCache>();
  std::shared_ptr<MetadataRound> next_round_;
  std::weak_ptr<MetadataRound> last_round_;
  Instant next_refresh_ = clock_.now() + options_.metadata_max_age;
  std::map<CoordinatorKey, Address> coordinators_;
  std::map<CoordinatorKey, Confirmation> confirmations_;
  std::shared_ptr<Event> hearing_ended_;  // while ask_witnesses() runs
  std::map<SlotKey, std::shared_ptr<Slot>> slots_;
  std::vector<std::weak_ptr<Connection>> own_connections_;
  std::vector<std::string> failed_;  // "host:port", who failed last at the end
  BufferPool batch_buffers_;
  std::shared_ptr<protocol::Codecs> batch_codecs_;
  std::optional<Instant> refused_since_;  // the first refused login after the last accepted one
  std::int64_t features_epoch_ = -1;
  int transaction_version_ = 0;
  bool has_reached_advertised_ = false;  // an address that is not a bootstrap server
  bool is_offline_ = false;
  int closings_ = 0;  // how often close() was called
  std::vector<std::weak_ptr<std::function<void()>>> interruptions_;
  std::function<void(const std::string&)> warning_handler_;
  WarningLimiter warnings_;
  std::pair<Instant, std::string> last_failure_;
  Instant throttled_since_{};
  Instant throttled_until_{};
};

template <class Request>
Task<typename Request::Response> ClusterClient::call_leader(TopicPartition partition,
                                                            Request request, CallOptions options) {
  Result<std::shared_ptr<Connection>> leader = co_await leader_of(std::move(partition), options);
  if (!leader) co_return leader.error();
  co_return co_await leader.value()->call(std::move(request), options);
}

template <class Request>
Task<typename Request::Response> ClusterClient::call_coordinator(CoordinatorType type,
                                                                 std::string key, Request request,
                                                                 CallOptions options) {
  Result<std::shared_ptr<Connection>> coordinator =
      co_await coordinator_of(type, std::move(key), options);
  if (!coordinator) co_return coordinator.error();
  co_return co_await coordinator.value()->call(std::move(request), options);
}

template <class Request>
Task<typename Request::Response> ClusterClient::call_broker(std::int32_t broker_id, Request request,
                                                            CallOptions options) {
  Result<std::shared_ptr<Connection>> connection = co_await broker(broker_id, options);
  if (!connection) co_return connection.error();
  co_return co_await connection.value()->call(std::move(request), options);
}

template <class Request>
Task<typename Request::Response> ClusterClient::call_any(Request request, CallOptions options) {
  Result<std::shared_ptr<Connection>> any = co_await any_connection(options);
  if (!any) co_return any.error();
  Result<typename Request::Response> response =
      co_await any.value()->call(std::move(request), options);
  if (!response) try_last(any.value()->address());
  co_return response;
}

}  // namespace fencepost::client

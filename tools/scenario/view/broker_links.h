// The observer's own connections. Unlike a ClusterClient, they repeat only a throttled Fetch and
// never wait for a leader, because the run's timeouts keep running while it looks.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "protocol/error_code.h"
#include "tools/scenario/properties/cluster_view.h"
#include "tools/simulation/world.h"

namespace fencepost::scenario {

inline constexpr const char* observer_client_id = "fencepost-observer";

// For a Fetch with min_bytes 0, which Kafka answers at once. Some other brokers take max_wait_ms as
// their time for reading, and return nothing if it is 0.
inline constexpr std::int32_t prompt_fetch_wait_ms = 100;

class BrokerLinks {
  struct Call {
    int version = 0;
    std::optional<Result<SharedBytes>> body;
  };

 public:
  // A request in flight. Send several before awaiting one, so that their round trips overlap.
  template <class Request>
  struct Sent {
    std::shared_ptr<Call> call;
  };

  // The world must outlive the links.
  explicit BrokerLinks(World& world) : world_(world) {}
  ~BrokerLinks();
  BrokerLinks(const BrokerLinks&) = delete;
  BrokerLinks& operator=(const BrokerLinks&) = delete;

  World& world() { return world_; }
  // A broker that responds, if there is one.
  client::Address any_broker();
  // The highest version that the broker and we both have, or -1.
  int version_of(const client::Address& broker, protocol::ApiKey key);

  template <class Request>
  Sent<Request> send(const client::Address& broker, const Request& request,
                     std::optional<int> version_max = std::nullopt) {
    constexpr protocol::ApiKey key = protocol::api_key_of<Request>;
    std::shared_ptr<Call> call = prepare(broker, key, version_max);
    if (!call->body)
      start(broker, key, protocol::Codec<Request>::encode(request, call->version), call);
    return {std::move(call)};
  }

  // The actors keep running meanwhile. Errors: stalled if the run itself has taken the broker away,
  // and those of a Connection. A broker that has timed out is not awaited again until it is back.
  template <class Request>
  Result<typename Request::Response> await(const Sent<Request>& sent) {
    const Result<SharedBytes>& body = body_of(*sent.call);
    if (!body) return body.error();
    return protocol::Codec<typename Request::Response>::decode(*body, sent.call->version);
  }

 private:
  struct Link;

  static asio::awaitable<void> open(World* world, client::Address address,
                                    std::shared_ptr<Link> link);
  static asio::awaitable<void> exchange(World* world, std::shared_ptr<Link> link,
                                        protocol::ApiKey key, Frame body,
                                        std::shared_ptr<Call> call);
  // Begins to connect if it has to. Null for a broker that the run has taken away.
  Link* link_to(const client::Address& broker);
  std::shared_ptr<Call> prepare(const client::Address& broker, protocol::ApiKey key,
                                std::optional<int> version_max);
  void start(const client::Address& broker, protocol::ApiKey key, Result<Frame> body,
             const std::shared_ptr<Call>& call);
  const Result<SharedBytes>& body_of(const Call& call);

  World& world_;
  std::map<client::Address, std::shared_ptr<Link>> links_;
};

// "Fetch returned NOT_LEADER_OR_FOLLOWER". Its kind is stalled if every client would retry it.
Error error_from(protocol::ApiKey key, protocol::ErrorCode code);
// An error of the kind stalled is an outage.
Gap gap_from(Gap::Part part, const std::string& subject, const Error& error,
             TopicPartition partition = {});

}  // namespace fencepost::scenario

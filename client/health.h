// The state of a client, for a readiness or liveness probe. client/OPERATIONS.md shows both.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>

#include "client/log.h"
#include "client/status.h"

namespace fencepost::client {

struct BrokerHealth {
  std::int32_t id = -1;  // -1: the cluster does not list this address, as with a bootstrap server
  bool is_connected =
      false;  // a connection is open, and the broker has responded since its last error
  std::string last_error;             // of a connection; it stays after a recovery
  std::optional<WarningCause> cause;  // of last_error: unreachable, tls or login
  std::optional<std::chrono::nanoseconds> since_error;
  std::optional<std::chrono::nanoseconds> since_response;
};

enum class Membership {
  none,         // the client has no subscription
  joining,      // it has not joined yet, or has lost its place
  member,       // the coordinator has confirmed it within session.timeout.ms
  unconfirmed,  // not for that long, so it gets no records
  ended,        // the group has refused it for good
};

struct Health {
  // Success means ready: a broker that the cluster lists is connected, no partition has been
  // unreadable for two seconds, and a subscriber is a member and has a topic that exists. Otherwise
  // it has the reason, with retry if that may pass, or else with fix or close.
  Status status;
  std::map<std::string, BrokerHealth> brokers;  // by "host:port"
  Membership membership = Membership::none;
  std::int32_t generation = -1;
  // Since the last work that stays done: an acknowledged record, a commit or, for a consumer
  // without transactions, a poll that got further than the last. At first, since the client was
  // created. It also grows while there is nothing to do. If the backlog of one partition has waited
  // longer for such work, and not just for its turn among the partitions, it is that time.
  std::chrono::nanoseconds since_progress{};
  // Whether records wait to be sent, committed or polled, or a rebalance waits for poll(). That
  // includes records behind an open transaction, and any partition whose broker has not recently
  // confirmed its end. Paused partitions do not count.
  bool has_backlog = false;
};

}  // namespace fencepost::client

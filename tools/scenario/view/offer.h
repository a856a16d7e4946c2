// What an existing cluster offers and allows. Steps fit their defaults to it.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "protocol/base/result.h"
#include "protocol/base/time.h"

namespace fencepost::scenario {

struct BrokerOffer {
  // The highest version of each API and the level of each feature, by name, if it is offered.
  // transaction.version is the level that a client can use with these API versions.
  std::map<std::string, int> levels;
  std::map<std::string, std::string> settings = {};  // empty if the broker does not show them
  bool hides_transaction_version = false;            // its finalized level is higher
};

// A limit is known only if one of the wanted timeouts exceeds it.
struct TimeoutLimits {
  Duration min = Duration::min();
  Duration max = Duration::max();

  [[nodiscard]] Duration nearest(Duration wanted) const { return std::clamp(wanted, min, max); }
};

struct ClusterOffer {
  std::map<int, BrokerOffer> brokers;
  // For new topics: three or the brokers' larger default, as far as size and policy allow. -1 if
  // the policy accepts only the default.
  std::int16_t replication_factor = 1;
  std::optional<int> min_insync_replicas = {};  // of a new topic, if the user may see it
  TimeoutLimits transaction_timeout = {};
  TimeoutLimits session_timeout = {};  // of the classic group protocol
  // Why the user cannot have the wanted topics, transactions or groups at all, with the remedy.
  std::vector<std::string> obstacles = {};
  bool shows_topic_settings = true;  // false if the user lacks DESCRIBE_CONFIGS on its topics
  bool allows_one_replica = false;   // the policy and min.insync.replicas are known to allow it
  Duration round_trip{};
  // Why a topic with one partition and no settings is refused, whatever its replication factor.
  std::string plain_topic_refusal = {};

  // For topics that need not survive a broker's failure.
  [[nodiscard]] std::int16_t fewest_replicas() const {
    return allows_one_replica ? std::int16_t{1} : replication_factor;
  }
  // The level that clients use with every broker.
  [[nodiscard]] int transaction_version() const;
  // The obstacles as one error of the kind `refused`.
  [[nodiscard]] Result<void> check_obstacles() const;
};

}  // namespace fencepost::scenario

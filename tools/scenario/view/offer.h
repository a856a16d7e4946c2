// What an existing cluster offers and allows. Steps fit their defaults to it.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <set>
#include "protocol/base/result.h"
#include "protocol/base/time.h"

namespace fencepost::scenario {

using TopicConfig = std::map<std::string, std::string>;

enum class BrokerRole { leader, transaction_coordinator, group_coordinator };

// A broker in its role for one partition, transactional id or group, named as in the file.
struct BrokerDuty {
  BrokerRole role = BrokerRole::leader;
  std::string name;
  int broker = -1;  // -1: not known
  auto operator<=>(const BrokerDuty&) const = default;
};
using Duties = std::set<BrokerDuty>;

// "broker 2" or "brokers 1, 3"
std::string brokers_text(const std::set<int>& ids);

struct BrokerOffer {
  // The highest version of each API and the level of each feature, by name, if it is offered.
  // transaction.version is the level that a client can use with these API versions.
  std::map<std::string, int> levels;
  std::map<std::string, std::string> settings = {};  // empty if the broker does not show them
  bool hides_transaction_version = false;            // its finalized level is higher
  std::string address = {};                          // "host:port"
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
  bool compacts = false;             // a topic with `topic_config` is known to be compacted
  Duration round_trip{};
  // Why a topic with one partition and only `topic_config` is refused, whatever its replication
  // factor.
  std::string plain_topic_refusal = {};
  // For new topics: the user's settings, and cleanup.policy=delete if the default may be another.
  TopicConfig topic_config = {};
  // The brokers that coordinate anything; empty if that is not known.
  std::set<int> transaction_coordinators = {};
  std::set<int> group_coordinators = {};
  // These are known only if guarantees are going to run.
  std::set<int> cordoned = {};       // they accept no new replicas, although other brokers do
  bool refuses_assignments = false;  // of replicas
  bool refuses_deletion = false;     // of topics
  bool has_tried_deletion = false;   // which has taken a topic

  // For topics that need not survive a broker's failure.
  [[nodiscard]] std::int16_t fewest_replicas() const {
    return allows_one_replica ? std::int16_t{1} : replication_factor;
  }
  // False if the broker is cordoned, or known to lead no partition of that role's internal topic.
  [[nodiscard]] bool may_serve(int broker, BrokerRole role) const;
  // The level that clients use with every broker.
  [[nodiscard]] int transaction_version() const;
  // The obstacles as one error of the kind `refused`.
  [[nodiscard]] Result<void> check_obstacles() const;
};

// `needed`, and the other keys of `given`. Adds a sentence to `conflicts` for each given value that
// loses.
TopicConfig merged_config(TopicConfig needed, const TopicConfig& given, const std::string& topic,
                          std::vector<std::string>* conflicts = nullptr);

}  // namespace fencepost::scenario

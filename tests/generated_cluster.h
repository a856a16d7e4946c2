// Draws sound clusters that are not like our own: replicated, distant, slow, restricted, or behind
// a proxy. Change any field of a drawn cluster before you start it.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "minibroker/security/acl.h"
#include "tests/cluster_quirks.h"

namespace fencepost::tests {

struct DrawnCluster {
  // Release, size, replication, min ISR, limits on timeouts, and sweep intervals.
  minibroker::ClusterSettings settings;
  ClusterQuirks quirks = {};
  Duration round_trip{};                      // between clients and brokers
  std::map<std::string, double> quotas = {};  // of each user, such as controller_mutation_rate
  // If there are any, the cluster has an authorizer. Clients without SASL are User:ANONYMOUS.
  std::vector<minibroker::security::Acl> acls = {};
  std::optional<int> down_broker = {};
  std::map<std::string, std::string> topic_config =
      {};  // what a user has to pass to meet the policy
};

// Drawn ACLs allow only names that begin with this, and nothing on the cluster.
inline constexpr const char* tenant_prefix = "team.";

DrawnCluster draw_cluster(std::uint64_t seed, std::optional<int> broker_count = {});
// Adds what the other users and the operators of a cluster bring: an exhausted quota, a zone that
// is down, demands and limits for topics, and compaction by default.
DrawnCluster draw_shared_cluster(std::uint64_t seed);
// For the message of a failed test.
std::string to_string(const DrawnCluster& cluster);

// The cluster in virtual time. A copy of this world has the same brokers without the quirks.
std::unique_ptr<scenario::World> start_cluster(const DrawnCluster& cluster);

// Allows these operations to User:ANONYMOUS on the names with that prefix, or on all if it is
// empty.
std::vector<minibroker::security::Acl> allow(
    minibroker::security::ResourceType type, const std::string& prefix,
    const std::vector<minibroker::security::Operation>& operations);
// Replaces all ACLs of a cluster that was started with some.
void set_acls(scenario::World& world, const std::vector<minibroker::security::Acl>& acls);

}  // namespace fencepost::tests

// Chooses the coordinator of a transactional id or group by trying names with FindCoordinator. That
// creates nothing, and needs neither an ACL on the internal topics nor Kafka's hash function.
#pragma once

#include <set>
#include <string>

#include "client/routing/cluster_client.h"
#include "tools/scenario/language/naming.h"
#include "tools/scenario/view/offer.h"

namespace fencepost::scenario {

// The coordinators of up to 512 names with this prefix. It stops when it has found `count`, and
// returns none if a lookup fails.
asio::awaitable<std::set<int>> coordinating_brokers(client::ClusterClient& cluster, BrokerRole role,
                                                    std::string prefix, std::size_t count);

// Tags the duty's name so that its broker coordinates it, and leaves the actual coordinator in
// `duty`. Broker -1 stands for any. Errors: those of a call, and what the broker refuses.
client::Task<void> choose_coordinator(client::ClusterClient& cluster, BrokerDuty& duty,
                                      Naming& naming);

}  // namespace fencepost::scenario

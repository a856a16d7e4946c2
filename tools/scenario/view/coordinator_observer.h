// Reads the run's transactions, groups and committed offsets from their coordinators. It sends
// nothing in a member's or a producer's name, so it renews no session.
#pragma once

#include <map>
#include <set>
#include <string>

#include "protocol/coordinator_type.h"
#include "tools/scenario/traffic/used_names.h"
#include "tools/scenario/view/broker_links.h"

namespace fencepost::scenario {

class CoordinatorObserver {
 public:
  // `names` must outlive it.
  explicit CoordinatorObserver(const UsedNames& names) : names_(names) {}

  // Both add to the view what exists, and a gap for what they cannot see.
  void add_transactions(BrokerLinks& links, ClusterView& view);
  // Staged offsets are found only for `partitions`.
  void add_groups(BrokerLinks& links, const std::set<TopicPartition>& partitions,
                  ClusterView& view);

 private:
  using Coordinators = std::map<std::string, client::Address>;

  Coordinators& known(protocol::CoordinatorType type);
  Coordinators locate(BrokerLinks& links, protocol::CoordinatorType type,
                      const std::set<std::string>& keys, ClusterView& view);
  // Adds a gap, and forgets the coordinator, which may have moved.
  void hide(protocol::CoordinatorType type, const std::string& key, const Error& error,
            ClusterView& view);

  const UsedNames& names_;
  Coordinators of_transactions_, of_groups_;
};

}  // namespace fencepost::scenario

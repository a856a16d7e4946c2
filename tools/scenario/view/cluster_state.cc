#include "tools/scenario/view/cluster_state.h"

#include <algorithm>

#include "minibroker/base/internal_topics.h"
#include "minibroker/server/control/state_json.h"

namespace fencepost::scenario {

namespace {

using minibroker::server::to_json;
using Json = nlohmann::ordered_json;

std::string name_of(const minibroker::BrokerState& it) {
  return std::to_string(it.id);
}
std::string name_of(const minibroker::PartitionState& it) {
  return it.topic + "-" + std::to_string(it.index);
}
std::string name_of(const minibroker::TransactionState& it) {
  return it.transactional_id;
}
std::string name_of(const minibroker::GroupState& it) {
  return it.group_id;
}

Json to_json(const minibroker::PartitionState& it) {
  return minibroker::server::to_json(it, true);
}

template <class Thing>
void add_changes(const char* kind, const std::vector<Thing>& before,
                 const std::vector<Thing>& after, Json& changes) {
  Json changed = Json::object();
  for (const Thing& it : before) changed[name_of(it)] = nullptr;
  for (const Thing& it : after) {
    if (std::find(before.begin(), before.end(), it) == before.end())
      changed[name_of(it)] = to_json(it);
    else
      changed.erase(name_of(it));
  }
  if (!changed.empty()) changes[kind] = std::move(changed);
}

// People are shown the transactions and groups instead that are in the internal topics.
std::vector<minibroker::PartitionState> without_internal(const ClusterState& state) {
  std::vector<minibroker::PartitionState> partitions;
  std::copy_if(state.partitions.begin(), state.partitions.end(), std::back_inserter(partitions),
               [](const minibroker::PartitionState& it) {
                 return !minibroker::is_internal_topic(it.topic);
               });
  return partitions;
}

}  // namespace

ClusterState state_of(const minibroker::Cluster& cluster) {
  return {cluster.brokers(), cluster.partitions(), cluster.transactions(), cluster.groups()};
}

Json changes_between(const ClusterState& before, const ClusterState& after) {
  Json changes = Json::object();
  add_changes("brokers", before.brokers, after.brokers, changes);
  add_changes("partitions", without_internal(before), without_internal(after), changes);
  add_changes("transactions", before.transactions, after.transactions, changes);
  add_changes("groups", before.groups, after.groups, changes);
  return changes;
}

Json changes_json(const StateChanges& changes, std::size_t batches_max) {
  ClusterState changed = changes.changed;
  for (minibroker::PartitionState& partition : changed.partitions)
    if (const LogDetails& log = changes.logs.at(name_of(partition)); log.batch_count > batches_max)
      std::erase_if(partition.batches, [&log](const minibroker::BatchSummary& it) {
        return it.base_offset < log.changed_from;
      });
  Json json = changes_between(changes.gone, changed);
  for (const auto& [name, log] : changes.logs)
    if (log.batch_count > batches_max) json["partitions"][name]["batches_from"] = log.changed_from;
  return json;
}

}  // namespace fencepost::scenario

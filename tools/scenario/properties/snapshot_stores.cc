#include "tools/scenario/properties/snapshot_stores.h"

#include <algorithm>

#include "tools/scenario/properties/snapshots.h"

namespace fencepost::scenario {

namespace {

using GroupInputs = std::set<std::pair<std::string, std::string>>;

// What one actor's steps name.
struct SnapshotRole {
  std::string group;     // the last one so far
  std::string consumed;  // the topic of its last `consume` so far
  GroupInputs committed;
  GroupInputs subscribed;
  std::map<std::string, bool> written;  // topics, and whether any value has @N
  std::set<std::string> recovered;

  void take(const Step& step);
  void take_request(const Step& step);
};

bool writes_position(const Node& node) {
  return snapshot_offset(node.text) || node.text.find("@$") != std::string::npos ||
         std::ranges::any_of(node.items, writes_position) ||
         std::ranges::any_of(node.entries, writes_position, &Node::Entry::value);
}

void SnapshotRole::take_request(const Step& step) {
  const std::optional<ApiKey> api = step.verb->api;
  for (const std::string& topic : step.request.topics) {
    if (api == ApiKey::produce) written[topic] |= writes_position(step.written);
    if (api == ApiKey::offset_commit || api == ApiKey::txn_offset_commit)
      for (const std::string& named : step.request.groups) committed.emplace(named, topic);
  }
}

void SnapshotRole::take(const Step& step) {
  if (step.verb->is_request()) return take_request(step);
  const Arguments& arguments = step.arguments;
  const Verb verb = step.verb->id;
  group = arguments.text("group").value_or(group);
  if (step.verb->api == ApiKey::produce)
    for (const TopicPartition& it : arguments.partitions("to"))
      written[it.topic] |= verb == Verb::snapshot || writes_position(step.written);
  if (verb == Verb::start) {
    written[arguments.text("snapshots").value_or("")] = true;
    committed.emplace(group, arguments.text("input").value_or(""));
  }
  if (step.verb->effect == Effect::membership)
    for (const std::string& topic : arguments.texts("topics")) subscribed.emplace(group, topic);
  for (const TopicPartition& it : arguments.partitions("from")) {
    if (verb == Verb::recover) recovered.insert(it.topic);
    if (verb == Verb::consume) {
      subscribed.emplace(group, it.topic);
      consumed = it.topic;
    }
  }
  if (arguments.text("offsets")) committed.emplace(group, consumed);
  for (const auto& [partition, offset] : arguments.offsets("offsets"))
    committed.emplace(group, partition.topic);
  const Node with_saved_offsets = arguments.tree("offsets");
  for (const Node::Entry& it : with_saved_offsets.entries)
    committed.emplace(group, it.key.substr(0, it.key.rfind('-')));
}

using SnapshotRoles = std::map<std::string, SnapshotRole>;

void add_sources(SnapshotStore& store, GroupInputs inputs, bool may_be_certain) {
  std::erase_if(inputs, [&store](const auto& it) { return it.second == store.topic; });
  for (const auto& input : inputs) {
    auto at = std::ranges::find_if(store.sources, [&input](const SnapshotStore::Source& it) {
      return it.group == input.first && it.input == input.second;
    });
    if (at == store.sources.end())
      at = store.sources.insert(at, {input.first, input.second, false});
    at->is_certain |= may_be_certain && inputs.size() == 1;
  }
}

SnapshotStore store_of_writers(const std::string& topic, const SnapshotRoles& roles) {
  SnapshotStore store{topic, {}, false};
  for (const auto& [actor, role] : roles) {
    const auto at = role.written.find(topic);
    if (at == role.written.end()) continue;
    store.has_positions |= at->second;
    add_sources(store, role.committed.empty() ? role.subscribed : role.committed, true);
  }
  return store;
}

// A table of plain values that no consumer writes, nobody recovers, and no two actors compete for.
bool is_bystander(const SnapshotStore& store, const SnapshotRoles& roles) {
  int writers = 0;
  for (const auto& [actor, role] : roles) {
    if (role.recovered.contains(store.topic)) return false;
    if (role.written.contains(store.topic)) ++writers;
  }
  return !store.has_positions && store.sources.empty() && writers <= 1;
}

// A file may play one application as two actors, a consumer and a producer.
void add_unclaimed_sources(std::vector<SnapshotStore>& stores, const SnapshotRoles& roles) {
  GroupInputs unclaimed;
  for (const auto& [actor, role] : roles)
    unclaimed.insert(role.committed.begin(), role.committed.end());
  bool is_any_claimed = false;
  for (const SnapshotStore& store : stores)
    for (const SnapshotStore::Source& it : store.sources) {
      unclaimed.erase({it.group, it.input});
      is_any_claimed = true;
    }
  for (SnapshotStore& store : stores)
    if (store.sources.empty()) add_sources(store, unclaimed, !is_any_claimed && stores.size() == 1);
}

}  // namespace

std::vector<SnapshotStore> snapshot_stores(const Scenario& scenario, const std::string& variant) {
  SnapshotRoles roles;
  for (const Step& step : scenario.steps)
    if (!step.actor.empty() && step.runs_in(variant)) roles[step.actor].take(step);
  std::vector<SnapshotStore> stores = scenario.snapshots;
  for (SnapshotStore& it : stores)
    if (it.sources.empty()) it = store_of_writers(it.topic, roles);
  if (stores.empty()) {
    for (const minibroker::TopicSettings& it : scenario.topics)
      if (is_snapshot_topic(scenario, it.name)) stores.push_back(store_of_writers(it.name, roles));
    if (std::ranges::any_of(stores, &SnapshotStore::has_positions))
      std::erase_if(stores, [&roles](const SnapshotStore& it) { return is_bystander(it, roles); });
  }
  add_unclaimed_sources(stores, roles);
  return stores;
}

const std::vector<SnapshotStore>& SnapshotStores::of(const StepFacts& facts) {
  if (stores_ == nullptr)
    stores_ = std::make_shared<const std::vector<SnapshotStore>>(
        snapshot_stores(facts.scenario, facts.variant));
  return *stores_;
}

std::string missing_position_text(const TopicPartition& partition, const std::string& record) {
  return record + " in " + to_string(partition) +
         " does not say how much input it covers; end each value in @N, the next input offset, as "
         "in sum@150, or name the right topic under `snapshots`";
}

}  // namespace fencepost::scenario

// The header key `snapshots`: which topics the snapshot properties read, and whose offsets.
#include <algorithm>
#include <span>

#include "tools/scenario/language/values.h"
#include "tools/scenario/language/words.h"
#include "tools/scenario/parse/parser_parts.h"
#include "tools/scenario/properties/snapshots.h"

namespace fencepost::scenario {

namespace {

void parse_snapshot_store(const Node& node, Scenario& scenario, Mistakes& mistakes) {
  mistakes.check_keys(node, {"topic", "input", "group"}, "'snapshots'");
  const Node* topic = node.is_scalar() ? &node : node.find("topic");
  const Node* input = node.find("input");
  const Node* group = node.find("group");
  if (topic == nullptr || (input == nullptr) != (group == nullptr))
    return mistakes.add(node.place,
                        "write snapshots: TOPIC, or {topic: TOPIC, input: TOPIC, group: GROUP}");
  const std::optional<std::string> name = mistakes.text_of(*topic, "topic");
  if (!name) return;
  if (!is_snapshot_topic(scenario, *name))
    mistakes.add(topic->place,
                 "topic " + in_quotes(*name) + " is not declared with cleanup.policy: compact");
  auto store = std::ranges::find(scenario.snapshots, *name, &SnapshotStore::topic);
  if (store == scenario.snapshots.end())
    store = scenario.snapshots.insert(store, SnapshotStore{*name});
  if (input != nullptr && group != nullptr)
    store->sources.push_back({mistakes.text_of(*group, "group").value_or(""),
                              mistakes.text_of(*input, "input").value_or("")});
}

}  // namespace

void parse_snapshots(const Node& root, Scenario& scenario, Mistakes& mistakes) {
  const Node* node = root.find("snapshots");
  if (node == nullptr) return;
  for (const Node& item : node->is_list() ? std::span(node->items) : std::span(node, 1))
    parse_snapshot_store(item, scenario, mistakes);
}

}  // namespace fencepost::scenario

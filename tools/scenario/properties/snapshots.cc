// Reads batches as a read_committed reader would, with the cluster's own knowledge of their end.
#include "tools/scenario/properties/snapshots.h"

#include <algorithm>

#include "fencing/stored_positions.h"
#include "protocol/base/text.h"

namespace fencepost::scenario {

using minibroker::BatchState;
using minibroker::BatchSummary;

std::optional<std::int64_t> snapshot_offset(const std::string& value) {
  const std::size_t sign = value.rfind('@');
  if (sign == std::string::npos) return std::nullopt;
  return parse_number<std::int64_t>(std::string_view(value).substr(sign + 1));
}

namespace {

bool is_visible(const BatchSummary& batch, std::int64_t end) {
  const bool is_committed =
      batch.state == BatchState::plain || batch.state == BatchState::committed;
  return is_committed && batch.base_offset < end;
}

}  // namespace

std::map<std::string, std::string> committed_state(const minibroker::PartitionState& partition,
                                                   std::int64_t end) {
  std::map<std::string, std::string> state;
  for (const BatchSummary& batch : partition.batches) {
    if (!is_visible(batch, end)) continue;
    for (const std::string& text : batch.records) {
      const KeyValue record = parse_record(text);
      if (!record.key || record.key == fencing::position_key) continue;
      if (record.value)
        state[*record.key] = *record.value;
      else
        state.erase(*record.key);
    }
  }
  return state;
}

bool is_snapshot_topic(const Scenario& scenario, const std::string& topic) {
  for (const auto& declared : scenario.topics) {
    const auto policy = declared.config.find("cleanup.policy");
    if (declared.name == topic && policy != declared.config.end())
      return policy->second.find("compact") != std::string::npos;
  }
  return false;
}

bool may_be_compacted(const Scenario& scenario, const std::string& topic) {
  const auto sets_policy = [](const auto& it) {
    return it.settings.contains("log.cleanup.policy");
  };
  const auto configures = [](const Step& it) {
    return it.verb->is_request() || it.verb->id == Verb::alter_configs ||
           it.verb->id == Verb::create_topics;
  };
  return is_snapshot_topic(scenario, topic) || sets_policy(scenario) ||
         std::ranges::any_of(scenario.variants, sets_policy) ||
         std::ranges::any_of(scenario.steps, configures) ||
         std::ranges::count(scenario.topics, topic, &minibroker::TopicSettings::name) == 0;
}

}  // namespace fencepost::scenario

#include "tools/scenario/run/setting_notes.h"

#include "minibroker/config/adjusted_settings.h"
#include "minibroker/config/configuration.h"
#include "protocol/base/text.h"
#include "tools/scenario/language/feature_levels.h"

namespace fencepost::scenario {

namespace {

// Only `serve` has the sockets and files that these are about.
bool needs_server(std::string_view key) {
  return key.starts_with("max.connections") || key.starts_with("connections.max.") ||
         key.starts_with("metadata.log.") || key == "socket.request.max.bytes" ||
         key == "queued.max.request.bytes";
}

void add_ignored_changes(const Step& step, std::set<std::string>& ignored) {
  for (const KeyValue& change : step.arguments.records("set")) {
    const std::string key = change.key.value_or("");
    if (minibroker::is_ignored_topic_setting(key) || needs_server(key) ||
        (!step.arguments.has("topic") && !minibroker::takes_effect(key)))
      ignored.insert(key);
  }
}

}  // namespace

std::vector<std::string> setting_notes(const Scenario& scenario, const Variant& variant,
                                       const minibroker::ClusterSettings& settings) {
  std::vector<std::string> notes = later_release_warnings(settings);
  std::set<std::string> ignored;
  std::map<std::string, std::string> given = variant.settings;
  given.insert(scenario.settings.begin(), scenario.settings.end());
  minibroker::ClusterSettings scratch = settings;
  for (const auto& [key, value] : given) {
    if (needs_server(key)) ignored.insert(key);
    if (const auto level = apply_feature_level(scratch, key, value); level && !level->ok())
      notes.push_back("ignored: " + level->error().text);
  }

  for (const minibroker::ReplicationKey& key : minibroker::internal_replication_keys)
    if (settings.*key.value > settings.broker_count)
      notes.push_back(std::string(key.name) +
                      " is above the number of brokers, and is kept as Kafka keeps it; without the "
                      "setting, it follows the number of brokers");
  for (const std::string& key : ignored_topic_settings(settings)) ignored.insert(key);
  for (const Step& step : scenario.steps)
    if (step.runs_in(variant.name)) add_ignored_changes(step, ignored);
  if (!ignored.empty())
    notes.push_back("these settings have no effect in the simulation: " +
                    fencepost::join(ignored, ", "));
  return notes;
}

}  // namespace fencepost::scenario

#include "tools/scenario/language/cluster_settings.h"

#include <algorithm>

#include "minibroker/config/adjusted_settings.h"
#include "minibroker/era.h"
#include "tools/scenario/language/settings.h"

namespace fencepost::scenario {

namespace {

// The virtual time at which every run begins: 2026-01-01, so that timestamps look like some.
constexpr Instant run_start{std::chrono::seconds(1767225600)};
constexpr Duration latency = milliseconds(1);

}  // namespace

minibroker::ClusterSettings cluster_settings(const Scenario& scenario, const Variant& variant,
                                             const std::optional<std::string>& as_version,
                                             std::optional<std::uint64_t> seed) {
  minibroker::ClusterSettings settings;
  std::optional<std::string> era = variant.as_version;
  if (!era) era = as_version;
  if (!era) era = scenario.as_version;
  if (era) settings.era = minibroker::find_era(*era).value();
  const std::optional<std::string>& defect = variant.defect ? variant.defect : scenario.defect;
  if (defect) settings.era.defect = minibroker::find_defect(*defect).value();
  settings.broker_count = variant.brokers.value_or(scenario.brokers);
  settings.seed = seed.value_or(scenario.seed);
  settings.start = run_start;
  settings.latency = latency;
  settings.topics = scenario.topics;
  // A search copies every partition for each state, and the other 98 would stay empty.
  if (!variant.workers.empty())
    settings.offsets_topic_num_partitions = settings.transaction_state_log_num_partitions =
        settings.broker_count;
  for (const auto* map : {&scenario.settings, &variant.settings})
    for (const auto& [name, value] : *map) CHECK(apply_setting(settings, name, value).ok());
  // Only the defaults follow the number of brokers.
  settings.lowers_internal_replication = false;
  for (const minibroker::ReplicationKey& key : minibroker::internal_replication_keys)
    if (!settings.broker_config.contains(key.name))
      settings.*key.value = std::min(settings.*key.value, settings.broker_count);
  return settings;
}

Duration time_to_decide(const Scenario& scenario) {
  constexpr Duration sweeps = std::chrono::seconds(30);
  Duration longest = std::chrono::seconds(60);
  for (const Step& step : scenario.steps)
    longest = std::max(longest, step.arguments.duration("transaction_timeout").value_or(longest));
  return longest + sweeps;
}

}  // namespace fencepost::scenario

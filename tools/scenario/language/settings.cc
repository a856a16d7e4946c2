// Broker keys are the minibroker's own table; only the spelling of times is more generous here. A
// few more, which Kafka does not have, are of the simulation.
#include "tools/scenario/language/settings.h"

#include <algorithm>
#include <set>
#include <string_view>

#include "minibroker/config/config_keys.h"
#include "minibroker/config/configuration.h"
#include "protocol/base/text.h"
#include "tools/scenario/language/feature_levels.h"
#include "tools/scenario/language/values.h"

namespace fencepost::scenario {

namespace {

constexpr std::string_view load_time_name = "simulated.coordinator.load.ms";
constexpr std::string_view first_epoch_name = "simulated.first.producer.epoch";

bool is_time(const std::string& name) {
  return name.size() > 3 && name.substr(name.size() - 3) == ".ms";
}

Result<void> apply_load_time(minibroker::ClusterSettings& settings, const std::string& value) {
  const Result<Duration> duration = parse_duration(value);
  if (!duration) return duration.error();
  settings.coordinator_load_time = *duration;
  return {};
}

Result<void> apply_first_epoch(minibroker::ClusterSettings& settings, const std::string& value) {
  constexpr std::int64_t epoch_max = 32766;  // the last one that is handed out
  const auto epoch = parse_number<std::int64_t>(value);
  if (!epoch || *epoch < 0 || *epoch > epoch_max)
    return invalid_argument(std::string(first_epoch_name) + " has to be an integer from 0 to " +
                            std::to_string(epoch_max) + ", not '" + value + "'");
  settings.first_producer_epoch = static_cast<int>(*epoch);
  return {};
}

}  // namespace

// All that there are: the one with the nearest name need not behave like the one that was meant.
Result<minibroker::Era> era_named(const std::string& release) {
  if (const std::optional<minibroker::Era> era = minibroker::find_era(release)) return *era;
  std::string names;
  for (const minibroker::Era& era : minibroker::eras())
    names += (names.empty() ? "" : ", ") + era.name;
  return invalid_argument("no brokers of version '" + release + "'; there are " + names);
}

std::vector<std::string> simulated_setting_names() {
  return {std::string(load_time_name), std::string(first_epoch_name)};
}

std::vector<std::string> topic_setting_names() {
  std::set<std::string> names;  // a key whose default has changed is in the table twice
  for (const minibroker::ConfigKey& key : minibroker::topic_config_keys()) names.emplace(key.name);
  return {names.begin(), names.end()};
}

std::string topic_setting_value(const std::string& name, const std::string& value) {
  const Result<Duration> duration = parse_duration(value);
  if (is_time(name) && duration) return std::to_string(to_milliseconds(*duration));
  // Of whichever release: they write a key's values alike.
  const auto keys = minibroker::topic_config_keys();
  const auto key = std::ranges::find(keys, name, &minibroker::ConfigKey::name);
  return key == keys.end() ? value : minibroker::canonical_config_value(*key, value);
}

Result<void> apply_setting(minibroker::ClusterSettings& settings, const std::string& name,
                           const std::string& value) {
  // The parser checks levels against the file's release; --as-version may name one without them.
  if (apply_feature_level(settings, name, value).has_value()) return {};
  if (name == load_time_name) return apply_load_time(settings, value);
  if (name == first_epoch_name) return apply_first_epoch(settings, value);
  const Result<Duration> duration = parse_duration(value);
  const bool is_duration = is_time(name) && duration;
  Result<void> set = minibroker::configure(
      settings, name, is_duration ? std::to_string(to_milliseconds(*duration)) : value);
  if (set && !minibroker::takes_effect(name)) return invalid_argument(name + " has no effect here");
  return set;
}

}  // namespace fencepost::scenario

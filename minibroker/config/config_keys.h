// Kafka's configuration keys as facts: names, types, defaults and limits of release 4.4.0, as
// DescribeConfigs shows them, and what of it was otherwise in older releases. Which of them change
// what this cluster does: configuration.h.
#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "minibroker/era.h"
#include "minibroker/releases.h"

namespace fencepost::minibroker {

enum class ConfigType : std::int8_t {
  boolean = 1,
  string = 2,
  integer = 3,
  short_integer = 4,
  long_integer = 5,
  floating = 6,
  list = 7,
  class_name = 8,
  password = 9
};

// Whether a key can be changed while brokers run: never, for one broker only, or for all as well.
enum class ConfigUpdate { never, broker, cluster };

struct ConfigKey {
  std::string_view name;
  ConfigType type = ConfigType::string;
  const char* default_value = nullptr;  // null: none
  ConfigUpdate update = ConfigUpdate::cluster;
  std::string_view broker_key = {};  // of a topic's key: the broker's, which gives its default
  // Of numbers.
  std::int64_t min = std::numeric_limits<std::int64_t>::min();
  std::int64_t max = std::numeric_limits<std::int64_t>::max();
  // Of the releases that have the key with this default and these limits. A key of which they have
  // changed stands in the table twice.
  std::size_t first_release = 0;
  std::size_t last_release = newest_release;

  bool is_of(const Era& era) const {
    return era.release_column >= first_release && era.release_column <= last_release;
  }
};

// Each by name.
std::span<const ConfigKey> broker_config_keys();
std::span<const ConfigKey> topic_config_keys();
std::span<const ConfigKey> group_config_keys();
// As that era has it; null when it does not know the key.
const ConfigKey* find_config_key(std::span<const ConfigKey> keys, std::string_view name,
                                 const Era& era);

// The value as Kafka reads it: without blanks around it, numbers and booleans in their usual form,
// each item of a list once. What cannot be read stays as it is.
std::string canonical_config_value(const ConfigKey& key, std::string_view value);

// What is wrong with a value for a key, in Kafka's words; nothing when it is good.
std::optional<std::string> config_value_problem(const ConfigKey& key, std::string_view value);

}  // namespace fencepost::minibroker

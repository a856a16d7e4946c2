// The key `features` of a scenario. Its levels travel among the settings, under a prefix.
#pragma once

#include <optional>
#include <string>

#include "minibroker/config/configuration.h"

namespace fencepost::scenario {

constexpr std::string_view feature_prefix = "simulated.feature.";

// Nothing if the key is an ordinary setting. An error if the release lacks that feature or level.
inline std::optional<Result<void>> apply_feature_level(minibroker::ClusterSettings& settings,
                                                       const std::string& key,
                                                       const std::string& level) {
  if (!key.starts_with(feature_prefix)) return std::nullopt;
  return minibroker::set_feature(settings, key.substr(feature_prefix.size()) + "=" + level);
}

}  // namespace fencepost::scenario

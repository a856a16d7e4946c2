// A Kafka release on disk: an unpacked distribution, or a folder of its jars.
#pragma once

#include <filesystem>
#include <string>
#include <utility>
#include <vector>
#include "protocol/base/result.h"

namespace fencepost::kafka {

struct Distribution {
  std::string version;          // "4.4.0"
  std::pair<int, int> release;  // {4, 4}
  std::vector<std::string> jars;

  // "4.4", as `as_version` names it.
  [[nodiscard]] std::string era_name() const {
    return std::to_string(release.first) + "." + std::to_string(release.second);
  }
  // KRaft is production-ready from 3.3 (KIP-833).
  [[nodiscard]] bool needs_zookeeper() const { return release < std::pair(3, 3); }
};

// Error invalid_argument says what the folder lacks.
Result<Distribution> find_distribution(const std::filesystem::path& folder);

// The sorted entries of a folder; none if it cannot be read.
std::vector<std::filesystem::path> entries_of(const std::filesystem::path& folder);

}  // namespace fencepost::kafka

// Keeps a retry loop from being silent and from flooding the log. A plain value.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "protocol/base/time.h"

namespace fencepost::client {

class WarningLimiter {
 public:
  static constexpr Duration interval = std::chrono::seconds(30);

  // Returns the line to log: the first warning of a kind, then one per interval, with the number of
  // those left out. `kind` names the problem, and must not vary with partitions or offsets.
  std::optional<std::string> admit(const std::string& kind, std::string text, Instant now) {
    const auto [found, is_new] = kinds_.try_emplace(kind);
    Kind& seen = found->second;
    if (!is_new && now < seen.logged_at + interval) {
      ++seen.left_out;
      return std::nullopt;
    }
    if (seen.left_out > 0)
      text += " (and " + std::to_string(seen.left_out) + " more like it since the last report)";
    seen = {now, 0};
    return text;
  }

 private:
  struct Kind {
    Instant logged_at{};
    std::int64_t left_out = 0;
  };
  std::map<std::string, Kind> kinds_;
};

}  // namespace fencepost::client

// Tells a slow consumer from a stuck one, and both from a group that keeps rebalancing, by samples
// over time. It does no I/O. Only committed offsets are visible, so a consumer that commits less
// often than the samples last looks stuck.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "client/admin/group_description.h"
#include "client/admin/group_lag.h"

namespace fencepost::client {

// From the best to the worst.
enum class Trend {
  caught_up,
  not_read,
  progressing,
  steady,
  unknown,
  falling_behind,
  stuck,
  rebalancing
};

struct OffsetPoint {
  Instant time;
  std::int64_t committed_offset = 0;
  std::int64_t high_watermark = 0;
  std::int64_t last_stable_offset = high_watermark;
  std::int64_t log_start_offset = 0;  // 0 if it was not asked for
};

struct LagTrend {
  Trend trend = Trend::unknown;
  std::optional<Duration> time_to_catch_up = {};  // if it is progressing
  Duration stuck_for = {};                        // at least, if it is stuck
};

// Judges one partition. `points` are oldest first, and the last one belongs to `now`.
LagTrend judge_trend(const std::vector<OffsetPoint>& points, const PartitionLag& now);

// Counts the rebalances that the descriptions of a group show. One that begins and ends between
// two of them is seen only if it changes the members or the group epoch.
class RebalanceCounter {
 public:
  void observe(const GroupDescription& group);

  [[nodiscard]] int rebalances() const { return rebalances_; }
  // Whether there were several, or one that lasted through all samples.
  [[nodiscard]] bool is_rebalancing_repeatedly() const {
    return rebalances_ > 1 || (samples_ > 1 && !was_ever_settled_);
  }

 private:
  int samples_ = 0;
  int rebalances_ = 0;
  bool is_settled_ = true;
  bool was_ever_settled_ = false;
  std::set<std::string> members_;
  std::optional<std::int32_t> group_epoch_;
};

}  // namespace fencepost::client

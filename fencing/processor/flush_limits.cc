// A flush should take a quarter of the transaction timeout. A broker throttles after it has
// responded, so a slow flush may be paying for the one before it.
#include "fencing/processor/flush_limits.h"

#include <algorithm>

namespace fencepost::fencing {

namespace {

// Longer than the 11 s over which brokers measure a quota, and in which they let a burst through.
constexpr Duration growth_window = std::chrono::seconds(15);
constexpr double growth_max = 8;
constexpr std::size_t unlimited_bytes_min = std::size_t{1} << 28;
// One slow flush below this size is more likely an outage than a quota.
constexpr std::size_t small_bytes = std::size_t{64} << 10;

}  // namespace

bool FlushLimits::shrink(std::size_t bytes, Instant now) {
  bytes = std::max<std::size_t>(bytes, 1);
  window_start_ = now;
  slowest_ = Duration();
  was_reached_ = false;
  if (bytes >= bytes_max_) return false;
  bytes_max_ = bytes;
  return true;
}

bool FlushLimits::after_commit(const FlushSize& size, Duration elapsed, Instant now) {
  suspect_steps_ -= std::min(size.steps, suspect_steps_);
  has_failed_slowly_ = false;
  const std::size_t blamed = std::max(size.bytes, last_committed_bytes_);
  last_committed_bytes_ = size.bytes;
  if (elapsed > timeout_ / 2 && blamed > small_bytes) return shrink(blamed / 2, now);
  if (bytes_max_ == SIZE_MAX) return false;
  slowest_ = std::max({slowest_, elapsed, Duration(1)});
  was_reached_ = was_reached_ || size.bytes >= bytes_max_;
  if (now < window_start_ + growth_window) return false;
  const double room =
      static_cast<double>((timeout_ / 4).count()) / static_cast<double>(slowest_.count());
  const double grown = static_cast<double>(bytes_max_) * std::clamp(room, 1.0, growth_max);
  if (was_reached_)
    bytes_max_ = grown >= unlimited_bytes_min ? SIZE_MAX : static_cast<std::size_t>(grown);
  return shrink(SIZE_MAX, now);
}

bool FlushLimits::after_failure(const FlushSize& size, Duration elapsed, Instant now) {
  if (elapsed <= timeout_ / 2) return false;
  const std::size_t blamed = std::max(size.bytes, last_committed_bytes_);
  const bool is_repeated = has_failed_slowly_;
  has_failed_slowly_ = true;
  if (blamed == 0 || (blamed <= small_bytes && !is_repeated)) return false;
  return shrink(std::min(blamed, bytes_max_) / 4, now);
}

void FlushLimits::after_too_large(std::size_t record_bytes) {
  suspect_bytes_ = std::min(suspect_bytes_, record_bytes);
}

}  // namespace fencepost::fencing

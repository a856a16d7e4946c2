// Decides at which request a fault strikes, and when to stop waiting for that request.
#pragma once

#include "tools/check/decide/standing.h"
#include "tools/check/history/history.h"

namespace fencepost::check {

// Just above a third of the default session timeout, which is the longest interval in common use.
inline constexpr Duration heartbeat_interval_max = std::chrono::seconds(16);

// Whether it is that request or exchange of that instance, in either phase.
bool is_at_point(const Entry& entry, const Point& point, Slot slot = Slot::a);

class Aim {
 public:
  // Never strikes.
  explicit Aim(Point point = {}) : point_(std::move(point)) {}
  Aim(const Fault& fault, const Options& options, const Profile& known);

  [[nodiscard]] const Point& point() const { return point_; }
  [[nodiscard]] bool strikes_next() const { return occurrences_left_ == 1; }
  // Counts the request if it is one of the point's occurrences. True for the last of those.
  bool strikes(const Entry& entry, Phase phase, const Feed& feed);
  // Whether the request will not come for the input so far.
  [[nodiscard]] bool has_missed(const Standing& it, int effort) const;
  // Whether another wave is worth feeding, after that many that have missed.
  [[nodiscard]] bool has_round(int round, std::size_t waves_left) const;

 private:
  // What an exchange must follow. Logins, health checks and polling go on without any work.
  enum class Cue { nothing, fetched_input, output };

  [[nodiscard]] bool counts(const Entry& entry, const Feed& feed) const;

  Point point_;
  int occurrences_left_ = 0;
  Cue cue_ = Cue::nothing;
};

}  // namespace fencepost::check

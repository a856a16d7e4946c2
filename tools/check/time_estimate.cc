#include "tools/check/time_estimate.h"

namespace fencepost::check {

Duration longest_wait(const Faults& faults, const Options& options) {
  if (waits_for_hold(faults)) return options.hold_limit();
  return has_action(faults, Action::timeout) || std::ranges::any_of(faults, &Fault::is_slow_call)
             ? options.stall_limit()
             : Duration();
}

// The longest trial, the CPU and the number of jobs each set a bound.
Duration TimeEstimate::time_left(const std::vector<UnfinishedTrial>& trials,
                                 const JobLimit& jobs) const {
  // Short trials end first, so the time of those that still run counts too.
  Duration spent = total_;
  int ended = count_;
  for (const UnfinishedTrial& it : trials)
    if (it.wait == Duration() && it.age > total_ / count_) {
      spent += 2 * it.age;
      ++ended;
    }
  const Duration typical = spent / ended;
  Duration longest{};
  Duration work{};
  Duration all{};
  Duration delay{};
  for (const UnfinishedTrial& it : trials) {
    const Duration left =
        std::max({typical + it.wait - it.age, typical / 4, (it.age - it.wait) / 2});
    if (it.age == Duration()) delay += start_interval_;
    longest = std::max(longest, it.age == Duration() ? delay + left : left);
    work += std::min(left, typical);
    all += left;
  }
  return std::max(
      {longest, work / static_cast<int>(jobs.always), all / static_cast<int>(jobs.with_waiting)});
}

}  // namespace fencepost::check

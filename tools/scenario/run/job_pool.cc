#include "tools/scenario/run/job_pool.h"

#include <algorithm>

namespace fencepost::scenario {

std::optional<JobPool::Job> JobPool::start() {
  if (refused_.empty() ? next_ == count_ || running_ >= width_ : running_ > 0) return std::nullopt;
  ++running_;
  return refused_.empty() ? Job{next_++, false, width_} : refused_.front();
}

bool JobPool::end(const Job& job, bool was_refused) {
  --running_;
  if (!job.is_alone) {
    if (was_refused) refused_.push_back({job.index, true, job.width});
    return !was_refused;
  }
  refused_.erase(refused_.begin());
  if (!was_refused) width_ = std::clamp<std::size_t>(job.width / 2, 1, width_);
  return true;
}

}  // namespace fencepost::scenario

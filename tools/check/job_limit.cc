#include "tools/check/job_limit.h"

#include <sys/resource.h>

#include <algorithm>

#include "client/system/process_limits.h"
#include "tools/process/process_tree.h"

namespace fencepost::check {

namespace {

// Raises the soft limit, and returns it.
double raise_open_file_limit() {
  rlimit limit{};
  getrlimit(RLIMIT_NOFILE, &limit);
  limit.rlim_cur = std::max(limit.rlim_cur, std::min<rlim_t>(limit.rlim_max, 16384));
  setrlimit(RLIMIT_NOFILE, &limit);
  return static_cast<double>(limit.rlim_cur);
}

}  // namespace

// A trial may run two instances at once.
JobLimit affordable_jobs(const Profile& profile) {
  constexpr double cluster_cores = 0.01;
  constexpr double files_per_trial = 80;
  constexpr double idle_factor = 4;
  const double by_cpu =
      std::max(client::available_cores() / (profile.busy_cores + cluster_cores), 2.0);
  const double by_memory = static_cast<double>(tools::available_memory_bytes()) /
                           static_cast<double>(3 * profile.memory_bytes + (32 << 20));
  const double by_files = raise_open_file_limit() / files_per_trial;
  const auto bounded = [&](double jobs) {
    return static_cast<std::size_t>(std::clamp(std::min({jobs, by_memory, by_files}), 1.0, 64.0));
  };
  return {bounded(by_cpu), bounded(idle_factor * by_cpu), bounded(by_memory)};
}

}  // namespace fencepost::check

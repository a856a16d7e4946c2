// One run of the workload and its checker: on the simulated cluster, or on real brokers.
#pragma once

#include "tests/client/simulation/history.h"

namespace fencepost::simulation::workload {

inline constexpr Duration progress_timeout = std::chrono::minutes(2);

struct RunOptions {
  std::function<void(const std::string&)> trace;
  // If set, it gets the first violation of each property, and the run goes on.
  std::function<void(const std::string&)> on_violation;
};

// Adds the run's virtual time to `elapsed`.
Findings run_simulated(const Plan& plan, const RunOptions& options, Duration& elapsed);
// A cluster of its own without faults, whose one consumer is slow.
Findings run_backlog(std::uint64_t seed, const RunOptions& options);
// With real threads, TCP and the system's clock. Whoever runs the brokers injects the faults.
Findings run_on_brokers(std::uint64_t seed, const std::string& bootstrap,
                        const RunOptions& options);

}  // namespace fencepost::simulation::workload

// The two kinds of run: fault-free, to learn what is right, and a trial with faults.
#pragma once

#include "tools/check/judge/comparison.h"
#include "tools/check/run/testbed.h"

namespace fencepost::check {

struct Run {
  Output output;
  Findings findings;
  History history;
  Profile profile;
  std::vector<std::string> restart_reasons;  // why a running program had to be restarted
  Faults injected;
  bool has_reached_faults = true;
  bool is_observed = true;             // false if --observe failed at the end
  std::optional<Harm> stall;           // hang or crash_loop, if that is the problem
  std::vector<std::string> log_lines;  // of the program, from the time of the problem
  SharedEntry last_refused;            // likewise; null if there is none since the first fault
  Duration pause{};                    // for how long the machine kept the cluster from responding
  // Why the run proves nothing, unless it has findings. Kind invalid_argument: a usage error.
  std::optional<Error> problem;
};

using Judge = std::function<Result<Findings>(const Output&, const Profile&)>;

// Both throw std::system_error if sockets or folders cannot be created.
Run run_fault_free(const RunSetup& setup);
Run run_trial(const RunSetup& setup, const Faults& faults, const Judge& judge);

}  // namespace fencepost::check

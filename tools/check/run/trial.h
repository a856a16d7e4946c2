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
  bool has_reached_faults = true;
  // Why the run proves nothing, unless it has findings. Kind invalid_argument: a usage error.
  std::optional<Error> problem;
};

using Judge = std::function<Result<Findings>(const Output&, const Profile&)>;

// Both throw std::system_error if sockets or folders cannot be created.
Run run_fault_free(const RunSetup& setup);
Run run_trial(const RunSetup& setup, const Faults& faults, const Judge& judge);

}  // namespace fencepost::check

// The two kinds of run: fault-free, to learn what is right, and a trial with faults.
#pragma once

#include "tools/check/judge/comparison.h"
#include "tools/check/judge/postconditions.h"
#include "tools/check/run/testbed.h"

namespace fencepost::check {

struct Run {
  Output output;
  Output topics;    // all that have records
  Output compared;  // of a fault-free run, or with `ended_after`: its output after --ignore-field
                    // and --normalize
  Findings findings;
  Surpluses surplus;
  std::size_t dead_letters = 0;
  History history;
  Profile profile;
  std::vector<std::string> restart_reasons;  // why a running program had to be restarted
  Faults injected;
  bool is_fully_injected = true;
  Reach reach;
  std::vector<RecurringExchange> revealed_exchanges;
  // Set if the input was ended early, after so many records. The run has then not been judged.
  std::optional<std::size_t> ended_after;
  std::shared_ptr<Run> snapshot;  // when the program had got over the faults, before further input
  bool is_snapshot = false;
  Ending ending = Ending::caught_up;
  std::string client_defect;           // if it was restarted for one
  std::string early_commit;            // as in Incidents
  bool has_lost_write = false;         // that record was never written
  std::vector<std::string> log_lines;  // of the program, from the time of the problem
  SharedEntry last_refused;            // likewise; null if there is none since the first fault
  Duration pause{};                    // for how long the machine kept the cluster from responding
  // Why the run proves nothing, unless it has findings. Kind invalid_argument: a usage error.
  std::optional<Error> problem;

  // For a failure that is not the program's. It may have caused a stall, but does not undo one.
  void note_check_failure(Error error) {
    ending = is_stall(ending) ? Ending::unfinished : Ending::check_failed;
    problem = std::move(error);
  }
};

struct Judge {
  std::function<Result<Findings>(const Ledger&, const Profile&)> findings;
  // As Overwrites::first_to_hide(). Empty if later input hides nothing in this program's output.
  std::function<std::optional<std::size_t>(const Ledger&, std::size_t fed)> first_to_hide = {};
  bool needs_snapshot = false;
};

// Both throw std::system_error if sockets or folders cannot be created.
Run run_fault_free(const RunSetup& setup);
Run run_trial(const RunSetup& setup, const Faults& faults, const Judge& judge);

}  // namespace fencepost::check

// Which step of a StepRunner is at fault when a topic has refused their flush.
#include <algorithm>

#include "fencing/steps/step_runner.h"

namespace fencepost::fencing {

Blame StepRunner::note_refused_output(const std::vector<RefusedWrite>& writes) {
  std::size_t good_steps = SIZE_MAX;
  for (const RefusedWrite& write : writes) {
    if (write.cause == RefusalCause::timestamp && !write.origin.owns_timestamp) continue;
    if (!refusals_.add(write, pending_.steps)) return Blame::unknown;
    good_steps = std::min(good_steps, write.origin.steps_before);
  }
  if (good_steps == SIZE_MAX) return Blame::clock;
  state_.limits.after_refused_step(good_steps);
  return Blame::step;
}

Blame StepRunner::note_refusal(const WriteOutcome& outcome) {
  // Snapshots have our timestamps, and brokers name the records whose timestamps they refuse.
  if (outcome.error_code == protocol::ErrorCode::invalid_timestamp) return Blame::clock;
  if (pending_.steps == 0 || (pending_.steps == 1 && (bad_steps() > 0 || pending_.has_gate_step)))
    return Blame::unknown;
  state_.limits.after_refusal(size());
  if (pending_.steps > 1) return Blame::step;
  refusals_.add({{pending_.first}, RefusalCause::content, outcome.text}, 1);
  if (client::is_too_large(outcome.error_code))
    state_.limits.after_too_large(pending_.first_snapshot_bytes);
  return Blame::step;
}

}  // namespace fencepost::fencing

// Compares the offsets that a program has committed by the end of its fault-free runs with the
// input that it has read. Right output does not show that those are right too.
#pragma once

#include "tools/check/history/history.h"
#include "tools/check/judge/comparison.h"
#include "tools/check/plan/fault.h"
#include "tools/check/plan/input.h"
#include "tools/check/profile.h"

namespace fencepost::check {

// Whether a partition of that trial has no usable offset, as can happen in production.
inline bool lacks_offsets(const Faults& faults) {
  return has_action(faults, Action::cold) || has_action(faults, Action::add_partition) ||
         has_action(faults, Action::input_retention);
}

// A finding if every partition stops at a transaction marker in both runs, which had that input in
// different batches.
Findings commits_stopped_at_marker(const Profile& first, const Profile& second, const Input& input);

// For offsets that are behind in either run, which a program may intend. Empty if they are not.
std::string warning_on_commits(const Profile& first, const Profile& second);

// Whether a program that usually commits at once has ended a trial without trying to commit the
// input that it fetched last. A process that had fetched that input before is still retrying it.
bool has_stopped_committing(const History& history, const Profile& trial,
                            const Profile& fault_free);

}  // namespace fencepost::check

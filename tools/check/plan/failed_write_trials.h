// The trials for a program's error handler. Each fails one write that carries records, and varies
// what the handler depends on: whether an offset has been committed yet, whether the write is for
// the first record of its poll, and whether the next commit fails too.
#pragma once

#include "tools/check/options.h"
#include "tools/check/plan/fault.h"

namespace fencepost::check {

// All combinations for each kind of write, or with --quick enough to have each pair of choices.
// A fault that --skip names is left out with all its variations.
std::vector<Faults> failed_write_trials(const Options& options, const Profile& profile);

}  // namespace fencepost::check

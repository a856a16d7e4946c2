// Decides about the recorded stages that a topology lacks, and that are connected to none of its
// own. A rollout can drop those without a stop, so they must not block a later start. There is no
// I/O here.
#pragma once

#include "fencing/deployment/change.h"

namespace fencepost::fencing {

// Takes such stages out of `gone`, whose members and progress must have been read. Those with
// nothing to lose are retired, and leave `earlier` too. The others are `spared`. A stage stays for
// judge_change() if it has worked and this start is the first without it, or if it is replaced.
void set_unconnected_stages_aside(Survey& survey);

}  // namespace fencepost::fencing

// Gives the instances their turns in rotation, without faults, to see whether they come to rest.
#pragma once

#include "tools/scenario/workers/workers.h"

namespace fencepost::scenario {

// Runs until all instances are idle, or a state repeats. With `is_final`, open transactions and the
// sessions of silent members get the time to expire before that verdict.
WorkersEnd run_until_idle(Workers& workers, WorkerHost& host, bool is_final);

}  // namespace fencepost::scenario

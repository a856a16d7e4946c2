// One set of names for message faults: those of minibroker::sim::FaultAction. The control API and
// the fixtures use them directly. This file maps them to the other names that have been released.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "minibroker/faults/fault_plan.h"

namespace fencepost::tools {

using minibroker::sim::FaultAction;

// The fault of a scenario verb: "lose_reply", or "answer_with" for `error`.
std::optional<FaultAction> find_message_fault(std::string_view name);

// Rewrites the message faults in the name of a `check` trial, or in a glob, as reports print them:
// "cold+lose_reply:EndTxn" becomes "cold+disconnect:after:EndTxn". All else stays as it is.
std::string as_trial_name(std::string_view name);

}  // namespace fencepost::tools

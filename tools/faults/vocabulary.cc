#include "tools/faults/vocabulary.h"

#include <vector>

#include "protocol/base/text.h"

namespace fencepost::tools {

namespace {

// Empty if `check` has no such trial, or uses the same name.
std::string_view trial_of(FaultAction action) {
  switch (action) {
    case FaultAction::close:
      return "disconnect:before";
    case FaultAction::lose_reply:
      return "disconnect:after";
    case FaultAction::hold:
      return "timeout:before";
    case FaultAction::hold_reply:
      return "timeout:after";
    case FaultAction::delay:
      return "slow:before";
    case FaultAction::error:
    case FaultAction::drop:
    case FaultAction::duplicate:
    case FaultAction::reorder:
      break;
  }
  return {};
}

}  // namespace

std::optional<FaultAction> find_message_fault(std::string_view name) {
  return name == "answer_with" ? FaultAction::error : minibroker::sim::parse_fault_action(name);
}

std::string as_trial_name(std::string_view name) {
  std::vector<std::string> parts = split_at(name, '+');
  for (std::string& part : parts) {
    const std::size_t colon = part.find(':');
    const std::optional<FaultAction> action = find_message_fault(part.substr(0, colon));
    if (action && !trial_of(*action).empty()) part.replace(0, colon, trial_of(*action));
  }
  return join(parts, "+");
}

}  // namespace fencepost::tools

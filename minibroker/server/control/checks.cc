#include "minibroker/server/control/checks.h"

#include <chrono>

#include "minibroker/handlers/error_answers.h"

namespace fencepost::minibroker::server {

namespace {

// An Instant overflows in 2262, and a message may be delayed by 100 years.
constexpr Instant clock_max(std::chrono::years(2150 - 1970));

Error invalid_field(const char* field, const char* text) {
  return {ErrorKind::invalid_argument, text, 0, field};
}

}  // namespace

Result<void> check_fault_rule(const sim::FaultRule& rule) {
  if (rule.count == 0 || rule.count < -1)
    return invalid_field("count", "has to be at least 1, or -1 for no end");
  if (rule.delay < Duration::zero() || rule.delay > std::chrono::years(100))
    return invalid_field("delay", "has to be between 0 and 100 years");
  const bool holds =
      rule.action == sim::FaultAction::hold || rule.action == sim::FaultAction::hold_reply;
  if (holds && rule.name.empty())
    return invalid_field("name", "is missing: what is held is released by it");
  if (rule.action != sim::FaultAction::error) return {};
  if (!rule.api_key) return invalid_field("api", "is missing: the action error needs it");
  if (!can_answer_with_error(*rule.api_key))
    return invalid_field("api", "is one that cannot be answered with one error");
  return {};
}

Result<void> check_clock_advance(Instant now, Duration duration) {
  if (duration < Duration::zero()) return invalid_field("advance_ms", "the clock cannot go back");
  if (duration > clock_max - now)
    return invalid_field("advance_ms", "the clock cannot go past the year 2150");
  return {};
}

}  // namespace fencepost::minibroker::server

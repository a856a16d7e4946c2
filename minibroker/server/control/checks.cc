#include "minibroker/server/control/checks.h"

#include <algorithm>
#include <chrono>

#include "minibroker/handlers/error_answers.h"

namespace fencepost::minibroker::server {

namespace {

// An Instant overflows in 2262, and a message may be delayed by 100 years.
constexpr Instant clock_max(std::chrono::years(2150 - 1970));

Error invalid_field(const char* field, const char* text) {
  return {ErrorKind::invalid_argument, text, 0, field};
}

bool has_partitions(protocol::ApiKey api_key) {
  using Key = protocol::ApiKey;
  const auto keys = {Key::produce,
                     Key::fetch,
                     Key::list_offsets,
                     Key::offset_commit,
                     Key::offset_fetch,
                     Key::delete_records,
                     Key::offset_for_leader_epoch,
                     Key::add_partitions_to_txn,
                     Key::write_txn_markers,
                     Key::txn_offset_commit,
                     Key::offset_delete,
                     Key::describe_producers};
  return std::ranges::find(keys, api_key) != keys.end();
}

}  // namespace

Result<void> check_fault_rule(const sim::FaultRule& rule) {
  if (rule.count == 0 || rule.count < -1)
    return invalid_field("count", "has to be at least 1, or -1 for no limit");
  if (rule.skip < 0) return invalid_field("skip", "has to be at least 0");
  if (rule.partition.value_or(0) < 0) return invalid_field("partition", "has to be at least 0");
  if (rule.partition && rule.api_key && !has_partitions(*rule.api_key))
    return invalid_field("partition", "would never match a request of this API");
  if (rule.delay < Duration::zero() || rule.delay > std::chrono::years(100))
    return invalid_field("delay", "has to be between 0 and 100 years");
  const bool holds =
      rule.action == sim::FaultAction::hold || rule.action == sim::FaultAction::hold_reply;
  if (holds && rule.name.empty())
    return invalid_field(
        "name", "is missing: a hold rule needs a name, by which its messages are released");
  if (rule.action != sim::FaultAction::error) return {};
  if (!rule.api_key) return invalid_field("api", "is missing: the action error needs it");
  if (!can_answer_with_error(*rule.api_key))
    return invalid_field("api", "names an API whose response has no single error code to set");
  return {};
}

Result<void> check_rule_listener(const sim::FaultRule& rule,
                                 const std::vector<Listener>& listeners) {
  if (!rule.listener || std::ranges::count(listeners, *rule.listener, &Listener::name) > 0)
    return {};
  return invalid_field("listener", "is not the name of a listener");
}

Result<void> check_clock_advance(Instant now, Duration duration) {
  if (duration < Duration::zero()) return invalid_field("advance_ms", "the clock cannot go back");
  if (duration > clock_max - now)
    return invalid_field("advance_ms", "the clock cannot go past the year 2150");
  return {};
}

}  // namespace fencepost::minibroker::server

#include "client/routing/problem.h"

#include "client/routing/explained.h"

namespace fencepost::client {

using protocol::ErrorCode;

Cause cause_of(ErrorCode code) {
  switch (code) {
    case ErrorCode::unknown_topic_or_partition:
    case ErrorCode::unknown_topic_id:
      return Cause::missing;
    case ErrorCode::topic_authorization_failed:
    case ErrorCode::group_authorization_failed:
    case ErrorCode::transactional_id_authorization_failed:
    case ErrorCode::cluster_authorization_failed:
      return Cause::denied;
    case ErrorCode::rebalance_in_progress:
    case ErrorCode::illegal_generation:
    case ErrorCode::unknown_member_id:
    case ErrorCode::fenced_member_epoch:
    case ErrorCode::stale_member_epoch:
    case ErrorCode::group_id_not_found:
      return Cause::rebalanced;
    // Kafka does not class it as retriable, but a restart is all that it reports.
    case ErrorCode::broker_not_available:
      return Cause::passing;
    default:
      break;
  }
  const protocol::Reaction reaction = protocol::reaction_of(code);
  if (reaction == protocol::Reaction::abort) return Cause::aborted;
  if (reaction == protocol::Reaction::fenced) return Cause::fenced;
  return protocol::is_retriable(code) ? Cause::passing : Cause::invalid;
}

bool needs_repair(Cause cause) {
  return cause == Cause::missing || cause == Cause::denied || cause == Cause::invalid;
}

bool is_worth_retrying(ErrorCode code) {
  const Cause cause = cause_of(code);
  return cause == Cause::passing || cause == Cause::missing ||
         code == ErrorCode::unknown_server_error;
}

Problem problem_of(Scope scope, const std::string& step, ErrorCode code) {
  return {scope, cause_of(code), step + " is answered with " + explained(code), nullptr, code};
}

Problem problem_of(Scope scope, const Error& error) {
  return {scope, is_retriable(error) ? Cause::passing : Cause::invalid, error.text};
}

Failure check_topic_name(std::string_view name) {
  if (!name.empty() && name.size() <= 249) return {};
  return Problem{Scope::topic, Cause::invalid,
                 "a topic name has 1 to 249 bytes, not " + std::to_string(name.size())};
}

Problem wrong_call(std::string detail, const char* remedy) {
  return {Scope::call, Cause::invalid, std::move(detail), remedy};
}

}  // namespace fencepost::client

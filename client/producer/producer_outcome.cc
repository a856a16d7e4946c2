// The one place where an answer becomes what an application does about it.
#include "client/producer/producer_outcome.h"

#include "client/routing/explained.h"

namespace fencepost::client {

namespace {

using protocol::ErrorCode;
using protocol::Reaction;

Verdict verdict_of(ErrorCode code) {
  switch (code) {
    case ErrorCode::illegal_generation:
    case ErrorCode::unknown_member_id:
    case ErrorCode::fenced_instance_id:
    case ErrorCode::fenced_member_epoch:
    case ErrorCode::stale_member_epoch:
    case ErrorCode::group_id_not_found:
    // Kafka does not class these as retriable, but a rebalance or a restart is all they report.
    case ErrorCode::rebalance_in_progress:
    case ErrorCode::broker_not_available:
      return Verdict::abort;
    default:
      break;
  }
  switch (protocol::reaction_of(code)) {
    case Reaction::go_on:
      return Verdict::done;
    case Reaction::retry:
    case Reaction::find_coordinator:
      return is_missing(code) ? Verdict::refused : Verdict::abort;
    case Reaction::abort:
      return Verdict::abort;
    case Reaction::fenced:
      return Verdict::fenced;
    case Reaction::refused:
      return Verdict::refused;
  }
  return Verdict::refused;
}

}  // namespace

std::string_view to_string(Verdict verdict) {
  switch (verdict) {
    case Verdict::done:
      return "done";
    case Verdict::abort:
      return "abort";
    case Verdict::refused:
      return "refused";
    case Verdict::fenced:
      return "fenced";
    case Verdict::unknown_outcome:
      return "unknown_outcome";
  }
  return "";
}

bool may_have_taken_effect(const Error& error) {
  return error.kind == ErrorKind::unknown_outcome || error.kind == ErrorKind::malformed;
}

ProducerOutcome outcome_of(const std::string& step, ErrorCode code) {
  const Verdict verdict = verdict_of(code);
  return {verdict, code, verdict == Verdict::done ? std::string() : error_of(step, code).text};
}

ProducerOutcome outcome_of(const std::string& step, const Error& error, bool is_decision) {
  ProducerOutcome outcome;
  outcome.text = step + ": " + error.text;
  if (may_have_taken_effect(error) && is_decision)
    outcome.verdict = Verdict::unknown_outcome;
  else
    outcome.verdict = is_retriable(error) ? Verdict::abort : Verdict::refused;
  return outcome;
}

Error error_of(const ProducerOutcome& outcome) {
  const bool is_refused = outcome.verdict == Verdict::refused;
  return Error{is_refused ? ErrorKind::refused : ErrorKind::stalled, outcome.text};
}

}  // namespace fencepost::client

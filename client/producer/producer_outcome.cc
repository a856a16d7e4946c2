// The one place where an answer becomes what an application does about it.
#include "client/producer/producer_outcome.h"

#include "client/routing/explained.h"

namespace fencepost::client {

namespace {

using protocol::ErrorCode;

Verdict verdict_of(ErrorCode code) {
  if (code == ErrorCode::none) return Verdict::done;
  const Cause cause = cause_of(code);
  if (needs_repair(cause)) return Verdict::refused;
  // A fenced member says nothing against its producer.
  return cause == Cause::fenced && code != ErrorCode::fenced_instance_id ? Verdict::fenced
                                                                         : Verdict::abort;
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

Problem problem_of(Scope scope, const ProducerOutcome& outcome) {
  Problem problem{scope, Cause::passing, outcome.text, nullptr, outcome.error_code};
  if (outcome.verdict == Verdict::refused) problem.cause = Cause::invalid;
  if (outcome.error_code != ErrorCode::none) problem.cause = cause_of(outcome.error_code);
  return problem;
}

Error error_of(const ProducerOutcome& outcome) {
  const bool is_refused = outcome.verdict == Verdict::refused;
  return Error{is_refused ? ErrorKind::refused : ErrorKind::stalled, outcome.text};
}

}  // namespace fencepost::client

// An actor behaves as an application that is written well: what was refused in a transaction ends
// it with an abort, an end whose answer did not come is asked for again, and who is fenced stops.
#include <algorithm>

#include "protocol/error_code.h"
#include "tools/scenario/explore/execution.h"

namespace fencepost::scenario {

namespace {

bool is_unknown(const std::string& outcome) {
  return outcome == "UNKNOWN_OUTCOME" || outcome == "CANNOT_CONNECT";
}

bool is_fenced(const std::string& outcome) {
  const std::optional<protocol::ErrorCode> code = protocol::parse_error_code(outcome);
  return code && reaction_of(*code) == protocol::Reaction::fenced;
}

bool is_expected(const Step& step, const std::string& variant, const std::string& outcome) {
  if (outcome == "NONE") return true;
  const Outcome* expected = step.expect ? step.expect->in(variant) : nullptr;
  return expected != nullptr && std::find(expected->errors.begin(), expected->errors.end(),
                                          outcome) != expected->errors.end();
}

bool is_in_transaction(Actor& actor) {
  return !actor.sessions.empty() && actor.sessions.back()->transactional_id().has_value();
}

}  // namespace

void Execution::take_answer(std::size_t actor, const Answer& answer, Taken& taken) {
  const std::vector<ProgramStep>& steps = program_.actors()[actor].steps;
  const std::size_t current = actors_[actor].next;
  const Step& written = *steps[current].step;
  has_disturbed_script_ |= answer.outcome != "NONE";
  go_on(actor, *taken.step, answer.outcome);
  if (steps_behind(actor) == current) return;  // it retries
  if (first_unchecked(actor, current) == current) check_answer(written, answer, taken);
  for (std::size_t i = first_unchecked(actor, current + 1); i < steps_behind(actor); ++i)
    note_unmet(*steps[i].step, "never runs: " + written.actor + " gives up after an error", taken);
}

void Execution::check_answer(const Step& written, const Answer& answer, Taken& taken) {
  if (taken.step->arguments.text("result") != written.arguments.text("result"))
    note_unmet(written, "had to abort, after an error in the transaction", taken);
  else if (const auto mismatch = compare(program_.expected(written), answer, *written.verb);
           mismatch && !mismatch->is_comparable)
    taken.unmet.push_back(program_.index_of(written));  // `breaks: require` must not accept it
  else if (mismatch)
    note_unmet(written, "requires " + mismatch->expected + ", but got " + mismatch->actual, taken);
}

void Execution::note_unmet(const Step& step, const std::string& why, Taken& taken) {
  if (program_.expected(step) == nullptr) return;
  taken.unmet.push_back(program_.index_of(step));
  if (step.expect->is_required && !violation_)
    violation_ = Violation{requirement_name, step_label(step) + " " + why};
}

void Execution::go_on(std::size_t actor, const Step& step, const std::string& outcome) {
  ActorState& state = actors_[actor];
  const Verb verb = step.verb->id;
  const bool is_answered = is_expected(step, program_.variant().name, outcome);
  const bool asks_again =
      is_unknown(outcome) && !state.has_asked_again && step.verb->transaction != Transaction::adds;
  if (asks_again) {
    state.has_asked_again = true;
    return;
  }
  state.has_asked_again = false;
  if (is_answered) {
    if (verb == Verb::end_txn) state.mode = state.stops_after_abort ? Mode::stopped : Mode::going;
    ++state.next;
  } else if (step.verb->transaction == Transaction::adds &&
             is_in_transaction(stage_.actor(step.actor)) && !is_fenced(outcome)) {
    give_up_transaction(actor, !is_unknown(outcome));
  } else if (verb == Verb::produce && is_unknown(outcome)) {
    ++state.next;  // it may be there, or not; writing it again is another record
  } else {
    state.mode = Mode::stopped;
  }
}

void Execution::give_up_transaction(std::size_t actor, bool for_good) {
  ActorState& state = actors_[actor];
  const std::vector<ProgramStep>& steps = program_.actors()[actor].steps;
  while (state.next < steps.size() && steps[state.next].step->verb->id != Verb::end_txn)
    ++state.next;
  state.mode = Mode::aborting;
  state.stops_after_abort = for_good;
}

}  // namespace fencepost::scenario

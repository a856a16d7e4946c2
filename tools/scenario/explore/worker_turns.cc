// The turns of workers as choices of a schedule. Workers loop, so a schedule also ends where it
// repeats a state. At each end, the workers run on in a fair order, which shows whether they
// finish.
#include <algorithm>

#include "tools/scenario/explore/execution.h"
#include "tools/scenario/workers/fair_run.h"

namespace fencepost::scenario {

namespace {

constexpr int turn_kinds = static_cast<int>(TurnKind::crash) + 1;

int choice_index_of(const Turn& turn) {
  return first_turn_index +
         (static_cast<int>(turn.instance) * turn_kinds + static_cast<int>(turn.kind)) *
             worker_partitions_max +
         turn.partition;
}

Turn turn_of(const Choice& choice) {
  const int code = choice.index - first_turn_index;
  return {static_cast<TurnKind>(code / worker_partitions_max % turn_kinds),
          static_cast<std::size_t>(code / worker_partitions_max / turn_kinds),
          code % worker_partitions_max};
}

}  // namespace

std::string Execution::turn_step_text(const Choice& choice) const {
  return turn_text(workers_, turn_of(choice));
}

void Execution::add_turns(const std::vector<Turn>& turns, std::vector<Choice>& list) const {
  for (const Turn& it : turns) list.push_back({ChoiceKind::step, choice_index_of(it)});
}

void Execution::add_worker_faults(const std::vector<Turn>& turns, std::vector<Choice>& list) const {
  if (workers_.empty()) return;
  for (const Turn& it : turns)
    if (const Step* write = workers_.write_of(it))
      add_request_faults(*write, choice_index_of(it), list);
  const std::set<std::string>& crashing = program_.bounds().crashing_actors;
  for (const Turn& it : workers_.fault_turns(stage_, *view_)) {
    const InstanceProgram& own = *workers_.instances()[it.instance].program;
    const int index = choice_index_of(it);
    if (it.kind == TurnKind::stall && used_.stalls < limits_.stalls)
      list.push_back({ChoiceKind::stall, index});
    if (it.kind == TurnKind::stop && used_.stops < limits_.stops)
      list.push_back({ChoiceKind::stop, index});
    if (it.kind == TurnKind::crash && used_.actor_crashes < limits_.actor_crashes &&
        (crashing.empty() || crashing.contains(own.name) || crashing.contains(own.worker.name)))
      list.push_back({ChoiceKind::actor_crash, index});
  }
}

void Execution::do_turn(Taken& taken) {
  const ChoiceKind kind = taken.choice.kind;
  const Turn turn = turn_of(taken.choice);
  const Step* write = workers_.write_of(turn);
  TurnFault fault;
  if (kind == ChoiceKind::hold) fault = {MessageFault::late_request, taken.hold};
  if (kind == ChoiceKind::lose_reply) fault.kind = MessageFault::lost_response;
  workers_.take(turn, *this, fault);
  taken.is_crashed = kind == ChoiceKind::actor_crash;
  taken.lines = take_trace();
  if (!taken.hold.empty() && (stepper_.is_late(taken.hold) || cluster_.held_count(taken.hold) != 0))
    held_.push_back({-1, write, taken.hold, 0, nullptr});
  else if (kind == ChoiceKind::hold_markers)
    cluster_.faults().remove(std::exchange(taken.hold, {}));  // nobody would release later markers
}

void Execution::take_step(const TracedStep& traced, StepRun* run) {
  program_.coverage().reached.insert(traced.step->place);
  if (traced.step ==
      &workers_.instances()[workers_.index_of(traced.step->actor)].program->turn_step(
          TurnKind::wait))
    program_.coverage().has_waited = true;
  if (run != nullptr) deeds_.take(run->deeds);
}

std::vector<std::string> Execution::take_trace() {
  std::vector<std::string> lines;
  if (keeps_details_)
    for (const TracedStep& it : trace) lines.push_back(to_string(it));
  trace.clear();
  return lines;
}

void Execution::note_state() {
  constexpr std::size_t schedule_length_max = 2000;
  if (workers_.empty()) return;
  look();
  const std::uint64_t key = key_with_workers();
  is_cut_off_ = std::ranges::count(keys_, key) != 0 || keys_.size() == schedule_length_max;
  if (keys_.size() == schedule_length_max)
    for (const auto& [name, property] : properties_)
      program_.coverage().note_unreadable(
          name, "a schedule was cut off after 2000 turns; give the workers less input");
  keys_.push_back(key);
}

bool Execution::is_script_done() const {
  for (std::size_t actor = 0; actor < actors_.size(); ++actor)
    if (next_step(actor) != nullptr) return false;
  return held_.empty() && (barriers_done_ == program_.barriers().size() ||
                           program_.barriers()[barriers_done_]->verb->id == Verb::await_workers);
}

bool Execution::may_go_on() {
  if (!is_observed_) observe();
  return !violation_;
}

void Execution::finish_workers() {
  forget_view();
  // Only `explore: {steps}` ends a schedule in the middle of a fault.
  WorkersEnd end{WorkersEnd::Kind::unknown,
                 "explore: {steps} ends schedules before the script has ended"};
  if (is_script_done()) end = run_until_idle(workers_, *this, true);
  deeds_.have_scripts_run_out = end.kind == WorkersEnd::Kind::unknown;
  deeds_.workers_end = std::move(end);
  final_lines_ = take_trace();
}

}  // namespace fencepost::scenario

// What can happen next in a schedule.
#include <algorithm>

#include "tools/scenario/explore/execution.h"

namespace fencepost::scenario {

using minibroker::BrokerState;
using minibroker::NodeState;
using minibroker::sim::Unsynced;

const ProgramStep* Execution::next_step(std::size_t actor) const {
  const ActorState& state = actors_[actor];
  const std::vector<ProgramStep>& steps = program_.actors()[actor].steps;
  if (state.mode == Mode::stopped || state.next >= steps.size()) return nullptr;
  const ProgramStep& step = steps[state.next];
  const int stretch = std::max(step.stretch, state.successor ? state.successor->stretch : 0);
  return stretch == static_cast<int>(barriers_done_) ? &step : nullptr;
}

std::size_t Execution::steps_behind(std::size_t actor) const {
  const ActorState& state = actors_[actor];
  return state.mode == Mode::stopped ? program_.actors()[actor].steps.size() : state.next;
}

bool Execution::sends_request(const Step& step) const {
  const auto actor = stage_.actors().find(step.actor);
  return step.verb->kind == VerbKind::wire &&
         (actor == stage_.actors().end() || !has_nothing_to_send(step, *actor->second));
}

bool Execution::is_left_to_twin(std::size_t actor) const {
  const std::optional<std::size_t> twin = program_.actors()[actor].twin;
  return twin && !actors_[actor].has_begun() && !actors_[*twin].has_begun();
}

bool Execution::is_barrier_next() const {
  for (std::size_t actor = 0; actor < actors_.size(); ++actor)
    if (next_step(actor) != nullptr) return false;
  if (barriers_done_ == program_.barriers().size()) return false;
  // The file can take down only a broker that runs.
  const Step& step = *program_.barriers()[barriers_done_];
  if (step.verb->id == Verb::await_workers)
    return workers_.empty() || workers_.turns(stage_, *view_).empty();
  if (step.verb->effect != Effect::broker_down) return true;
  return !crashed_brokers_.contains(static_cast<int>(step.arguments.integer("broker").value_or(0)));
}

std::vector<Choice> Execution::choices() const {
  std::vector<Choice> list;
  const auto add = [&list](ChoiceKind kind, std::size_t index) {
    list.push_back({kind, static_cast<int>(index)});
  };
  if (limits_.steps && static_cast<int>(history_.size()) >= *limits_.steps) return list;
  if (is_cut_off_) return list;
  std::size_t up = 0;
  for (const BrokerState& broker : cluster_.brokers()) {
    up += broker.state == NodeState::up;
    if (crashed_brokers_.contains(broker.id))
      add(ChoiceKind::restart, static_cast<std::size_t>(broker.id));
  }
  if (up == 0 && !list.empty()) return list;
  const std::size_t restarts = list.size();
  const auto turns = workers_.empty() ? std::vector<Turn>() : workers_.turns(stage_, *view_);
  add_turns(turns, list);
  if (!turns.empty() && workers_.is_ending_round(stage_, *view_)) return list;
  for (std::size_t actor = 0; actor < actors_.size(); ++actor)
    if (next_step(actor) != nullptr && !is_left_to_twin(actor)) add(ChoiceKind::step, actor);
  if (is_barrier_next()) add(ChoiceKind::barrier, 0);
  const bool is_over = list.size() == restarts && held_.empty() && workers_.empty();
  for (std::size_t i = 0; i < held_.size(); ++i) add(ChoiceKind::release, i);
  for (std::size_t i = 0; i < held_.size(); ++i)
    if (stepper_.is_late(held_[i].name)) add(ChoiceKind::lose_request, i);
  // A crash that nobody comes back from ends a schedule as well: finish() restarts the broker.
  if (is_over || used_.all >= limits_.all) return list;
  add_actor_faults(list);
  add_worker_faults(turns, list);
  for (std::size_t i = 0; i < limits_.clock.size(); ++i)
    if (!clock_used_.contains(static_cast<int>(i))) add(ChoiceKind::clock, i);
  if (limits_.crashes_between_steps && may_crash())
    for (const BrokerState& broker : cluster_.brokers())
      for (const Unsynced left : limits_.unsynced)
        if (broker.state == NodeState::up)
          list.push_back({ChoiceKind::crash_now, broker.id, "", "", broker.id, 0, left});
  std::sort(list.begin(), list.end());
  return list;
}

// Beside workers, scripted actors only supply the input and inspect the result.
void Execution::add_actor_faults(std::vector<Choice>& list) const {
  for (std::size_t actor = 0; actor < actors_.size(); ++actor) {
    const ProgramStep* next = next_step(actor);
    if (next == nullptr || is_left_to_twin(actor) || actors_[actor].waiting != nullptr) continue;
    const int index = static_cast<int>(actor);
    if (may_crash_after_step(actor)) list.push_back({ChoiceKind::actor_crash, index});
    if (!workers_.empty()) continue;
    if (used_.rebalances < limits_.rebalances && next->step->verb->effect == Effect::membership)
      list.push_back({ChoiceKind::rebalance, index});
    if (sends_request(*next->step)) add_request_faults(*next->step, index, list);
  }
}

void Execution::add_request_faults(const Step& step, int index, std::vector<Choice>& list) const {
  if (used_.held < limits_.held && !step.lose_reply) list.push_back({ChoiceKind::hold, index});
  if (used_.held_markers < limits_.held_markers && step.verb->transaction == Transaction::ends)
    list.push_back({ChoiceKind::hold_markers, index});
  if (used_.lost_replies < limits_.lost_replies && !step.lose_reply)
    list.push_back({ChoiceKind::lose_reply, index});
}

bool Execution::may_be_cut() const {
  return limits_.crashes_at_cut_points && may_crash();
}

bool Execution::may_lose_unsynced() const {
  return may_crash() &&
         std::ranges::find(limits_.unsynced, Unsynced::lost) != limits_.unsynced.end();
}

}  // namespace fencepost::scenario

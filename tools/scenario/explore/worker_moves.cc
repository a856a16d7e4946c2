#include "tools/scenario/explore/worker_moves.h"

#include "tools/scenario/explore/cluster_moves.h"
#include "tools/scenario/workers/fair_run.h"

namespace fencepost::scenario {

namespace {

Choice choice_of_turn(const Scene& scene, ChoiceKind kind, const Turn& turn) {
  return {.kind = kind,
          .index = static_cast<int>(scene.program.actors().size() + turn.instance),
          .turn = turn};
}

}  // namespace

void WorkerMoves::add_moves(const Scene& scene, std::vector<Choice>& moves) const {
  for (const Turn& turn : workers_.turns(scene.stage, scene.view()))
    moves.push_back(choice_of_turn(scene, ChoiceKind::step, turn));
}

void WorkerMoves::add_faults(const Scene& scene, std::span<const Choice> moves,
                             std::vector<Choice>& faults) const {
  for (const Choice& move : moves)
    if (const Step* write = move.turn ? workers_.write_of(*move.turn) : nullptr)
      add_request_faults(*write, move, faults);
  const std::set<std::string>& crashing = scene.program.bounds().crashing_actors;
  for (const Turn& turn : workers_.fault_turns(scene.stage, scene.view())) {
    const InstanceProgram& own = *workers_.instances()[turn.instance].program;
    if (turn.kind == TurnKind::stall)
      faults.push_back(choice_of_turn(scene, ChoiceKind::stall, turn));
    else if (turn.kind == TurnKind::stop)
      faults.push_back(choice_of_turn(scene, ChoiceKind::stop, turn));
    else if (crashing.empty() || crashing.contains(own.name) || crashing.contains(own.worker.name))
      faults.push_back(choice_of_turn(scene, ChoiceKind::actor_crash, turn));
  }
}

void WorkerMoves::take(Scene& scene, Taken& taken) {
  const ChoiceKind kind = taken.choice.kind;
  const Turn turn = taken.choice.turn.value();
  const Step* write = workers_.write_of(turn);
  TurnFault fault;
  if (kind == ChoiceKind::hold) fault = {MessageFault::late_request, taken.hold};
  if (kind == ChoiceKind::lose_reply) fault.kind = MessageFault::lost_response;
  workers_.take(turn, scene, fault);
  taken.is_crashed = kind == ChoiceKind::actor_crash;
  if (taken.hold.empty()) return;
  if (scene.stepper().is_late(taken.hold) || scene.cluster.held_count(taken.hold) != 0)
    scene.held.push_back({taken.choice.index, write, taken.hold});
  else if (kind == ChoiceKind::hold_markers)  // nobody would release later markers
    scene.cluster.faults().remove(std::exchange(taken.hold, {}));
}

void WorkerMoves::note_move(Scene&, const Taken& taken) {
  if (taken.choice.kind == ChoiceKind::release || taken.choice.kind == ChoiceKind::lose_request)
    workers_.note_release(taken.hold);
}

void WorkerMoves::add_key(const Scene& scene, Digest& key) const {
  if (workers_.empty()) return;
  key.add(
      static_cast<std::int64_t>(workers_.key(scene.stage, scene.view(), scene.limits.is_reduced)));
}

void WorkerMoves::finish(Scene& scene, bool is_script_done) {
  scene.forget_view();
  // Only `explore: {steps}` ends a schedule in the middle of a fault.
  WorkersEnd end{WorkersEnd::Kind::unknown,
                 "explore: {steps} ends schedules before the script has ended"};
  if (is_script_done) end = run_until_idle(workers_, scene, true);
  scene.deeds.have_scripts_run_out = end.kind == WorkersEnd::Kind::unknown;
  scene.deeds.workers_end = std::move(end);
  scene.observe();
}

}  // namespace fencepost::scenario

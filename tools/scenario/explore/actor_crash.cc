// An actor crashes, and a successor of the same name goes on. Others cannot see a crash until the
// successor acts, so a crash right after a step stands for every moment up to the next step.
#include <algorithm>

#include "tools/scenario/explore/execution.h"
#include "tools/scenario/properties/snapshots.h"

namespace fencepost::scenario {

namespace {

// Whether the step writes snapshots, and the log has the same or newer ones for all their keys.
bool is_superseded_write(const Step& step, const minibroker::Cluster& cluster) {
  const TopicPartition to = step.arguments.partitions("to").front();
  const auto log = cluster.partition(to.topic, to.partition);
  if (!log) return false;
  std::map<std::string, std::string> state = committed_state(*log, log->high_watermark);
  return std::ranges::all_of(literal_records(step), [&state](const KeyValue& it) {
    const std::optional<std::int64_t> position = snapshot_offset(it.value.value_or(""));
    return position && snapshot_offset(state[it.key.value_or("")]) >= position;
  });
}

}  // namespace

bool Execution::may_crash_after_step(std::size_t actor) const {
  const std::optional<WorkUnits>& work = program_.actors()[actor].work;
  return used_.actor_crashes < limits_.actor_crashes && work &&
         work->resume_after(actors_[actor].next);
}

void Execution::do_step_and_crash(std::size_t actor, Taken& taken) {
  const ActorProgram& program = program_.actors()[actor];
  ActorState& state = actors_[actor];
  const std::size_t step = state.next;
  do_step(actor, taken);
  // A failed step has changed nothing, so the crash before it covers this one.
  if (state.mode != Mode::going || state.next != step + 1 || violation_) return;
  taken.is_crashed = true;
  Successor successor = state.successor.value_or(Successor{});
  successor.resume = std::max(successor.resume, *program.work->resume_after(step));
  if (step >= successor.reached) {
    const std::optional<Consumed>& consumed = stage_.actor(program.name).consumed;
    if (consumed) successor.consumed = consumed->next_offsets;
    successor.reached = step + 1;
    successor.stretch = program.steps[std::min(step + 1, program.steps.size() - 1)].stretch;
  }
  retire(program.name);
  state.successor = std::move(successor);
  state.next = program.work->process_start(step);
}

void Execution::skip_finished_work(std::size_t actor) {
  const ActorProgram& program = program_.actors()[actor];
  ActorState& state = actors_[actor];
  if (!state.successor || state.mode != Mode::going || state.has_asked_again) return;
  for (std::size_t& resume = state.successor->resume; state.next < program.steps.size();
       ++state.next) {
    const WorkUnit* unit = program.work->unit_at(state.next);
    if (state.next >= resume && unit != nullptr && unit->first_effect == state.next &&
        is_finished_work(actor, *unit))
      resume = unit->end;
    if (state.next >= resume || is_start_up(*program.steps[state.next].step)) return;
  }
}

// A literal value stands for what a process has computed from its input. A successor starts at the
// committed offset, so it computes that value again only if it gets the same input again.
bool Execution::is_finished_work(std::size_t actor, const WorkUnit& unit) const {
  if (!unit.has_literals) return false;
  const ActorProgram& program = program_.actors()[actor];
  std::optional<bool> is_committed;
  bool is_passed = false;         // by a later commit
  std::vector<KeyValue> outputs;  // the literal ones
  for (std::size_t i = unit.begin; i < unit.end; ++i) {
    const Step& step = *program.steps[i].step;
    const auto group = committed_.find(program.work->group_at(i));
    for (const auto& [partition, offset] : step.arguments.offsets("offsets")) {
      const bool has_offset = group != committed_.end() && group->second.contains(partition);
      const std::int64_t committed = has_offset ? group->second.at(partition) : -1;
      is_committed = is_committed.value_or(true) && committed >= offset;
      is_passed |= committed > offset;
    }
    if (step.verb->id != Verb::produce) continue;
    for (KeyValue& it : literal_records(step)) outputs.push_back(std::move(it));
    if (!unit.commits && is_superseded_write(step, cluster_)) return true;
  }
  if (unit.first_effect == unit.begin) return is_committed.value_or(false);
  const Successor& successor = *actors_[actor].successor;
  const std::vector<KeyValue>& inputs = stage_.actors().at(program.name)->consumed->records;
  const OffsetMap& consumed = stage_.actors().at(program.name)->consumed->next_offsets;
  if (!outputs.empty() && outputs == inputs) return false;
  if (unit.begin < successor.reached && successor.consumed)
    for (const auto& [partition, offset] : consumed)
      if (const auto before = successor.consumed->find(partition);
          before != successor.consumed->end())
        return before->second != offset && is_committed.value_or(true);
  if (outputs.empty()) return is_passed && is_committed.value_or(false);
  return is_committed.value_or(consumed.empty());
}

// The group that the next step takes from an earlier one which the successor has skipped.
std::string Execution::forgotten_group(std::size_t actor) const {
  const Step& step = *next_step(actor)->step;
  if (step.verb->find_argument("group") == nullptr || step.arguments.has("group")) return {};
  const std::string& group = program_.actors()[actor].work->group_at(actors_[actor].next);
  const auto process = stage_.actors().find(step.actor);
  return process != stage_.actors().end() && process->second->group == group ? "" : group;
}

std::size_t Execution::first_unchecked(std::size_t actor, std::size_t step) const {
  const std::optional<Successor>& successor = actors_[actor].successor;
  return successor ? std::max(step, successor->reached) : step;
}

}  // namespace fencepost::scenario

#include "tools/scenario/explore/execution.h"

#include <algorithm>

#include "tools/scenario/explore/observed_partitions.h"
#include "tools/scenario/verbs/cluster_steps.h"
#include "tools/scenario/view/direct_view.h"

namespace fencepost::scenario {

namespace {

using minibroker::BrokerState;
using minibroker::NodeState;
using minibroker::sim::FaultAction;
using minibroker::sim::FaultRule;
using minibroker::sim::Unsynced;

bool is_effective_fault(const Taken& taken, const minibroker::Cluster& cluster) {
  const ChoiceKind kind = taken.choice.kind;
  if (kind == ChoiceKind::crash || kind == ChoiceKind::actor_crash) return taken.is_crashed;
  return kind == ChoiceKind::hold_markers ? cluster.held_count(taken.hold) != 0 : is_fault(kind);
}

}  // namespace

FaultLimits FaultLimits::of(const ExploreBounds& bounds) {
  FaultLimits limits{
      bounds.crashes,  bounds.held, bounds.held_markers,          bounds.lost_replies,
      bounds.clock,    0,           bounds.crashes_at_cut_points, bounds.crashes_between_steps,
      bounds.unsynced, bounds.steps};
  limits.actor_crashes = bounds.actor_crashes;
  limits.all = limits.sum_of_kinds();
  return limits;
}

int FaultLimits::sum_of_kinds() const {
  return crashes + actor_crashes + held + held_markers + lost_replies +
         static_cast<int>(clock.size());
}

Duration Execution::time_to_return(const Scenario& scenario, const Variant& variant) {
  return cluster_settings(scenario, variant, std::nullopt, std::nullopt).broker_session_timeout +
         std::chrono::seconds(1);
}

Execution::Execution(Program& program, const FaultLimits& limits,
                     const minibroker::Cluster& cluster, Instant start)
    : program_(program),
      limits_(limits),
      stage_(program.scenario(), program.variant(), make_simulated_world(cluster, start), ""),
      cluster_(*stage_.world().cluster()),
      start_(start),
      actors_(program.actors().size()) {
  stage_.write_nothing_down();
  for (const auto* list : {&program.scenario().always, &program.scenario().finally})
    for (const NamedProperty& it : *list)
      properties_.try_emplace(it.name, it.name, list == &program.scenario().always);
  for (ActorState& actor : actors_) actor.last_step = start_;
  if (limits.crashes > 0 && limits.crashes_at_cut_points) cluster_.note_moments();
  stage_.world().settle();
}

Execution::Execution(const Execution& other)
    : program_(other.program_),
      limits_(other.limits_),
      stage_(other.stage_),
      stepper_(other.stepper_, stage_),
      cluster_(*stage_.world().cluster()),
      start_(other.start_),
      actors_(other.actors_),
      barriers_done_(other.barriers_done_),
      held_(other.held_),
      held_count_(other.held_count_),
      used_(other.used_),
      clock_used_(other.clock_used_),
      properties_(other.properties_),
      committed_(other.committed_),
      partitions_(other.partitions_),
      deeds_(other.deeds_),
      history_(other.history_),
      crashes_(other.crashes_),
      crashed_brokers_(other.crashed_brokers_),
      reconfigurations_(other.reconfigurations_),
      moments_(other.moments_),
      violation_(other.violation_),
      restarted_at_end_(other.restarted_at_end_),
      is_finished_(other.is_finished_),
      was_settled_at_end_(other.was_settled_at_end_) {
  CHECK(other.can_be_copied());
}

bool Execution::can_be_copied() const {
  return stage_.is_idle();
}

// ---- what can happen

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
  if (step.verb->effect != Effect::broker_down) return true;
  return !crashed_brokers_.contains(static_cast<int>(step.arguments.integer("broker").value_or(0)));
}

std::vector<Choice> Execution::choices() const {
  std::vector<Choice> list;
  const auto add = [&list](ChoiceKind kind, std::size_t index) {
    list.push_back({kind, static_cast<int>(index)});
  };
  if (limits_.steps && static_cast<int>(history_.size()) >= *limits_.steps) return list;
  std::size_t up = 0;
  for (const BrokerState& broker : cluster_.brokers()) {
    up += broker.state == NodeState::up;
    if (crashed_brokers_.contains(broker.id))
      add(ChoiceKind::restart, static_cast<std::size_t>(broker.id));
  }
  if (up == 0 && !list.empty()) return list;
  const std::size_t restarts = list.size();
  for (std::size_t actor = 0; actor < actors_.size(); ++actor)
    if (next_step(actor) != nullptr && !is_left_to_twin(actor)) add(ChoiceKind::step, actor);
  if (is_barrier_next()) add(ChoiceKind::barrier, 0);
  const bool is_over = list.size() == restarts && held_.empty();
  for (std::size_t i = 0; i < held_.size(); ++i) add(ChoiceKind::release, i);
  // A crash that nobody comes back from ends a schedule as well: finish() restarts the broker.
  if (is_over || used_.all >= limits_.all) return list;
  for (std::size_t actor = 0; actor < actors_.size(); ++actor) {
    const ProgramStep* next = next_step(actor);
    if (next == nullptr || is_left_to_twin(actor)) continue;
    if (may_crash_after_step(actor)) add(ChoiceKind::actor_crash, actor);
    if (!sends_request(*next->step)) continue;
    const bool is_plain = !next->step->lose_reply;
    if (used_.held < limits_.held && is_plain) add(ChoiceKind::hold, actor);
    if (used_.held_markers < limits_.held_markers &&
        next->step->verb->transaction == Transaction::ends)
      add(ChoiceKind::hold_markers, actor);
    if (used_.lost_replies < limits_.lost_replies && is_plain) add(ChoiceKind::lose_reply, actor);
  }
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

bool Execution::may_be_cut() const {
  return limits_.crashes_at_cut_points && may_crash();
}

bool Execution::may_lose_unsynced() const {
  return may_crash() &&
         std::ranges::find(limits_.unsynced, Unsynced::lost) != limits_.unsynced.end();
}

// ---- what happens

void Execution::take(const Choice& choice) {
  CHECK(!violation_ && !is_finished_);
  Taken taken{choice};
  const auto index = static_cast<std::size_t>(choice.index);
  cluster_.take_moments();
  used_.all += is_fault(choice.kind);
  switch (choice.kind) {
    case ChoiceKind::step:
    case ChoiceKind::hold:
    case ChoiceKind::hold_markers:
    case ChoiceKind::lose_reply:
      do_step(index, taken);
      break;
    case ChoiceKind::actor_crash:
      ++used_.actor_crashes;
      do_step_and_crash(index, taken);
      break;
    case ChoiceKind::crash:
      ++used_.crashes;
      do_crash(choice, taken);
      break;
    case ChoiceKind::crash_now:
      ++used_.crashes;
      do_crash_now(choice, taken);
      break;
    case ChoiceKind::barrier:
      do_barrier(taken);
      break;
    case ChoiceKind::restart:
      restart(choice.index);
      break;
    case ChoiceKind::release:
      release(index, taken);
      break;
    case ChoiceKind::clock:
      clock_used_.insert(choice.index);
      taken.passed = limits_.clock[index];
      stage_.world().advance(taken.passed);
      break;
  }
  stage_.world().settle();
  observe();
  if (taken.is_by_successor || choice.kind == ChoiceKind::actor_crash) skip_finished_work(index);
  if (is_effective_fault(taken, cluster_)) program_.coverage().faults.insert(choice.kind);
  moments_ = cluster_.take_moments();
  history_.push_back(std::move(taken));
}

const Step& Execution::actual_step(std::size_t actor, Deviation deviation) {
  const Step& written = *next_step(actor)->step;
  deviation.is_abort = actors_[actor].mode == Mode::aborting;
  if (actors_[actor].successor) {
    deviation.group = forgotten_group(actor);
    // A static member's id may be taken until the session of the crashed process has expired.
    deviation.insists =
        written.verb->id == Verb::join && written.arguments.has("group_instance_id");
  }
  return program_.deviating(written, deviation);
}

void Execution::do_step(std::size_t actor, Taken& taken) {
  const ChoiceKind kind = taken.choice.kind;
  Deviation deviation;
  if (kind == ChoiceKind::hold || kind == ChoiceKind::hold_markers) {
    taken.hold = (kind == ChoiceKind::hold ? "late-" : "markers-") + std::to_string(++held_count_);
    ++(kind == ChoiceKind::hold ? used_.held : used_.held_markers);
  }
  if (kind == ChoiceKind::hold) deviation.hold = taken.hold;
  if (kind == ChoiceKind::lose_reply) {
    deviation.is_reply_lost = true;
    ++used_.lost_replies;
  }
  const Step& step = actual_step(actor, deviation);
  if (kind == ChoiceKind::hold_markers) {
    FaultRule rule;
    rule.action = FaultAction::hold;
    rule.name = taken.hold;
    rule.api_key = protocol::ApiKey::write_txn_markers;
    cluster_.faults().add(std::move(rule));
  }
  const std::uint64_t sender = kind == ChoiceKind::hold_markers ? digest_of_sender(actor) : 0;
  run_step(step, actor, taken);
  stage_.world().settle();
  if (kind == ChoiceKind::hold_markers && cluster_.held_count(taken.hold) != 0)
    held_.push_back({static_cast<int>(actor), &step, taken.hold, sender, nullptr});
}

void Execution::run_step(const Step& step, std::size_t actor, Taken& taken) {
  taken.step = &step;
  note_reconfiguration(step);
  ActorState& state = actors_[actor];
  taken.is_by_successor = state.successor.has_value();
  state.last_step = stage_.world().clock().now();
  if (step.verb->kind == VerbKind::actor) {
    retire(step.actor);
    state.successor.reset();
    ++state.next;
    return;
  }
  const std::uint64_t sender = step.hold ? digest_of_sender(actor) : 0;
  const Stepped stepped = stepper_.start(step, program_.final_errors(step));
  const std::shared_ptr<StepRun>& run = stepped.run;
  if (stepped.state == Stepped::State::held) {
    held_.push_back({static_cast<int>(actor), &step, *step.hold, sender, run});
    return take_answer(actor, {"UNKNOWN_OUTCOME", "the request is held", {}}, taken);
  }
  deeds_.take(run->deeds);
  taken.answer = run->answer;
  program_.note_answer(step, run->answer);
  take_answer(actor, run->answer, taken);
}

void Execution::retire(const std::string& actor) {
  stage_.retire(actor);
  std::erase_if(held_, [&](const Held& it) { return it.run && it.run->actor->name == actor; });
}

// What stands for the state in which a broker crashes, and for how it does.
std::uint64_t Execution::digest_before(const Choice& crash) const {
  Digest before;
  before.add(static_cast<std::int64_t>(digest()));
  if (crash.unsynced == Unsynced::lost)
    before.add(static_cast<std::int64_t>(cluster_.disk_digest()));
  before.add(to_line({crash}));
  return before.value();
}

void Execution::do_crash(const Choice& choice, Taken& taken) {
  const std::uint64_t before = digest_before(choice);
  const std::uint64_t cut = cluster_.crash_at(
      {choice.point, choice.broker_id == 0 ? std::nullopt : std::optional(choice.broker_id),
       choice.subject.empty() ? std::nullopt : std::optional(choice.subject), choice.skip,
       choice.unsynced});
  const auto actor = static_cast<std::size_t>(choice.index);
  run_step(actual_step(actor, {}), actor, taken);
  stage_.world().settle();
  taken.is_crashed = !cluster_.cancel_crash(cut);
  if (!taken.is_crashed) return;
  crashes_.push_back(before);
  // Where nobody said which broker and what of, the moments say it: the last one was the crash.
  for (const minibroker::sim::Moment& moment : cluster_.take_moments())
    if (moment.point == choice.point && choice.broker_id == 0) {
      taken.choice.broker_id = moment.broker_id;
      taken.choice.subject = moment.subject;
      break;
    }
  crashed_brokers_.insert(taken.choice.broker_id);
}

void Execution::do_crash_now(const Choice& choice, Taken& taken) {
  const std::uint64_t before = digest_before(choice);
  taken.is_crashed =
      cluster_.crash(choice.broker_id, choice.unsynced, stage_.world().clock().now());
  CHECK(taken.is_crashed);
  crashed_brokers_.insert(choice.broker_id);
  crashes_.push_back(before);
}

void Execution::restart(int broker_id) {
  crashed_brokers_.erase(broker_id);
  CHECK(cluster_.restart(broker_id, stage_.world().clock().now()));
  stage_.world().settle();
  observe();
  const std::vector<BrokerState> brokers = cluster_.brokers();
  if (std::ranges::none_of(brokers, [](const auto& it) { return it.state == NodeState::down; }))
    crashes_.clear();
  stage_.world().advance(time_to_return(program_.scenario(), program_.variant()));
}

void Execution::do_barrier(Taken& taken) {
  const Step& step = *program_.barriers()[barriers_done_++];
  taken.step = &step;
  const ClusterStepResult result = stepper_.start(step).effect;
  if (is_cluster_step(*step.verb)) {
    if (step.verb->id == Verb::restart_broker)
      crashed_brokers_.erase(static_cast<int>(step.arguments.integer("broker").value_or(0)));
    if (!result.failure.empty()) taken.answer = Answer{"UNKNOWN_OUTCOME", result.failure, {}};
    program_.note_answer(step, taken.answer.value_or(Answer{}));
  }
}

void Execution::release(std::size_t index, Taken& taken) {
  const Held held = held_.at(index);
  note_reconfiguration(*held.step);
  held_.erase(held_.begin() + static_cast<std::ptrdiff_t>(index));
  taken.hold = held.name;
  taken.step = held.step;
  if (held.run == nullptr) {
    stepper_.faults().release(held.name);
    return;
  }
  stepper_.release(held.name);
  taken.answer = held.run->answer;
  deeds_.take(held.run->deeds);
}

// ---- the end, and what must hold

void Execution::finish() {
  CHECK(!is_finished_);
  is_finished_ = true;
  was_settled_at_end_ = program_.is_ordinary() && is_calm() && partitions_ != nullptr &&
                        std::ranges::all_of(*partitions_, [](const minibroker::PartitionState& it) {
                          return it.leader_id >= 0 && it.last_stable_offset == it.log_end_offset;
                        });
  // What `explore: {steps: N}` cuts off is unchecked, but no counterexample.
  for (std::size_t actor = 0; actor < actors_.size() && !history_.empty(); ++actor)
    for (const ProgramStep& it : std::span(program_.actors()[actor].steps)
                                     .subspan(first_unchecked(actor, steps_behind(actor))))
      if (program_.expected(*it.step) != nullptr)
        history_.back().unmet.push_back(program_.index_of(*it.step));
  for (const BrokerState& broker : cluster_.brokers())
    if (broker.state == NodeState::down) {
      restart(broker.id);
      restarted_at_end_.push_back(broker.id);
    }
  cluster_.heal_all(stage_.world().clock().now());
  stage_.world().advance(time_to_decide(program_.scenario()));
  stage_.world().settle();
  observe();
  for (const auto& [name, property] : properties_) program_.coverage().note(name, property, true);
  if (!violation_) note_violation(program_.scenario().finally);
}

void Execution::observe() {
  partitions_ = std::make_shared<const std::vector<minibroker::PartitionState>>(
      limits_.is_reduced && program_.is_ordinary()
          ? observed_partitions(cluster_, partitions_.get())
          : cluster_.partitions());
  const ClusterView view = direct_view(cluster_, program_.scenario(), *partitions_);
  const StepFacts facts{view, program_.scenario(), std::exchange(deeds_, {}),
                        program_.variant().name, is_finished_};
  for (auto& [name, property] : properties_) {
    property.observe(facts, static_cast<int>(history_.size()) + 1);
    program_.coverage().note(name, property, false);
  }
  if (limits_.actor_crashes > 0)
    for (const minibroker::GroupState& group : view.groups)
      for (const minibroker::CommittedOffset& it : group.offsets)
        if (!it.is_pending) committed_[group.group_id][{it.topic, it.partition}] = it.offset;
  if (!violation_) note_violation(program_.scenario().always);
}

void Execution::note_violation(const std::vector<NamedProperty>& properties) {
  for (const NamedProperty& it : properties) {
    const std::optional<std::string> why = properties_.at(it.name).broken();
    if (!why) continue;
    violation_ = Violation{it.name, *why};
    return;
  }
}

}  // namespace fencepost::scenario

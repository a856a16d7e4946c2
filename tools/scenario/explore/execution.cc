#include "tools/scenario/explore/execution.h"

#include <algorithm>

#include "tools/scenario/explore/observed_partitions.h"
#include "tools/scenario/properties/log_cursor.h"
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
  limits.stalls = bounds.stalls;
  limits.stops = bounds.stops;
  limits.rebalances = bounds.rebalances;
  limits.all = std::min(limits.sum_of_kinds(), bounds.faults.value_or(limits.sum_of_kinds()));
  return limits;
}

int FaultLimits::sum_of_kinds() const {
  return crashes + actor_crashes + held + held_markers + lost_replies + stalls + stops +
         rebalances + static_cast<int>(clock.size());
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
      actors_(program.actors().size()),
      workers_(program.scenario(), program.variant()) {
  stage_.write_nothing_down();
  for (const auto* list : {&program.scenario().always, &program.scenario().finally})
    for (const NamedProperty& it : *list)
      properties_.try_emplace(it.name, it.name, list == &program.scenario().always);
  for (ActorState& actor : actors_) actor.last_step = start_;
  if (limits.crashes > 0 && limits.crashes_at_cut_points) cluster_.note_moments();
  stage_.world().settle();
  note_state();
}

Execution::Execution(const Execution& other)
    : WorkerHost(other),
      program_(other.program_),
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
      was_settled_at_end_(other.was_settled_at_end_),
      view_(other.view_),
      is_observed_(other.is_observed_),
      workers_(other.workers_),
      keys_(other.keys_),
      is_cut_off_(other.is_cut_off_),
      keeps_details_(other.keeps_details_),
      has_disturbed_script_(other.has_disturbed_script_),
      consumed_(other.consumed_),
      have_only_aborted_(other.have_only_aborted_) {
  CHECK(other.can_be_copied());
}

bool Execution::can_be_copied() const {
  return stage_.is_idle() && !stepper_.has_background_step();
}

// ---- what happens

void Execution::take(const Choice& choice) {
  CHECK(!violation_ && !is_finished_);
  Taken taken{choice};
  const auto index = static_cast<std::size_t>(choice.index);
  cluster_.take_moments();
  count_fault(taken);
  const bool is_turn = choice.index >= first_turn_index;
  if (is_turn && choice.kind != ChoiceKind::crash)
    do_turn(taken);
  else
    take_scripted(choice, taken);
  stage_.world().settle();
  observe();
  if (taken.is_by_successor || (choice.kind == ChoiceKind::actor_crash && !is_turn))
    skip_finished_work(index);
  if (is_effective_fault(taken, cluster_)) program_.coverage().faults.insert(choice.kind);
  moments_ = cluster_.take_moments();
  has_disturbed_script_ |= taken.is_crashed;
  if (!keeps_details_) taken.answer.reset();
  history_.push_back(std::move(taken));
  note_state();
}

// Also names what is to be held, and sets the rule for markers.
void Execution::count_fault(Taken& taken) {
  const ChoiceKind kind = taken.choice.kind;
  used_.all += is_fault(kind);
  used_.crashes += kind == ChoiceKind::crash || kind == ChoiceKind::crash_now;
  used_.actor_crashes += kind == ChoiceKind::actor_crash;
  used_.held += kind == ChoiceKind::hold;
  used_.held_markers += kind == ChoiceKind::hold_markers;
  used_.lost_replies += kind == ChoiceKind::lose_reply;
  used_.stalls += kind == ChoiceKind::stall;
  used_.stops += kind == ChoiceKind::stop;
  used_.rebalances += kind == ChoiceKind::rebalance;
  if (kind == ChoiceKind::hold || kind == ChoiceKind::hold_markers)
    taken.hold = (kind == ChoiceKind::hold ? "late-" : "markers-") + std::to_string(++held_count_);
  if (kind == ChoiceKind::hold_markers) {
    FaultRule rule;
    rule.action = FaultAction::hold;
    rule.name = taken.hold;
    rule.api_key = protocol::ApiKey::write_txn_markers;
    cluster_.faults().add(std::move(rule));
  }
}

void Execution::take_scripted(const Choice& choice, Taken& taken) {
  const auto index = static_cast<std::size_t>(choice.index);
  switch (choice.kind) {
    case ChoiceKind::step:
    case ChoiceKind::hold:
    case ChoiceKind::hold_markers:
    case ChoiceKind::lose_reply:
    case ChoiceKind::rebalance:
      do_step(index, taken);
      break;
    case ChoiceKind::actor_crash:
      do_step_and_crash(index, taken);
      break;
    case ChoiceKind::crash:
      do_crash(choice, taken);
      break;
    case ChoiceKind::crash_now:
      do_crash_now(choice, taken);
      break;
    case ChoiceKind::barrier:
      do_barrier(taken);
      break;
    case ChoiceKind::restart:
      restart(choice.index);
      break;
    case ChoiceKind::release:
    case ChoiceKind::lose_request:
      release(index, taken);
      break;
    case ChoiceKind::clock:
      clock_used_.insert(choice.index);
      taken.passed = limits_.clock[index];
      workers_.pass_time(taken.passed, *this);
      break;
    case ChoiceKind::stall:
    case ChoiceKind::stop:
      break;
  }
}

const Step& Execution::actual_step(std::size_t actor, Deviation deviation) {
  if (actors_[actor].waiting != nullptr) return *actors_[actor].waiting;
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
  if (kind == ChoiceKind::hold) deviation.hold = taken.hold;
  deviation.is_reply_lost = kind == ChoiceKind::lose_reply;
  if (kind == ChoiceKind::rebalance)
    deviation.background = "join-" + std::to_string(used_.rebalances);
  const Step& step = actual_step(actor, deviation);
  const std::uint64_t sender = kind == ChoiceKind::hold_markers ? digest_of_sender(actor) : 0;
  run_step(step, actor, taken);
  stage_.world().settle();
  if (kind == ChoiceKind::hold_markers && cluster_.held_count(taken.hold) != 0)
    held_.push_back({static_cast<int>(actor), &step, taken.hold, sender, nullptr});
}

void Execution::run_step(const Step& step, std::size_t actor, Taken& taken) {
  taken.step = &step;
  program_.coverage().reached.insert(step.place);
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
  const Stepped stepped = std::exchange(state.waiting, nullptr) != nullptr
                              ? stepper_.finish(*step.as)
                              : stepper_.start(step, program_.final_errors(step));
  if (stepped.state == Stepped::State::in_background) {
    state.waiting = &step;
    return;
  }
  const std::shared_ptr<StepRun>& run = stepped.run;
  if (stepped.state == Stepped::State::held) {
    held_.push_back({static_cast<int>(actor), &step, *step.hold, sender, run});
    return take_answer(actor, {"UNKNOWN_OUTCOME", "the request is held", {}}, taken);
  }
  deeds_.take(run->deeds);
  if (step.verb->id == Verb::consume) {
    const Consumed& read = *run->actor->consumed;
    std::int64_t& end = consumed_[read.partition];
    end = std::max(end, read.offsets.empty() ? read.start.value_or(0) : read.offsets.back() + 1);
  }
  if (step.verb->id == Verb::end_txn && run->actor->consumed)
    have_only_aborted_ =
        have_only_aborted_.value_or(true) && step.arguments.text("result") == "abort";
  taken.answer = run->answer;
  program_.note_answer(step, run->answer);
  take_answer(actor, run->answer, taken);
}

void Execution::await_joins() {
  for (std::size_t actor = 0; actor < actors_.size(); ++actor)
    if (const Step* step = actors_[actor].waiting) run_step(*step, actor, history_.emplace_back());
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
  if (choice.index >= first_turn_index)
    do_turn(taken);
  else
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
  workers_.pass_time(time_to_return(program_.scenario(), program_.variant()), *this);
}

void Execution::do_barrier(Taken& taken) {
  const Step& step = *program_.barriers()[barriers_done_++];
  taken.step = &step;
  program_.coverage().reached.insert(step.place);
  stepper_.pass_time = [this](Duration it) { workers_.pass_time(it, *this); };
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
    workers_.note_release(held.name);
    if (taken.choice.kind == ChoiceKind::lose_request) return;
    if (stepper_.is_late(held.name))
      stepper_.release(held.name);
    else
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
  // Another schedule goes on from the state that has come before.
  if (is_cut_off_ && !is_script_done()) return;
  was_settled_at_end_ = program_.is_ordinary() && is_calm() && partitions_ != nullptr &&
                        std::ranges::all_of(*partitions_, [](const minibroker::PartitionState& it) {
                          return it.leader_id >= 0 && it.last_stable_offset == it.log_end_offset;
                        });
  // What `explore: {steps: N}` cuts off is unchecked, but no counterexample.
  for (std::size_t actor = 0; actor < actors_.size() && !history_.empty() && !is_cut_off_; ++actor)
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
  if (workers_.empty())
    stage_.world().advance(time_to_decide(program_.scenario()));
  else
    finish_workers();
  deeds_.have_scripts_run_out |= have_scripts_run_out();
  stage_.world().settle();
  observe();
  for (const auto& [name, property] : properties_) program_.coverage().note(name, property, true);
  if (!violation_) note_violation(program_.scenario().finally);
}

// An application would try again after an error, and would poll for input that came late. But
// further rounds would not help a script that aborts each one without an error.
bool Execution::have_scripts_run_out() const {
  if (!limits_.may_scripts_run_out || !workers_.empty()) return false;
  if (has_disturbed_script_ || !is_script_done()) return true;
  return !have_only_aborted_.value_or(false) &&
         std::ranges::any_of(consumed_, [this](const auto& it) {
           const auto log = cluster_.partition(it.first.topic, it.first.partition);
           return log &&
                  std::ranges::any_of(log->batches, [&it](const minibroker::BatchSummary& batch) {
                    return is_committed_data(batch) && batch.last_offset >= it.second;
                  });
         });
}

const ClusterView& Execution::look() {
  if (view_ != nullptr) return *view_;
  partitions_ = std::make_shared<const std::vector<minibroker::PartitionState>>(
      limits_.is_reduced && program_.is_ordinary()
          ? observed_partitions(cluster_, partitions_.get())
          : cluster_.partitions());
  auto view =
      std::make_shared<ClusterView>(direct_view(cluster_, program_.scenario(), *partitions_));
  view->tables = stage_.tables().logs();
  view_ = std::move(view);
  return *view_;
}

void Execution::observe() {
  forget_view();
  const ClusterView& view = look();
  is_observed_ = true;
  const StepFacts facts{view, program_.scenario(), std::exchange(deeds_, {}),
                        program_.variant().name, is_finished_ && workers_.empty()};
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

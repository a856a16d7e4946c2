#include "tools/scenario/explore/model/execution.h"

#include <algorithm>

#include "tools/scenario/explore/model/state_digest.h"

namespace fencepost::scenario {

namespace {

bool is_effective_fault(const Taken& taken, const minibroker::Cluster& cluster) {
  const ChoiceKind kind = taken.choice.kind;
  if (kind == ChoiceKind::crash || kind == ChoiceKind::actor_crash) return taken.is_crashed;
  return kind == ChoiceKind::hold_markers ? cluster.held_count(taken.hold) != 0 : is_fault(kind);
}

bool is_restart(const Choice& choice) {
  return choice.kind == ChoiceKind::restart;
}

}  // namespace

Execution::Execution(Program& program, const FaultLimits& limits,
                     const minibroker::Cluster& cluster, Instant start)
    : scene_(program, limits, cluster, start),
      workers_(program),
      script_(program, start),
      forced_(std::make_shared<const ForcedMoves>(program)),
      postponed_(std::make_shared<const PostponedMoves>(program, forced_->is_script_only_input())),
      past_{start} {
  connect_parts();
  look_for_cycle();
}

Execution::Execution(const Execution& other)
    : scene_(other.scene_),
      workers_(other.workers_),
      script_(other.script_),
      cluster_(other.cluster_),
      forced_(other.forced_),
      postponed_(other.postponed_),
      past_(other.past_) {
  CHECK(other.can_be_copied());
  connect_parts();
}

void Execution::connect_parts() {
  scene_.whole_key = [this] { return digest(); };
  scene_.stepper().pass_time = [this](Duration time) { workers_.pass_time(scene_, time); };
}

bool Execution::can_be_copied() const {
  return scene_.stage.is_idle() && !scene_.stepper().has_background_step();
}

bool Execution::may_be_cut() const {
  return scene_.limits.crashes_at_cut_points && scene_.budget.allows({ChoiceKind::crash});
}

const Step& Execution::upcoming_step(std::size_t actor) const {
  return script_.actual_step(scene_, {{ChoiceKind::step, static_cast<int>(actor)}});
}

// Nothing else happens while no broker runs, or a rebalance is about to end. Returns whether that
// is so.
bool Execution::keep_urgent(std::vector<Choice>& moves) const {
  const bool is_down = !scene_.crashed_brokers.empty() &&
                       std::ranges::count(cluster().brokers(), minibroker::NodeState::up,
                                          &minibroker::BrokerState::state) == 0;
  if (!is_down && !workers().is_ending_round(scene_.stage, scene_.view())) return false;
  std::erase_if(moves,
                [&](const Choice& move) { return !is_restart(move) && (is_down || !move.turn); });
  return true;
}

std::vector<Choice> Execution::choices() const {
  std::vector<Choice> list;
  if (past_.is_cut_off || scene_.moves_taken == scene_.limits.steps) return list;
  for (const MoveSource* source : sources()) source->add_moves(scene_, list);
  std::ranges::stable_sort(list, {}, &Choice::kind);
  // A fault can wake idle workers, but not a script that has ended.
  const bool is_over = !has_cycles() && std::ranges::all_of(list, is_restart);
  if (keep_urgent(list) || is_over) return list;
  std::vector<Choice> faults;
  if (!scene_.budget.is_spent())
    for (const MoveSource* source : sources()) source->add_faults(scene_, list, faults);
  workers_.add_lasting_faults(scene_, list, faults);
  if (faults.empty() && scene_.budget.is_spent()) return list;
  for (Choice& fault : faults)
    if (scene_.budget.allows(fault)) list.push_back(std::move(fault));
  std::sort(list.begin(), list.end());
  return list;
}

std::vector<Choice> Execution::sufficient_choices() const {
  std::vector<Choice> all = choices();
  if (scene_.limits.narrowed_to) workers_.narrow(*scene_.limits.narrowed_to, all);
  if (!scene_.limits.is_reduced || !is_calm()) return all;
  const bool are_workers_alone =
      script_.has_ended(scene_) && scene_.held.empty() && !scene_.budget.allows_shared_fault();
  for (const Choice& move : all) {
    if (forced_->supplies_input(move)) return {move};
    if (!are_workers_alone || !forced_->is_private_step(move, scene_, workers())) continue;
    std::erase_if(all, [instance = move.turn.value().instance](const Choice& other) {
      return !other.turn || other.turn->instance != instance;
    });
    return all;
  }
  if (const auto idle = postponed_->find_idle_write(all, scene_, workers())) return {*idle};
  postponed_->remove_from(all, scene_, workers());
  return all;
}

bool Execution::is_private(const Choice& choice) const {
  return forced_->is_private_poll(choice, workers()) && script_.has_ended(scene_) && is_calm() &&
         !may_be_cut();
}

// A timeout comes only while no instance is inside a callback.
bool Execution::can_come_before(const Choice& private_choice, const Choice& other) {
  return other.turn && other.index != private_choice.index && other.turn->kind != TurnKind::wait &&
         other.kind != ChoiceKind::crash && other.kind != ChoiceKind::crash_unreplicated;
}

MoveSource& Execution::source_of(const Choice& choice) {
  if (choice.turn) return workers_;
  if (is_of_cluster(choice.kind)) return cluster_;
  return script_;
}

void Execution::take(const Choice& choice) {
  CHECK(!violation() && !is_finished());
  Taken taken{choice};
  scene_.cluster.take_moments();
  if (is_fault(choice.kind)) scene_.budget.spend(choice);
  cluster_.accompany(source_of(choice), scene_, taken);
  scene_.observe();
  for (MoveSource* source : sources()) source->note_move(scene_, taken);
  if (is_effective_fault(taken, cluster()))
    scene_.program.coverage().faults.insert(fault_kind_of(choice.kind).choice);
  past_.moments = scene_.cluster.take_moments();
  taken.lines = take_trace();
  if (!past_.keeps_details) taken.answer.reset();
  past_.history.push_back(std::move(taken));
  ++scene_.moves_taken;
  if (is_fault(choice.kind) && !choice.is_lasting) past_.keys.clear();
  look_for_cycle();
}

std::vector<std::string> Execution::take_trace() {
  std::vector<std::string> lines;
  if (past_.keeps_details)
    for (const TracedStep& step : scene_.trace) lines.push_back(to_string(step));
  scene_.trace.clear();
  return lines;
}

// It leaves out what the properties remember, because that may grow in a cycle.
std::uint64_t Execution::key_of_sources() const {
  Digest key;
  for (const MoveSource* source : sources()) source->add_key(scene_, key);
  if (scene_.limits.steps) key.add(scene_.moves_taken);
  return key.value();
}

void Execution::look_for_cycle() {
  constexpr int schedule_length_max = 2000;
  constexpr int flooding_max = 12;
  if (!has_cycles()) return;
  const std::uint64_t key = key_of_sources();
  const char* const why_cut_off =
      scene_.moves_taken == schedule_length_max
          ? "a schedule was cut off after 2000 turns; give the workers less input"
      : workers().flooding(scene_.view()) >= flooding_max
          ? "a schedule was cut off, because a worker wrote the same record again and again"
          : nullptr;
  past_.is_cut_off = why_cut_off != nullptr || std::ranges::count(past_.keys, key) != 0;
  past_.keys.push_back(key);
  if (why_cut_off != nullptr)
    for (const auto& [name, property] : scene_.properties)
      scene_.program.coverage().note_unreadable(name, why_cut_off);
}

Digest Execution::digest_without_budget() const {
  Digest digest;
  for (const auto& [name, property] : scene_.properties) property.add_memory(digest);
  if (scene_.budget.allows({ChoiceKind::crash}) &&
      std::ranges::count(scene_.limits.unsynced, minibroker::sim::Unsynced::lost) != 0)
    digest.add(static_cast<std::int64_t>(cluster().disk_digest()));
  if (has_cycles()) {
    digest.add(static_cast<std::int64_t>(past_.keys.back()));
    if (!scene_.limits.is_reduced) add_cluster(digest, scene_);
    return digest;
  }
  digest.add(static_cast<std::int64_t>(key_of_sources()));
  add_cluster(digest, scene_);
  add_transaction_ages(digest, scene_);
  script_.add_ages(scene_, digest);
  add_age(digest, now() - past_.start);
  return digest;
}

std::uint64_t Execution::digest() const {
  Digest digest = digest_without_budget();
  digest.add(has_cycles() ? scene_.budget.key_of_rest() : scene_.budget.key());
  return digest.value();
}

std::vector<std::uint64_t> Execution::covering_digests() const {
  const Digest state = digest_without_budget();
  std::vector<std::uint64_t> digests;
  for (const std::int64_t budget : scene_.budget.keys_with_more_left()) {
    Digest whole = state;
    whole.add(budget);
    digests.push_back(whole.value());
  }
  return digests;
}

bool Execution::awaits_markers(const Taken& taken) const {
  return taken.choice.kind == ChoiceKind::hold_markers &&
         std::ranges::any_of(cluster().faults().rules(), [&taken](const auto& rule) {
           return rule.name == taken.hold && rule.hits == 0;
         });
}

void Execution::finish() {
  CHECK(!is_finished());
  Ending& end = past_.ending.emplace(Ending{});
  // Another schedule goes on from the state that has come before.
  if (past_.is_cut_off && !can_finish()) return;
  Program& program = scene_.program;
  end.was_settled =
      program.is_ordinary() && is_calm() &&
      std::ranges::all_of(scene_.view().partitions, [](const minibroker::PartitionState& log) {
        return log.leader_id >= 0 && log.last_stable_offset == log.log_end_offset;
      });
  // What `explore: {steps: N}` cuts off is unchecked, but no counterexample.
  if (!past_.history.empty() && !past_.is_cut_off)
    for (const std::size_t step : script_.unchecked_steps(program))
      past_.history.back().unmet.push_back(step);
  scene_.is_after_steps = !has_cycles();
  // The ending has no faults, so the markers of a transaction that times out in it must arrive.
  for (Taken& taken : past_.history)
    if (awaits_markers(taken)) scene_.cluster.faults().remove(std::exchange(taken.hold, {}));
  end.restarted_brokers = cluster_.end_faults(scene_);
  if (has_cycles())
    workers_.finish(scene_, can_finish());
  else
    script_.finish(scene_);
  end.lines = take_trace();
  if (violation()) return;  // a known bug may excuse it, and the rest of this run says nothing
  for (const auto& [name, property] : scene_.properties)
    program.coverage().note(name, property, true);
  scene_.judge(program.scenario().finally);
}

}  // namespace fencepost::scenario

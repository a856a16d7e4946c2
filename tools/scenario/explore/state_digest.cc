// What makes two states the same. Producer ids, member ids and the names of what is held are only
// counted up, so they are replaced by whose they are; of time, only ages count, and those roughly:
// a second for transactions, ten for the rest. The logs of the coordinators say nothing that their
// transactions and groups do not, unless a broker is down: then they are all that it will know, and
// the state in which it crashed stands for them, with the moment of the crash. Of what is held,
// what its sender was when it sent it. And what properties remember of actors: what came before may
// forbid what comes next.
//
// A reduced search also leaves out what can have no further effect: the memory of an actor that has
// ended, the age of a step that no timer runs from, and the moment of the last crash once all
// partitions have failed over.
#include <algorithm>

#include "tools/scenario/explore/execution.h"
#include "tools/scenario/language/records.h"

namespace fencepost::scenario {

namespace {

using minibroker::BatchSummary;
using minibroker::PartitionState;

// By producer id: who it belongs to.
using Owners = std::map<std::int64_t, std::string>;

Owners owners_of(const std::vector<minibroker::TransactionState>& transactions,
                 const std::map<std::string, std::unique_ptr<Actor>>& actors) {
  Owners owners;
  for (const auto& [name, actor] : actors)
    for (const auto& session : actor->sessions)
      if (session->identity().id >= 0)
        owners[session->identity().id] = session->transactional_id().value_or("actor " + name);
  for (const minibroker::TransactionState& it : transactions)
    owners[it.producer_id] = it.transactional_id;
  return owners;
}

void add_producer(Digest& digest, const Owners& owners, std::int64_t id) {
  const auto at = owners.find(id);
  if (at != owners.end())
    digest.add(at->second);
  else
    digest.add(id);
}

// To the nearest: what takes a whole number of units takes some milliseconds more or less.
std::int64_t rough(Duration age, std::chrono::seconds unit) {
  return (age + Duration(unit) / 2) / unit;
}

// Without the random part, which comes behind the client id.
std::string_view owner_of_member(std::string_view member_id) {
  constexpr std::size_t random_part = 37;
  if (member_id.size() <= random_part) return member_id;
  return member_id.substr(0, member_id.size() - random_part);
}

void add(Digest& digest, const Owners& owners, const PartitionState& partition) {
  const bool is_internal = partition.topic.starts_with("__");
  digest.add(partition.leader_id);
  digest.add(partition.leader_epoch);
  for (const int id : partition.in_sync_replicas) digest.add(id);
  for (const int id : partition.eligible_leader_replicas) digest.add(-id);
  if (is_internal) return;
  digest.add(partition.log_start_offset);
  digest.add(partition.last_stable_offset);
  digest.add(partition.high_watermark);
  digest.add(partition.log_end_offset);
  for (const BatchSummary& batch : partition.batches) {
    digest.add(batch.base_offset);
    add_producer(digest, owners, batch.producer_id);
    digest.add(batch.producer_epoch);
    digest.add(batch.base_sequence);
    digest.add(static_cast<std::int64_t>(batch.state));
    for (const std::string& record : batch.records) digest.add(record);
  }
}

void add(Digest& digest, const Owners& owners, const minibroker::TransactionState& it,
         Instant now) {
  digest.add(it.transactional_id);
  digest.add(it.state);
  add_producer(digest, owners, it.producer_id);
  digest.add(it.producer_epoch);
  digest.add(it.has_pending_change);
  digest.add(it.started ? rough(now - *it.started, std::chrono::seconds(1)) : std::int64_t{-1});
  for (const std::string& partition : it.partitions) digest.add(partition);
}

void add(Digest& digest, const Owners& owners, const minibroker::GroupState& group) {
  digest.add(group.group_id);
  digest.add(group.state);
  digest.add(group.generation);
  for (const std::string& member : group.members) digest.add(owner_of_member(member));
  for (const minibroker::CommittedOffset& it : group.offsets) {
    digest.add(it.topic);
    digest.add(it.partition);
    digest.add(it.offset);
    digest.add(it.is_pending);
    add_producer(digest, owners, it.is_pending ? it.producer_id : -1);
  }
}

void add(Digest& digest, const Owners& owners, const Actor& actor) {
  digest.add(actor.name);
  for (const auto& session : actor.sessions) {
    digest.add(session->transactional_id().value_or(""));
    add_producer(digest, owners, session->identity().id);
    digest.add(session->identity().epoch);
  }
  for (const auto& [group, member] : actor.members) {
    digest.add(group);
    digest.add(member->generation());
    digest.add(owner_of_member(member->member_id()));
    for (const TopicPartition& it : member->assignment()) digest.add(to_string(it));
  }
  for (const auto& [group, member] : actor.consumers) {
    digest.add(group);
    digest.add(member.epoch);
    for (const TopicPartition& it : member.assignment) digest.add(to_string(it));
  }
  for (const TopicPartition& it : actor.added_partitions) digest.add(to_string(it));
  for (const std::string& it : actor.added_groups) digest.add(it);
  digest.add(actor.transaction);
  digest.add(actor.is_transaction_used);
  for (const auto& [partition, state] : actor.states) add_state(digest, state);
  if (!actor.consumed) return;
  for (const auto& [partition, offset] : actor.consumed->next_offsets) digest.add(offset);
  for (const KeyValue& it : actor.consumed->records) digest.add(to_string(it) + "\n");
}

// Whether more than a listed member's session may be timed from a step: expiry, retention, or a
// membership that the group does not show under the actor's name.
bool may_have_other_timers(const Program& program) {
  const auto sets_time = [](const std::map<std::string, std::string>& settings) {
    return std::ranges::any_of(settings, [](const auto& it) {
      return it.first.ends_with(".ms") || it.first.ends_with(".minutes") ||
             it.first.ends_with(".hours");
    });
  };
  const Scenario& scenario = program.scenario();
  if (!program.is_ordinary() || sets_time(scenario.settings) ||
      sets_time(program.variant().settings) ||
      std::ranges::any_of(scenario.topics, sets_time, &minibroker::TopicSettings::config))
    return true;
  Duration left = std::chrono::hours(1);  // far below the shortest default expiry, one day
  for (const Duration time : program.bounds().clock) left -= std::min(left, time);
  for (const Step& step : scenario.steps) {
    const Arguments& arguments = step.arguments;
    if (step.verb->id == Verb::join_group || arguments.has("group_instance_id") ||
        arguments.has("protocol") || arguments.has("age"))
      return true;
    left -= std::min(left, arguments.duration("by").value_or(Duration{}));
  }
  return left == Duration{};
}

// Whether a session or a rebalance may be timed from the actor's last step.
bool has_group_timer(const std::vector<minibroker::GroupState>& groups, const std::string& actor) {
  return std::ranges::any_of(groups, [&](const minibroker::GroupState& group) {
    return (group.state != "Stable" && group.state != "Empty") ||
           std::ranges::count(group.members, actor, owner_of_member) != 0;
  });
}

}  // namespace

// Where the actor stands in its program.
void Execution::add_progress(Digest& digest, std::size_t actor) const {
  const ActorState& state = actors_[actor];
  digest.add(static_cast<std::int64_t>(state.next));
  digest.add(static_cast<std::int64_t>(state.mode));
  digest.add(state.has_asked_again);
  digest.add(state.stops_after_abort);
  if (state.waiting != nullptr)
    digest.add(stepper_.waiting().at(*state.waiting->as)->is_done ? "joined" : "joining");
  if (state.successor) {
    digest.add(static_cast<std::int64_t>(state.successor->resume));
    digest.add(static_cast<std::int64_t>(std::max(state.next, state.successor->reached)));
    digest.add(state.successor->stretch);
    if (state.successor->consumed)
      for (const auto& [partition, offset] : *state.successor->consumed) digest.add(offset);
  }
  // Only commit_or_abort reads this, and only an actor that goes on can reach one.
  if (state.mode != Mode::going || state.next >= program_.actors()[actor].steps.size()) return;
  const auto at = stage_.actors().find(program_.actors()[actor].name);
  if (at != stage_.actors().end() && at->second->has_transaction_failed) digest.add(true);
}

// What a request says that the actor sends now, and which later ones its answer must not overtake.
std::uint64_t Execution::digest_of_sender(std::size_t actor) const {
  Digest digest;
  digest.add(static_cast<std::int64_t>(actor));
  add_progress(digest, actor);
  const auto at = stage_.actors().find(program_.actors()[actor].name);
  if (at != stage_.actors().end())
    add(digest, owners_of(cluster_.transactions(), stage_.actors()), *at->second);
  return digest.value();
}

// Snapshots do not show configs, features, headers or all that a `request` can change. The state in
// which they changed stands for them.
void Execution::note_reconfiguration(const Step& step) {
  if (!reconfigures_cluster(step)) return;
  reconfigurations_.add(static_cast<std::int64_t>(digest()));
  reconfigurations_.add(step.actor);
  reconfigurations_.add(step.source);
}

bool Execution::is_gone_for_good(std::size_t actor) const {
  return limits_.is_reduced && steps_behind(actor) == program_.actors()[actor].steps.size() &&
         std::ranges::count(held_, static_cast<int>(actor), &Held::actor) == 0;
}

// The crashed broker will then cut its logs back to those of the new leaders, whatever it holds.
bool Execution::has_failed_over() const {
  if (!limits_.is_reduced || !program_.is_ordinary() || may_crash() || partitions_ == nullptr)
    return false;
  const auto is_unnoticed = [](const minibroker::BrokerState& it) {
    return it.state != minibroker::NodeState::up && !it.is_fenced;
  };
  const auto is_unsettled = [](const PartitionState& it) {
    return it.leader_id < 0 || it.high_watermark != it.log_end_offset;
  };
  return std::ranges::none_of(cluster_.brokers(), is_unnoticed) &&
         std::ranges::none_of(*partitions_, is_unsettled);
}

void Execution::add_actors(Digest& digest) const {
  const bool keeps_all_ages =
      workers_.empty() && (!limits_.is_reduced || may_have_other_timers(program_));
  const std::vector<minibroker::GroupState> groups =
      workers_.empty() ? cluster_.groups() : std::vector<minibroker::GroupState>();
  const Instant now = stage_.now();
  for (std::size_t actor = 0; actor < actors_.size(); ++actor) {
    if (is_gone_for_good(actor))
      digest.add("ended");
    else
      add_progress(digest, actor);
    if (keeps_all_ages || has_group_timer(groups, program_.actors()[actor].name))
      digest.add(rough(now - actors_[actor].last_step, std::chrono::seconds(10)));
  }
  digest.add(static_cast<std::int64_t>(barriers_done_));
  std::vector<std::pair<std::uint64_t, bool>> held;
  for (const Held& it : held_) held.emplace_back(it.sender, it.run == nullptr);
  std::sort(held.begin(), held.end());
  for (const auto& [sender, is_markers] : held) {
    digest.add(static_cast<std::int64_t>(sender));
    digest.add(is_markers);
  }
  // Once the budget is spent, it does not matter on what.
  const bool is_spent = !workers_.empty() && limits_.is_reduced && used_.all == limits_.all;
  for (const int count : {used_.crashes, used_.held, used_.held_markers, used_.lost_replies,
                          used_.actor_crashes, used_.stalls, used_.stops, used_.rebalances})
    digest.add(is_spent ? -1 : count);
  for (const int it : clock_used_)
    if (!is_spent) digest.add(it);
  if (limits_.steps) digest.add(static_cast<std::int64_t>(history_.size()));
  digest.add(static_cast<std::int64_t>(reconfigurations_.value()));
  if (crashes_.empty() || has_failed_over()) return;
  for (const std::uint64_t it : crashes_) digest.add(static_cast<std::int64_t>(it));
}

// It leaves out what the properties remember, because that may grow in a cycle.
std::uint64_t Execution::key_with_workers() const {
  Digest digest;
  add_actors(digest);
  digest.add(static_cast<std::int64_t>(workers_.key(stage_, *view_, limits_.is_reduced)));
  add_brokers_and_memory(digest, owners_of(view_->transactions, {}));
  return digest.value();
}

void Execution::add_brokers_and_memory(Digest& digest, const Owners& owners) const {
  for (const minibroker::BrokerState& it : cluster_.brokers()) {
    digest.add(static_cast<std::int64_t>(it.state));
    digest.add(it.is_fenced);
    if (it.state == minibroker::NodeState::down) digest.add(crashed_brokers_.contains(it.id));
  }
  for (std::size_t i = 0; i < actors_.size(); ++i) {
    const auto actor = stage_.actors().find(program_.actors()[i].name);
    if (actor != stage_.actors().end() && !is_gone_for_good(i)) add(digest, owners, *actor->second);
  }
  cluster_.faults().add_to(digest);
}

std::uint64_t Execution::digest() const {
  Digest digest;
  for (const auto& [name, property] : properties_) property.add_memory(digest);
  if (may_lose_unsynced()) digest.add(static_cast<std::int64_t>(cluster_.disk_digest()));
  if (!workers_.empty()) digest.add(static_cast<std::int64_t>(keys_.back()));
  if (!workers_.empty() && limits_.is_reduced) return digest.value();
  add_actors(digest);
  const Instant now = stage_.now();
  const std::vector<minibroker::TransactionState> transactions = cluster_.transactions();
  const Owners owners =
      program_.names_producer_ids() ? Owners{} : owners_of(transactions, stage_.actors());
  for (const minibroker::TransactionState& it : transactions)
    add(digest, owners, it, workers_.empty() ? now : it.started.value_or(now));
  for (const minibroker::GroupState& it : cluster_.groups()) add(digest, owners, it);
  if (partitions_ != nullptr)
    for (const PartitionState& it : *partitions_) add(digest, owners, it);
  if (!workers_.empty()) return digest.value();
  if (const auto& tables = stage_.tables().logs())
    for (const PartitionState& it : *tables) add(digest, owners, it);
  add_brokers_and_memory(digest, owners);
  digest.add(rough(now - start_, std::chrono::seconds(10)));
  return digest.value();
}

}  // namespace fencepost::scenario

#include "tools/scenario/report/observed_watch.h"

#include <fmt/format.h>

#include <algorithm>

#include "minibroker/server/control/state_json.h"
#include "tools/scenario/report/step_json.h"
#include "tools/scenario/view/tracking.h"

namespace fencepost::scenario {

namespace {

using minibroker::PartitionState;

// A copy with the batches from index `first` on.
PartitionState tail_of(const PartitionState& it, std::size_t first) {
  return {it.topic,
          it.index,
          it.leader_id,
          it.leader_epoch,
          it.replicas,
          it.in_sync_replicas,
          {},
          it.log_start_offset,
          it.last_stable_offset,
          it.high_watermark,
          it.log_end_offset,
          {it.batches.begin() + static_cast<std::ptrdiff_t>(first), it.batches.end()}};
}

// The value of a timeline's `log` event, with as many of the newest batches as the page draws.
nlohmann::ordered_json drawn_log(const PartitionState& state) {
  constexpr std::size_t batches_max = 24, records_max = 3, text_max = 80;
  const PartitionState tail =
      tail_of(state, state.batches.size() - std::min(state.batches.size(), batches_max));
  const nlohmann::ordered_json named = minibroker::server::to_json(tail, true);
  auto entries = nlohmann::ordered_json::array();
  for (const minibroker::BatchSummary& it : tail.batches) {
    nlohmann::ordered_json entry = {{"offset", it.base_offset},
                                    {"state", named["batches"][entries.size()]["state"]}};
    if (it.last_offset != it.base_offset) entry["last"] = it.last_offset;
    if (it.producer_id >= 0) {
      entry["producer"] = it.producer_id;
      entry["epoch"] = it.producer_epoch;
      entry["sequence"] = it.base_sequence;
    }
    for (std::size_t i = 0; i < std::min(it.records.size(), records_max); ++i)
      entry["records"].push_back(clipped(it.records[i], 2 * text_max));
    if (it.records.size() > records_max) entry["more"] = it.records.size() - records_max;
    entries.push_back(std::move(entry));
  }
  return {{"end", state.log_end_offset},
          {"high", state.high_watermark},
          {"stable", state.last_stable_offset},
          {"added", std::move(entries)},
          {"replaces", true}};
}

TimelineEvent observed_partition_event(const PartitionState& state, bool is_seen) {
  return {.kind = TimelineEvent::Kind::partition,
          .key = to_string(TopicPartition{state.topic, state.index}),
          .value = {{"leader", state.leader_id},
                    {"replicas", state.replicas},
                    {"in_sync", state.in_sync_replicas},
                    {"seen_on", is_seen ? state.leader_id : -1}}};
}

}  // namespace

ObservedWatch::ObservedWatch(World& world, const UsedNames& names, const Report& report)
    : links_(world), observer_(names), shows_whole_logs_(report.shows_whole_logs()) {
  observer_.look(links_, false);
  add_broker_events(first_events_);
  for (const PartitionState& it : view().partitions)
    first_events_.push_back(observed_partition_event(it, true));
}

void ObservedWatch::note_start(const Step& step) {
  has_processors_ |= step.verb->id == Verb::start;
  if (step.verb->id != Verb::recover) return;
  const TopicPartition partition = step.arguments.partitions("from").front();
  if (view().gap_in(partition.topic, partition.partition) == nullptr) high_watermarks_[&step] = 0;
  for (const PartitionState& it : view().partitions)
    if (it.topic == partition.topic && it.index == partition.partition && it.leader_id >= 0)
      high_watermarks_[&step] = it.high_watermark;
}

void ObservedWatch::add_high_watermarks(const Step& step, Deeds& deeds) const {
  const auto at = high_watermarks_.find(&step);
  for (ReadFact& read : deeds.reads) {
    if (at != high_watermarks_.end())
      read.high_watermark = std::max(read.high_watermark, at->second);
    else if (read.is_recovery)
      read.is_high_watermark_known = false;
  }
}

void ObservedWatch::describe(StepReport& step, bool is_busy) {
  observer_.look(links_, is_busy || has_processors_);
  step.timeline = std::exchange(first_events_, {});
  for (const Exchange& it : step.exchanges) add_messages(it, step.timeline);
  add_broker_events(step.timeline);
  StateChanges& changes = step.changes.emplace();
  add_log_changes(changes, step.timeline);
  add_coordinator_changes(changes, step.timeline);
  step.state = lines_.lines_for(changes);
  const std::set<std::string> old_gaps = std::exchange(reported_gaps_, {});
  step.unseen.emplace();
  for (const Gap& it : view().gaps) {
    step.unseen->push_back(it.reason);
    reported_gaps_.insert(it.reason);
    if (!old_gaps.contains(it.reason)) step.state.push_back("(" + it.reason + ")");
  }
}

void ObservedWatch::add_broker_events(std::vector<TimelineEvent>& events) {
  const std::map<int, client::Address>& listed = observer_.logs().brokers();
  for (const auto& [id, address] : listed) broker_states_.try_emplace(id);
  for (auto& [id, state] : broker_states_) {
    const bool is_up = listed.contains(id) && links_.world().observer_address(listed.at(id));
    const std::string now = is_up ? "up" : "unavailable";
    if (std::exchange(state, now) != now)
      events.push_back(
          {.kind = TimelineEvent::Kind::broker, .key = std::to_string(id), .value = now});
  }
}

void ObservedWatch::add_log_changes(StateChanges& changes, std::vector<TimelineEvent>& events) {
  const std::map<TopicPartition, std::size_t> changed = observer_.logs().take_changes();
  std::map<TopicPartition, PartitionState> missing = std::exchange(reported_partitions_, {});
  for (const PartitionState& it : view().partitions) {
    const TopicPartition name{it.topic, it.index};
    const bool was_written = missing[name].log_end_offset > 0;
    missing.erase(name);
    reported_partitions_[name] = tail_of(it, it.batches.size());
    if (!changed.contains(name)) continue;
    const std::size_t first = note_log_change(it.batches, changed.at(name), shows_whole_logs_,
                                              changes.logs[to_string(name)]);
    changes.changed.partitions.push_back(tail_of(it, first));
    events.push_back(observed_partition_event(it, true));
    if (it.leader_id >= 0 && (it.log_end_offset > 0 || was_written || it.leader_epoch > 0))
      events.push_back({.kind = TimelineEvent::Kind::log,
                        .key = fmt::format("{}:{}", to_string(name), it.leader_id),
                        .value = drawn_log(it)});
  }
  for (const auto& [name, it] : missing) {
    events.push_back(observed_partition_event(it, false));
    if (view().gap_in(name.topic, name.partition) != nullptr) {
      reported_partitions_[name] = it;
    } else {
      events.back().value = nullptr;
      changes.gone.partitions.push_back(it);
    }
  }
}

void ObservedWatch::add_coordinator_changes(StateChanges& changes,
                                            std::vector<TimelineEvent>& events) {
  const auto track = [&](const auto& now, auto kind, auto key, Gap::Part part) {
    track_things(now, kind, key, reported_, changes);
    // What is missing behind a gap is not known to be gone.
    if (std::ranges::count(view().gaps, part, &Gap::part) == 0) return;
    for (const auto& it : std::exchange(changes.gone.*kind, {})) (reported_.*kind).push_back(it);
  };
  track(view().transactions, &ClusterState::transactions,
        &minibroker::TransactionState::transactional_id, Gap::Part::transaction);
  track(view().groups, &ClusterState::groups, &minibroker::GroupState::group_id, Gap::Part::group);
  for (const minibroker::GroupState& it : changes.gone.groups)
    events.push_back({.kind = TimelineEvent::Kind::group, .key = it.group_id});
  for (const minibroker::GroupState& it : changes.changed.groups)
    events.push_back({.kind = TimelineEvent::Kind::group,
                      .key = it.group_id,
                      .value = minibroker::server::to_json(it)});
}

}  // namespace fencepost::scenario

#include "tools/scenario/report/timeline/state_recorder.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "minibroker/base/internal_topics.h"
#include "minibroker/server/control/state_json.h"
#include "minibroker/sim/group_view.h"
#include "minibroker/sim/world.h"
#include "tools/scenario/report/timeline/log_change.h"

namespace fencepost::scenario {

namespace {

using minibroker::GroupState;

constexpr std::string_view unavailable_group = "Unavailable";

// "in-0=10 in-1=4": the staged or committed offsets that `group` has and `other` has not.
std::string offsets_only_in(const GroupState& group, const GroupState& other, bool is_pending) {
  std::string text;
  for (const minibroker::CommittedOffset& it : group.offsets)
    if (it.is_pending == is_pending && std::ranges::find(other.offsets, it) == other.offsets.end())
      text += fmt::format("{}{}-{}={}", text.empty() ? "" : " ", it.topic, it.partition, it.offset);
  return clipped(text, 200);
}

// "jobs-0 starts at offset 3, 3-4 acquired (delivery 2)"
std::string share_line(const minibroker::sim::PartitionProgress& it) {
  std::string line = to_string(it.partition);
  if (!it.progress.offset) return line + " has no known start offset";
  line +=
      fmt::format(" {} at offset {}", it.is_stalled ? "is stalled by aborted records" : "starts",
                  *it.progress.offset);
  for (const minibroker::DeliveryRange& range : it.in_flight)
    line += fmt::format(", {}-{} {} (delivery {})", range.first_offset, range.last_offset,
                        to_string(range.delivery_state), range.delivery_count);
  return line;
}

// Returns the label and the sentence.
std::pair<std::string, std::string> describe_group(const GroupState& old, const GroupState& now) {
  const std::string name = "Group " + now.group_id;
  if (now.state == unavailable_group) return {name + " unavailable", name + " has no coordinator."};
  if (const std::string it = offsets_only_in(now, old, false); !it.empty())
    return {"Offsets committed", name + " now has the committed offset " + it + "."};
  if (const std::string it = offsets_only_in(now, old, true); !it.empty())
    return {"Offsets staged", name + " stages the offset " + it + " until the transaction ends."};
  if (const std::string it = offsets_only_in(old, now, true); !it.empty())
    return {"Staged offsets cleared",
            name + " no longer stages " + it + ". Its committed offsets are unchanged."};
  if (now.state == old.state && now.generation == old.generation) return {};
  if (old.state.empty() && now.members.empty()) return {};
  return {now.state, fmt::format("{} is {} in generation {}.", name, now.state, now.generation)};
}

}  // namespace

void StateRecorder::scan() {
  scan_brokers();
  scan_partitions();
  scan_logs();
  scan_groups();
  is_first_ = false;
}

void StateRecorder::emit(TimelineEvent event) {
  if (is_first_) event.label = event.text = event.lane = "";
  sink_(std::move(event));
}

void StateRecorder::scan_brokers() {
  for (const minibroker::BrokerState& it : cluster_.brokers()) {
    if (std::exchange(brokers_[it.id], it.state) == it.state && !is_first_) continue;
    const auto state = minibroker::server::to_json(it)["state"].get<std::string>();
    emit({.kind = TimelineEvent::Kind::broker,
          .label = fmt::format("Broker {} {}", it.id, state),
          .text = fmt::format("Broker {} is {}.", it.id, state),
          .key = std::to_string(it.id),
          .value = state,
          .is_minor = it.state != minibroker::NodeState::up});
  }
}

// An internal partition is followed from its first record on.
void StateRecorder::scan_partitions() {
  const minibroker::Controller& controller = cluster_.world().controller();
  if (std::exchange(metadata_version_, controller.version()) == controller.version()) return;
  for (const std::string& name : differences(topics_, controller.topics())) {
    const minibroker::TopicImage* topic = controller.topics().find(name);
    if (topic != nullptr && !topic->is_internal())
      for (std::int32_t i = 0; i < std::ssize(topic->partitions); ++i)
        partitions_.try_emplace({name, i});
    auto it = partitions_.lower_bound({name, 0});
    while (it != partitions_.end() && it->first.topic == name) {
      scan_partition(it->first);
      it = it->second.is_null() ? partitions_.erase(it) : std::next(it);
    }
  }
  topics_ = controller.topics();
}

void StateRecorder::scan_partition(const TopicPartition& partition) {
  TimelineEvent event{.kind = TimelineEvent::Kind::partition, .key = to_string(partition)};
  nlohmann::ordered_json& known = partitions_[partition];
  if (const auto* image = cluster_.world().controller().find_partition(partition)) {
    event.value = {{"leader", image->leader_id},
                   {"replicas", image->replicas},
                   {"in_sync", image->in_sync_replicas}};
    const std::string leader =
        image->leader_id < 0 ? "no leader" : fmt::format("leader {}", image->leader_id);
    const bool has_same_leader = !known.is_null() && known["leader"] == image->leader_id;
    event.label = event.key + ": " + (has_same_leader ? "new ISR" : leader);
    event.text = fmt::format("{} has {} and the in-sync replicas [{}].", event.key, leader,
                             fmt::join(image->in_sync_replicas, ", "));
  } else {
    event.label = event.key + " deleted";
    event.text = event.key + " is deleted.";
  }
  if (known == event.value) return;
  if (known.is_null() || minibroker::is_internal_topic(partition.topic))
    event.label = event.text = "";
  known = event.value;
  emit(std::move(event));
}

void StateRecorder::scan_logs() {
  for (const ChangedReplica& it : logs_.scan(cluster_)) {
    if (!partitions_.contains(it.partition)) scan_partition(it.partition);
    // A broker that crashes forgets its role before the controller notices.
    const auto* image = cluster_.world().controller().find_partition(it.partition);
    emit(log_change(it, (it.replica != nullptr && it.replica->leader_id == it.broker_id) ||
                            (image != nullptr && image->leader_id == it.broker_id)));
  }
}

int StateRecorder::group_coordinator(const std::string& group_id) const {
  const auto* image = cluster_.world().controller().find_partition(
      {minibroker::consumer_offsets_topic,
       cluster_.coordinator_partition(protocol::CoordinatorType::group, group_id)});
  return image == nullptr ? -1 : image->leader_id;
}

void StateRecorder::scan_groups() {
  std::map<std::string, GroupState> now;
  for (const auto& [id, state] : brokers_)
    for (GroupState& it : cluster_.world().broker(id).groups().states())
      if (group_coordinator(it.group_id) == id) std::swap(now[it.group_id], it);
  for (const auto& [name, old] : groups_) {
    if (now.contains(name)) continue;
    const int id = group_coordinator(name);
    const int index = cluster_.coordinator_partition(protocol::CoordinatorType::group, name);
    if (id >= 0 && cluster_.world().broker(id).groups().has_loaded(index))
      emit({.kind = TimelineEvent::Kind::group,
            .label = "Group " + name + " gone",
            .text = "Group " + name + " no longer exists.",
            .key = name});
    else
      (now[name] = old).state = unavailable_group;
  }
  for (const auto& [name, group] : now) {
    const int id = group.state == unavailable_group ? -1 : group_coordinator(name);
    for (std::string& it : evictions_[name].scan(cluster_, id, name)) emit({.text = std::move(it)});
    scan_group(groups_[name], group);
  }
  groups_ = std::move(now);
  std::erase_if(evictions_, [this](const auto& it) { return !groups_.contains(it.first); });
  std::erase_if(shares_, [this](const auto& it) { return !groups_.contains(it.first); });
}

void StateRecorder::scan_group(const GroupState& old, const GroupState& group) {
  // Committed offsets are all the progress that other groups have.
  auto view = group.offsets.empty() ? minibroker::sim::view_group(cluster_, group)
                                    : minibroker::sim::GroupView();
  if (view.type != minibroker::sim::GroupView::Type::share) view = {};
  std::vector<std::string>& known = shares_[group.group_id];
  const bool has_lost_partitions = known.size() > view.partitions.size();
  known.resize(view.partitions.size());
  std::string changes;
  int leader_id = -1;  // of the last partition that changed
  for (std::size_t i = 0; i < known.size(); ++i) {
    const std::string line = share_line(view.partitions[i]);
    if (std::exchange(known[i], line) == line) continue;
    changes += (changes.empty() ? "" : "; ") + line;
    const auto* image = cluster_.world().controller().find_partition(view.partitions[i].partition);
    if (image != nullptr) leader_id = image->leader_id;
  }
  if (old == group && changes.empty() && !has_lost_partitions) return;
  TimelineEvent event{.kind = TimelineEvent::Kind::group, .key = group.group_id};
  std::tie(event.label, event.text) = describe_group(old, group);
  if (group.state != unavailable_group)
    event.lane = fmt::format("groups:{}", group_coordinator(group.group_id));
  if (event.label.empty() && !changes.empty()) {
    event.lane = leader_id < 0 ? "" : fmt::format("leader:{}", leader_id);
    event.label = "Share state";
    event.text = "In group " + group.group_id + ", " + clipped(changes, 300) + ".";
  }
  event.is_minor = event.label == group.state;
  event.value = view.type == minibroker::sim::GroupView::Type::share
                    ? minibroker::server::to_json(group, view)
                    : minibroker::server::to_json(group);
  emit(std::move(event));
}

nlohmann::ordered_json picture_of(const minibroker::Cluster& cluster) {
  std::vector<TimelineEvent> events;
  StateRecorder(cluster, [&events](TimelineEvent it) { events.push_back(std::move(it)); }).scan();
  return timeline_json(events);
}

}  // namespace fencepost::scenario

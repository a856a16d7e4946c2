#include "minibroker/group/store.h"

#include <algorithm>

#include "minibroker/base/internal_topics.h"
#include "minibroker/base/log_errors.h"
#include "minibroker/group/group_log.h"
#include "minibroker/group/replay.h"

namespace fencepost::minibroker {

using protocol::ErrorCode;

using protocol::NewRecord;

namespace {

// The group before the write, if the write replaces or deletes it.
const GroupSnapshot* snapshot_before(const PendingWrite& pending, const std::string& group_id) {
  if (const auto* change = std::get_if<ConsumerGroupChanged>(&pending.reason))
    return pending.group_id == group_id ? &change->before : nullptr;
  const auto* deleted = std::get_if<GroupsDeleted>(&pending.reason);
  const auto* expired = std::get_if<OffsetsExpired>(&pending.reason);
  if (deleted == nullptr && expired == nullptr) return nullptr;
  for (const GroupSnapshot& it : deleted != nullptr ? deleted->groups : expired->groups)
    if (it.classic.group_id() == group_id) return &it;
  return nullptr;
}

ReplicatedGroup as_replicated(const auto& group) {
  if (group.consumer.has_value()) return {nullptr, &*group.consumer};
  return {&group.classic, nullptr};
}

}  // namespace

ReplicatedGroup GroupStore::find_replicated_group(const std::string& group_id) const {
  const auto shard = shards.find(partition_of(group_id));
  if (shard == shards.end() || shard->second.unwritten_groups.contains(group_id)) return {};
  if (const auto& before = shard->second.before_tail) {
    const auto found = before->groups.find(group_id);
    if (found == before->groups.end()) return {};
    if (found->second.consumer.has_value() || before->rewritten.contains(group_id))
      return as_replicated(found->second);
  }
  if (era.has_new_group_coordinator)
    for (const auto& [id, pending] : pending_writes) {
      if (pending.creates_group && pending.group_id == group_id) return {};
      if (const GroupSnapshot* before = snapshot_before(pending, group_id))
        return before->existed ? as_replicated(*before) : ReplicatedGroup();
    }
  const Group* group = find_group(group_id);
  return group == nullptr ? ReplicatedGroup() : as_replicated(*group);
}

const Group* GroupStore::find_replicated_offsets(const std::string& group_id) const {
  const auto shard = shards.find(partition_of(group_id));
  if (shard == shards.end()) return nullptr;
  const auto& before = shard->second.before_tail;
  const auto& groups = before ? before->groups : shard->second.groups;
  const auto found = groups.find(group_id);
  return found == groups.end() ? nullptr : &found->second;
}

GroupSnapshot GroupStore::snapshot(const std::string& group_id) const {
  const Group* group = find_group(group_id);
  if (group == nullptr) return {};
  return {true, group->classic, group->consumer, group->runtime};
}

ErrorCode GroupStore::availability(const std::string& group_id) const {
  const auto found = shards.find(partition_of(group_id));
  if (found == shards.end()) return ErrorCode::not_coordinator;
  return found->second.is_loading ? ErrorCode::coordinator_load_in_progress : ErrorCode::none;
}

std::int32_t GroupStore::partition_of(const std::string& group_id) const {
  return coordinator_partition(group_id, settings.offsets_partition_count);
}

Group* GroupStore::find_group(const std::string& group_id) {
  Group* group = find_readable_group(group_id);
  return group == nullptr || group->is_deleted ? nullptr : group;
}

const Group* GroupStore::find_group(const std::string& group_id) const {
  const Group* group = find_readable_group(group_id);
  return group == nullptr || group->is_deleted ? nullptr : group;
}

Group* GroupStore::find_readable_group(const std::string& group_id) {
  const auto shard = shards.find(partition_of(group_id));
  if (shard == shards.end()) return nullptr;
  const auto group = shard->second.groups.find(group_id);
  if (group == shard->second.groups.end()) return nullptr;
  shard->second.awake.insert(group_id);
  return &group->second;
}

const Group* GroupStore::find_readable_group(const std::string& group_id) const {
  const auto shard = shards.find(partition_of(group_id));
  if (shard == shards.end()) return nullptr;
  const auto group = shard->second.groups.find(group_id);
  return group == shard->second.groups.end() ? nullptr : &group->second;
}

const ShareGroup* GroupStore::find_share_group(const std::string& group_id) const {
  const auto shard = shards.find(partition_of(group_id));
  if (shard == shards.end()) return nullptr;
  const auto group = shard->second.share_groups.find(group_id);
  return group == shard->second.share_groups.end() ? nullptr : &group->second;
}

Group& GroupStore::get_or_create_group(const std::string& group_id, Instant now) {
  const auto shard = shards.find(partition_of(group_id));
  CHECK(shard != shards.end());
  if (!shard->second.next_expiration_check.has_value())
    shard->second.next_expiration_check = now + settings.offsets_retention_check_interval;
  shard->second.awake.insert(group_id);
  Group& group =
      shard->second.groups.try_emplace(group_id, Group{ClassicGroup(group_id, now)}).first->second;
  if (std::exchange(group.is_deleted, false)) group.classic = ClassicGroup(group_id, now);
  return group;
}

bool GroupStore::has_write_in_flight(const std::string& group_id) const {
  return std::any_of(pending_writes.begin(), pending_writes.end(),
                     [&](const auto& it) { return it.second.group_id == group_id; });
}

std::set<TopicPartition> GroupStore::partitions_in_flight(const std::string& group_id) const {
  std::set<TopicPartition> partitions;
  const auto take = [&](const std::vector<NewOffset>& offsets) {
    for (const NewOffset& it : offsets) partitions.insert(it.partition);
  };
  for (const auto& [id, pending] : pending_writes) {
    if (pending.group_id != group_id) continue;
    if (const auto* plain = std::get_if<OffsetsCommitted>(&pending.reason)) take(plain->offsets);
    if (const auto* staged = std::get_if<OffsetsStaged>(&pending.reason)) take(staged->offsets);
  }
  return partitions;
}

bool GroupStore::is_unused(const Group& group) const {
  return !group.consumer.has_value() && group.classic.members().empty() &&
         group.classic.pending_members.empty() && group.classic.generation() == 0 &&
         group.offsets.is_empty() && !has_write_in_flight(group.classic.group_id());
}

void GroupStore::note_rejected_commit(const std::string& group_id, Instant now) {
  if (!era.has_new_group_coordinator || find_group(group_id) != nullptr) return;
  get_or_create_group(group_id, now);
  shards.at(partition_of(group_id)).unwritten_groups.insert(group_id);
}

void GroupStore::forget_if_unused(const std::string& group_id) {
  const Group* group = find_group(group_id);
  if (group != nullptr && is_unused(*group))
    shards.at(partition_of(group_id)).groups.erase(group_id);
}

void GroupStore::write(PendingWrite pending, std::vector<protocol::NewRecord> records,
                       Instant now) {
  if (const auto shard = shards.find(pending.partition); shard != shards.end())
    shard->second.unwritten_groups.clear();
  const bool is_commit = std::holds_alternative<OffsetsCommitted>(pending.reason) ||
                         std::holds_alternative<OffsetsStaged>(pending.reason);
  if (is_commit && era.has_new_group_coordinator && find_group(pending.group_id) == nullptr) {
    get_or_create_group(pending.group_id, now);
    pending.creates_group = true;
  }
  LogWrite log_write;
  log_write.id = ++last_id;
  log_write.partition = {consumer_offsets_topic, pending.partition};
  log_write.records = std::move(records);
  log_write.timeout = settings.offset_commit_timeout;
  const bool forgets = std::ranges::none_of(
      log_write.records, [](const protocol::NewRecord& it) { return it.value.has_value(); });
  if (forgets) {
    log_write.step = "tombstones";
    log_write.subject = to_string(log_write.partition);
  }
  if (era.has_new_group_coordinator) {
    log_write.awaits = LogWrite::Awaits::high_watermark;
    pending.answer_deadline = now + log_write.timeout;
  } else if (forgets) {
    // It does not wait for its tombstones, and does not mind when they get lost.
    log_write.awaits = LogWrite::Awaits::append;
  }
  log_writes.push_back(std::move(log_write));
  pending_writes.emplace(last_id, std::move(pending));
}

bool GroupStore::hold(const PendingWrite& pending, Instant now) {
  if (!era.has_new_group_coordinator) return false;
  const auto last =
      std::find_if(pending_writes.rbegin(), pending_writes.rend(), [&](const auto& it) {
        return it.second.partition == pending.partition && it.second.follows == 0;
      });
  if (last == pending_writes.rend()) return false;
  PendingWrite held = pending;
  held.follows = last->first;
  held.answer_deadline = now + settings.offset_commit_timeout;
  pending_writes.emplace(++last_id, std::move(held));
  return true;
}

GroupSnapshot GroupStore::delete_group(Group& group, std::vector<NewRecord>& tombstones,
                                       Instant now) {
  const std::string group_id = group.classic.group_id();
  GroupSnapshot before = snapshot(group_id);
  add_group_tombstones(tombstones, group, now);
  group = Group{ClassicGroup(group_id, now), std::move(group.offsets)};
  group.is_deleted = true;
  return before;
}

void GroupStore::end_deletion(const GroupSnapshot& before, ErrorCode error) {
  const std::string& group_id = before.classic.group_id();
  Group* group = find_readable_group(group_id);
  if (group == nullptr || is_still_in_log(error)) return;
  if (error != ErrorCode::none && era.has_new_group_coordinator) {
    // It never happened, unless somebody has begun the group anew.
    if (group->is_deleted)
      *group = Group{before.classic, std::move(group->offsets), before.consumer, before.runtime};
    return;
  }
  // Whatever offsets there are stand before the tombstones in the log.
  group->offsets = {};
  if (group->is_deleted)
    shards.at(partition_of(group_id)).groups.erase(group_id);
  else
    forget_if_unused(group_id);
}

}  // namespace fencepost::minibroker

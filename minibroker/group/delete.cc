// DeleteGroups: groups without members go, with all their offsets. Whoever joins while the
// tombstones are on their way begins a new group; who reads offsets still finds those of the old
// one.
#include <set>

#include "minibroker/broker/log_errors.h"
#include "minibroker/group/coordinator.h"
#include "minibroker/group/group_log.h"
#include "minibroker/group/replay.h"

namespace fencepost::minibroker {

using protocol::DeleteGroupsRequest;
using protocol::DeleteGroupsResponse;
using protocol::ErrorCode;
using protocol::NewRecord;

namespace {

ErrorCode check_deletable(const Group* group) {
  if (group == nullptr) return ErrorCode::group_id_not_found;
  return is_without_members(*group) ? ErrorCode::none : ErrorCode::non_empty_group;
}

}  // namespace

void GroupCoordinator::delete_groups(const RequestContext& context,
                                     const DeleteGroupsRequest& request,
                                     DeleteGroupsResponse refused, Instant now) {
  const std::uint64_t deletion_id = ++last_id_;
  PendingDeletion& deletion = pending_deletions_[deletion_id];
  deletion.request = context;
  deletion.answer = std::move(refused);
  std::map<std::int32_t, std::vector<std::string>> by_partition;
  std::set<std::string> answered;
  for (const std::string& group_id : request.groups_names) {
    if (!answered.insert(group_id).second) continue;
    auto& result = deletion.answer.results.emplace_back();
    result.group_id = group_id;
    result.error_code = availability(group_id);
    if (result.error_code == ErrorCode::none)
      result.error_code = check_deletable(find_group(group_id));
    if (result.error_code == ErrorCode::none)
      by_partition[partition_of(group_id)].push_back(group_id);
  }
  deletion.writes_left = by_partition.size();
  for (const auto& [log, group_ids] : by_partition) {
    GroupsDeleted reason{deletion_id};
    std::vector<NewRecord> tombstones;
    for (const std::string& it : group_ids) {
      Group& group = *find_group(it);
      for (const TopicPartition& partition : partitions_in_log(group))
        tombstones.push_back(offset_tombstone(it, partition, now));
      reason.groups.push_back(delete_group(group, tombstones, now));
    }
    write({log, "", std::move(reason)}, std::move(tombstones), now);
  }
  if (by_partition.empty()) answer_deletion(deletion_id);
}

GroupSnapshot GroupCoordinator::delete_group(Group& group, std::vector<NewRecord>& tombstones,
                                             Instant now) {
  const std::string group_id = group.classic.group_id();
  GroupSnapshot before = snapshot(group_id);
  add_group_tombstones(tombstones, group, now);
  group = Group{ClassicGroup(group_id, now), std::move(group.offsets)};
  group.is_deleted = true;
  return before;
}

void GroupCoordinator::end_deletion(const GroupSnapshot& before, ErrorCode error) {
  const std::string& group_id = before.classic.group_id();
  Group* group = find_readable_group(group_id);
  if (group == nullptr || is_still_in_log(error)) return;
  if (error != ErrorCode::none && era_.has_new_group_coordinator) {
    // It never happened, unless somebody has begun the group anew.
    if (group->is_deleted)
      *group = Group{before.classic, std::move(group->offsets), before.consumer, before.runtime};
    return;
  }
  // Whatever offsets there are stand before the tombstones in the log.
  group->offsets = {};
  if (group->is_deleted)
    shards_.at(partition_of(group_id)).groups.erase(group_id);
  else
    forget_if_unused(group_id);
}

void GroupCoordinator::finish(const PendingWrite& pending, GroupsDeleted& reason,
                              const Outcome& outcome, Instant) {
  for (const GroupSnapshot& it : reason.groups) end_deletion(it, outcome.error);
  if (pending.is_answered) return;
  PendingDeletion& deletion = pending_deletions_.at(reason.deletion_id);
  // The old coordinator deletes whatever becomes of the tombstones.
  if (era_.has_new_group_coordinator)
    for (auto& result : deletion.answer.results)
      for (const GroupSnapshot& it : reason.groups)
        if (result.group_id == it.classic.group_id())
          result.error_code = coordinator_write_error(outcome.error);
  if (--deletion.writes_left == 0) answer_deletion(reason.deletion_id);
}

void GroupCoordinator::answer_deletion(std::uint64_t deletion_id) {
  const auto found = pending_deletions_.find(deletion_id);
  reply(found->second.request, found->second.answer);
  pending_deletions_.erase(found);
}

}  // namespace fencepost::minibroker

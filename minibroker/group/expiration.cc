// What happens when no request comes: sessions, member ids, rounds and offsets expire, and so does
// the time for an answer.
#include <algorithm>

#include "minibroker/group/classic/classic_groups.h"
#include "minibroker/group/consumer/consumer_groups.h"
#include "minibroker/group/coordinator.h"
#include "minibroker/group/group_log.h"
#include "minibroker/group/offsets/offset_keeper.h"
#include "minibroker/group/share/share_groups.h"

namespace fencepost::minibroker {

using protocol::ErrorCode;

namespace {

std::optional<Instant> next_deadline_of(const ConsumerRuntime& runtime) {
  std::optional<Instant> earliest;
  if (runtime.regexes_to_resolve.has_value()) earliest = runtime.regexes_to_resolve->due;
  for (const auto& [member_id, timers] : runtime.timers)
    for (const std::optional<Instant>& it : timers.deadlines) take_earlier(earliest, it);
  return earliest;
}

std::optional<Instant> next_deadline_of(const Group& any_group) {
  if (any_group.consumer.has_value()) return next_deadline_of(any_group.runtime);
  const ClassicGroup& group = any_group.classic;
  std::optional<Instant> earliest;
  for (const ClassicMember& it : group.members()) take_earlier(earliest, it.session_deadline);
  for (const auto& [member_id, deadline] : group.pending_members) take_earlier(earliest, deadline);
  take_earlier(earliest, group.join_deadline);
  take_earlier(earliest, group.sync_deadline);
  return earliest;
}

}  // namespace

std::optional<Instant> GroupCoordinator::next_deadline() const {
  std::optional<Instant> earliest;
  for (const auto& [partition, shard] : store_.shards) {
    take_earlier(earliest, shard.next_expiration_check);
    std::erase_if(shard.awake, [&](const std::string& group_id) {
      std::optional<Instant> own;
      if (const auto it = shard.share_groups.find(group_id); it != shard.share_groups.end())
        for (const auto& entry : it->second.members)
          take_earlier(own, entry.second.session_deadline);
      const auto group = shard.groups.find(group_id);
      const bool exists = group != shard.groups.end();
      if (exists) take_earlier(own, next_deadline_of(group->second));
      take_earlier(earliest, own);
      return !own && (!exists || is_without_members(group->second));
    });
  }
  for (const auto& [id, pending] : store_.pending_writes)
    take_earlier(earliest, pending.answer_deadline);
  for (const WaitingFetch& it : store_.waiting_fetches) take_earlier(earliest, it.deadline);
  return earliest;
}

void GroupCoordinator::advance_to(Instant now) {
  for (auto due = next_deadline(); is_due(due, now); due = next_deadline()) {
    for (auto& [partition, shard] : store_.shards) {
      for (const std::string& group_id : shard.awake) {
        const auto found = shard.groups.find(group_id);
        if (found == shard.groups.end()) continue;
        Group& group = found->second;
        if (group.consumer.has_value())
          ConsumerGroupService(store_).expire_consumer_group(group, *due);
        else
          ClassicGroupService(store_).expire(group, *due);
      }
      share_groups().expire_sessions(shard, *due);
      if (is_due(shard.next_expiration_check, *due))
        OffsetKeeper(store_).expire_offsets(partition, shard, *due);
    }
    expire_answers(*due);
  }
}

bool GroupCoordinator::expire_member(const std::string& group_id, const std::string& member_id,
                                     Instant now) {
  Group* group = store_.find_group(group_id);
  if (group == nullptr) return share_groups().remove_member(group_id, member_id, {}, now);
  if (!group->consumer.has_value())
    return ClassicGroupService(store_).expire_member(*group, member_id, now);
  const ConsumerMember* member = group->consumer->find_member(member_id);
  if (member == nullptr) return false;
  ConsumerGroupService(store_).fence_members(group_id, {*member}, {}, now);
  return true;
}

void GroupCoordinator::expire_answers(Instant now) {
  std::vector<std::uint64_t> late_writes;
  for (auto& [id, pending] : store_.pending_writes)
    if (is_due(pending.answer_deadline, now)) late_writes.push_back(id);
  for (std::uint64_t id : late_writes) {
    PendingWrite& pending = store_.pending_writes.at(id);
    pending.answer_deadline.reset();
    const LogWriteOutcome outcome{id, ErrorCode::request_timed_out, -1};
    report_outcome(pending, outcome, now);
    pending.is_answered = true;
    if (pending.follows != 0) store_.pending_writes.erase(id);
  }
  std::vector<WaitingFetch> late_fetches;
  for (const WaitingFetch& it : store_.waiting_fetches)
    if (it.deadline <= now) late_fetches.push_back(it);
  std::erase_if(store_.waiting_fetches, [&](const WaitingFetch& it) { return it.deadline <= now; });
  for (WaitingFetch& it : late_fetches) OffsetKeeper(store_).answer_fetch(std::move(it));
}

}  // namespace fencepost::minibroker

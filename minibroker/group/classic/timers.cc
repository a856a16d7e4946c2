// Timeouts of a classic group: sessions, pending member ids, the join round and the sync.
#include "minibroker/group/classic/classic_groups.h"

namespace fencepost::minibroker {

namespace {

// A member that waits for a response cannot send heartbeats, and the response starts a new session.
// Only a first join times out: its client may be gone, and nobody would notice.
bool can_time_out(const ClassicMember& member) {
  return member.is_new || (!member.waiting_join.has_value() && !member.waiting_sync.has_value());
}

}  // namespace

void ClassicGroupService::expire(Group& group, Instant now) {
  expire_members(group, now);
  if (is_due(group.classic.sync_deadline, now)) expire_sync(group, now);
  if (!is_due(group.classic.join_deadline, now)) return;
  if (group.classic.initial_delay_left.has_value()) {
    end_initial_delay(group, now);
  } else {
    complete_join(group, now);
  }
}

void ClassicGroupService::expire_members(Group& group, Instant now) {
  ClassicGroup& classic = group.classic;
  // When the last one that a round waited for expires, the new coordinator ends it, even a first
  // one; the old one waits out the delay of that.
  const auto ends_round = [&] {
    return store_.era.has_new_group_coordinator &&
           classic.is_in(ClassicGroupState::preparing_rebalance) && classic.have_all_joined();
  };
  const std::size_t expired_ids =
      std::erase_if(classic.pending_members, [&](const auto& it) { return it.second <= now; });
  if (expired_ids > 0 && ends_round())
    complete_join(group, now);
  else if (expired_ids > 0)
    maybe_complete_join(group, now);

  std::vector<std::string> expired;
  for (ClassicMember& it : classic.members()) {
    if (!is_due(it.session_deadline, now)) continue;
    it.session_deadline.reset();
    if (can_time_out(it)) expired.push_back(it.member_id);
  }
  for (const std::string& member_id : expired) {
    // The rebalance that an earlier one caused may have removed it.
    if (classic.find_member(member_id) == nullptr) continue;
    remove_member(group, member_id);
    if (ends_round())
      complete_join(group, now);
    else if (!classic.is_in(ClassicGroupState::empty))
      prepare_rebalance_or_complete_join(group, now);
  }
}

void ClassicGroupService::expire_sync(Group& group, Instant now) {
  ClassicGroup& classic = group.classic;
  classic.sync_deadline.reset();
  // A member that took its place in the round and never asked for its assignment.
  const std::set<std::string> missing = classic.pending_sync_members;
  if (missing.empty()) return;
  for (const std::string& member_id : missing)
    if (classic.find_member(member_id) != nullptr) remove_member(group, member_id);
  prepare_rebalance_or_complete_join(group, now);
}

bool ClassicGroupService::expire_member(Group& group, const std::string& member_id, Instant now) {
  ClassicMember* member = group.classic.find_member(member_id);
  if (member == nullptr || !can_time_out(*member)) return false;
  member->session_deadline = now;
  expire_members(group, now);
  return true;
}

}  // namespace fencepost::minibroker

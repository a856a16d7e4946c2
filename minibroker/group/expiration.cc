// What happens when no request comes: sessions, member ids, rounds and offsets expire, and so does
// the time for an answer.
#include <algorithm>

#include "minibroker/group/consumer/consumer_answer.h"
#include "minibroker/group/coordinator.h"
#include "minibroker/group/group_log.h"

namespace fencepost::minibroker {

using protocol::ErrorCode;

namespace {

bool is_due(const std::optional<Instant>& deadline, Instant now) {
  return deadline.has_value() && *deadline <= now;
}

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
  for (const auto& [partition, shard] : shards_) {
    take_earlier(earliest, shard.next_expiration_check);
    for (const auto& [group_id, group] : shard.groups)
      take_earlier(earliest, next_deadline_of(group));
  }
  for (const auto& [id, pending] : pending_writes_) {
    take_earlier(earliest, pending.answer_deadline);
    for (const HeldAnswer& it : pending.held_answers) take_earlier(earliest, it.deadline);
  }
  for (const WaitingFetch& it : waiting_fetches_) take_earlier(earliest, it.deadline);
  return earliest;
}

void GroupCoordinator::advance_to(Instant now) {
  for (auto due = next_deadline(); is_due(due, now); due = next_deadline()) {
    for (auto& [partition, shard] : shards_) {
      for (auto& [group_id, group] : shard.groups) expire(group, *due);
      if (is_due(shard.next_expiration_check, *due)) expire_offsets(partition, shard, *due);
    }
    expire_answers(*due);
  }
}

void GroupCoordinator::expire(Group& group, Instant now) {
  if (group.consumer.has_value()) return expire_consumer_group(group, now);
  expire_members(group, now);
  if (is_due(group.classic.sync_deadline, now)) expire_sync(group, now);
  if (!is_due(group.classic.join_deadline, now)) return;
  if (group.classic.initial_delay_left.has_value()) {
    end_initial_delay(group, now);
  } else {
    complete_join(group, now);
  }
}

void GroupCoordinator::expire_members(Group& group, Instant now) {
  ClassicGroup& classic = group.classic;
  // When the last one that a round waited for expires, the new coordinator ends it, even a first
  // one; the old one waits out the delay of that.
  const auto ends_round = [&] {
    return era_.has_new_group_coordinator &&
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
    // Who waits for an answer cannot send heartbeats; the answer starts a new session. Only a
    // first join does not wait for ever: its client may be gone, and nobody would notice.
    const bool is_waiting = it.waiting_join.has_value() || it.waiting_sync.has_value();
    if (it.is_new || !is_waiting) expired.push_back(it.member_id);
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

void GroupCoordinator::expire_sync(Group& group, Instant now) {
  ClassicGroup& classic = group.classic;
  classic.sync_deadline.reset();
  // A member that took its place in the round and never asked for its assignment.
  const std::set<std::string> missing = classic.pending_sync_members;
  if (missing.empty()) return;
  for (const std::string& member_id : missing)
    if (classic.find_member(member_id) != nullptr) remove_member(group, member_id);
  prepare_rebalance_or_complete_join(group, now);
}

bool GroupCoordinator::is_expired(const Group& any_group, const std::string& topic,
                                  const StoredOffset& offset, Instant now) const {
  const ClassicGroup& group = any_group.classic;
  const std::int64_t timestamp = to_timestamp(now);
  std::int64_t base = offset.commit_timestamp;
  if (any_group.consumer.has_value()) {
    if (any_group.consumer->is_subscribed_to(topic)) return false;
  } else if (group.protocol_type().has_value()) {
    if (group.is_in(ClassicGroupState::empty)) {
      if (group.state_since().has_value()) base = to_timestamp(*group.state_since());
    } else {
      const bool is_unread = group.speaks_consumer_protocol() && group.are_subscriptions_known() &&
                             group.is_in(ClassicGroupState::stable) &&
                             !group.is_subscribed_to(topic);
      if (!is_unread) return false;
    }
  }
  if (offset.expire_timestamp >= 0) return timestamp >= offset.expire_timestamp;
  return timestamp - base >= to_milliseconds(settings_.offsets_retention);
}

void GroupCoordinator::expire_offsets(std::int32_t partition, Shard& shard, Instant now) {
  shard.next_expiration_check.reset();
  if (!shard.groups.empty())
    shard.next_expiration_check = now + settings_.offsets_retention_check_interval;
  OffsetsExpired reason;
  std::vector<protocol::NewRecord> tombstones;
  for (auto& [group_id, group] : shard.groups) {
    if (group.is_deleted) continue;
    const std::set<TopicPartition> in_flight = partitions_in_flight(group_id);
    std::size_t expired_count = 0;
    for (const auto& [at, offset] : group.offsets.committed()) {
      // What an open transaction has staged beside it keeps only the new coordinator from it.
      const bool is_staged = era_.has_new_group_coordinator && group.offsets.has_pending(at);
      const bool is_in_use = is_staged || in_flight.count(at) > 0;
      if (is_in_use || !is_expired(group, at.topic, offset, now)) continue;
      ++expired_count;
      reason.partitions[group_id].push_back(at);
      tombstones.push_back(offset_tombstone(group_id, at, now));
    }
    // A group whose only offsets are those of an open transaction is not empty (KAFKA-19163).
    const bool has_pending =
        !group.offsets.pending().empty() && !era_.has(Defect::pending_offsets_expire);
    const bool keeps_offsets = expired_count < group.offsets.committed().size() || has_pending;
    if (keeps_offsets || !is_without_members(group) || has_write_in_flight(group_id)) continue;
    reason.groups.push_back(delete_group(group, tombstones, now));
  }
  if (!tombstones.empty()) write({partition, "", std::move(reason)}, std::move(tombstones), now);
}

void GroupCoordinator::finish(const PendingWrite&, OffsetsExpired& reason, const Outcome& outcome,
                              Instant) {
  const bool is_deleted = outcome.error == ErrorCode::none || !era_.has_new_group_coordinator;
  for (const auto& [group_id, partitions] : reason.partitions)
    if (Group* group = find_readable_group(group_id); group != nullptr && is_deleted)
      for (const TopicPartition& it : partitions) group->offsets.remove_committed(it);
  for (const GroupSnapshot& it : reason.groups) end_deletion(it, outcome.error);
}

void GroupCoordinator::expire_answers(Instant now) {
  std::vector<std::uint64_t> late_writes;
  for (auto& [id, pending] : pending_writes_) {
    if (is_due(pending.answer_deadline, now)) late_writes.push_back(id);
    for (const HeldAnswer& it : pending.held_answers)
      if (it.deadline <= now) send_answer(failed(it.answer, ErrorCode::request_timed_out));
    std::erase_if(pending.held_answers, [&](const HeldAnswer& it) { return it.deadline <= now; });
  }
  for (std::uint64_t id : late_writes) {
    PendingWrite& pending = pending_writes_.at(id);
    pending.answer_deadline.reset();
    const Outcome outcome{id, ErrorCode::request_timed_out, -1};
    std::visit([&](auto& reason) { finish(pending, reason, outcome, now); }, pending.reason);
    pending.is_answered = true;
  }
  std::vector<WaitingFetch> late_fetches;
  for (const WaitingFetch& it : waiting_fetches_)
    if (it.deadline <= now) late_fetches.push_back(it);
  std::erase_if(waiting_fetches_, [&](const WaitingFetch& it) { return it.deadline <= now; });
  for (WaitingFetch& it : late_fetches) answer_fetch(std::move(it));
}

}  // namespace fencepost::minibroker

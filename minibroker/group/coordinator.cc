#include "minibroker/group/coordinator.h"
#include "minibroker/group/admin.h"
#include "minibroker/group/classic/classic_groups.h"
#include "minibroker/group/consumer/consumer_groups.h"
#include "minibroker/group/offsets/offset_keeper.h"

#include <algorithm>

#include "minibroker/base/internal_topics.h"
#include "minibroker/base/log_errors.h"
#include "minibroker/group/group_log.h"
#include "minibroker/group/replay.h"
#include "minibroker/group/share/share_groups.h"

namespace fencepost::minibroker {

using protocol::ErrorCode;

namespace {

// One overload set, so that a write's reason selects the part that started the write.
struct WriteOwners : ClassicGroupService,
                     ConsumerGroupService,
                     OffsetKeeper,
                     GroupAdmin,
                     ShareGroupService {
  using ClassicGroupService::finish;
  using ConsumerGroupService::finish;
  using GroupAdmin::finish;
  using OffsetKeeper::finish;
  using ShareGroupService::finish;

  void finish(const PendingWrite&, MarkerAppended&, const LogWriteOutcome&, Instant) {}
  void finish(const PendingWrite& pending, TailLoaded&, const LogWriteOutcome&, Instant) {
    const auto found = shards.find(pending.partition);
    if (found != shards.end()) found->second.before_tail.reset();
  }

  std::map<std::int32_t, Shard>& shards;
};

}  // namespace

GroupCoordinator::GroupCoordinator(GroupSettings settings, Era era, std::uint64_t seed)
    : store_{std::move(settings), std::move(era), Random(seed, "group coordinator")} {}

// ---- leadership

void GroupCoordinator::begin_loading(std::int32_t partition) {
  Shard shard;
  shard.is_loading = true;
  store_.shards.insert_or_assign(partition, std::move(shard));
}

void GroupCoordinator::load(std::int32_t partition, const std::vector<ReplayedBatch>& log,
                            Instant now) {
  Shard& shard = store_.shards[partition];
  shard = Shard{};
  Replay replay(shard, store_.era, now, store_.settings.time_of_day_offset);
  for (const ReplayedBatch& batch : log) replay.add(batch);
  // After the topic has grown, no request reaches a group that now maps to another partition.
  const auto has_moved = [&](const auto& entry) {
    return store_.partition_of(entry.first) != partition;
  };
  std::erase_if(shard.groups, has_moved);
  std::erase_if(shard.share_groups, has_moved);
  share_groups().resume_sessions(shard, now);
  if (!shard.groups.empty())
    shard.next_expiration_check = now + store_.settings.offsets_retention_check_interval;
  for (const auto& entry : shard.share_groups) shard.awake.insert(entry.first);
  for (auto& [group_id, group] : shard.groups) {
    shard.awake.insert(group_id);
    if (group.consumer.has_value()) {
      ConsumerGroupService(store_).resume_timers(group, now);
      continue;
    }
    // The limit may have been lowered since.
    const std::size_t size_max = static_cast<std::size_t>(store_.settings.max_size);
    if (group.classic.members().size() > size_max)
      ClassicGroupService(store_).prepare_rebalance(group, now);
  }
}

std::uint64_t GroupCoordinator::hide_tail(std::int32_t partition,
                                          const std::vector<ReplayedBatch>& log,
                                          std::int64_t high_watermark, Instant now) {
  GroupsBeforeTail& before = store_.shards.at(partition).before_tail.emplace();
  Shard replicated;
  Replay replay(replicated, store_.era, now, store_.settings.time_of_day_offset);
  for (const ReplayedBatch& batch : log) {
    if (batch.header.last_offset() < high_watermark) {
      replay.add(batch);
    } else if (!batch.header.is_transactional()) {
      for (const protocol::Record& record : batch.records) {
        const auto read = read_group_log_record(record);
        if (const auto* group = std::get_if<ReadGroup>(&read))
          before.rewritten.insert(group->group_id);
      }
    }
  }
  before.groups = std::move(replicated.groups);
  store_.pending_writes.emplace(++store_.last_id, PendingWrite{partition, "", TailLoaded{}});
  return store_.last_id;
}

void GroupCoordinator::unload(std::int32_t partition, Instant now) {
  const auto found = store_.shards.find(partition);
  if (found == store_.shards.end()) return;
  Shard shard = std::move(found->second);
  store_.shards.erase(found);
  for (auto& [group_id, group] : shard.groups)
    ClassicGroupService(store_).answer_waiting_members(group.classic, ErrorCode::not_coordinator);
  std::vector<std::uint64_t> abandoned;
  for (const auto& [id, pending] : store_.pending_writes)
    if (pending.partition == partition) abandoned.push_back(id);
  for (std::uint64_t id : abandoned) on_log_write({id, ErrorCode::not_leader_or_follower, -1}, now);
}

// ---- the log

void GroupCoordinator::on_log_write(const LogWriteOutcome& outcome, Instant now) {
  const auto found = store_.pending_writes.find(outcome.id);
  if (found == store_.pending_writes.end()) return;
  PendingWrite pending = std::move(found->second);
  store_.pending_writes.erase(found);
  finish_write(outcome.id, std::move(pending), outcome, now);
}

void GroupCoordinator::report_outcome(PendingWrite& pending, const LogWriteOutcome& outcome,
                                      Instant now) {
  WriteOwners owners{ClassicGroupService(store_), ConsumerGroupService(store_),
                     OffsetKeeper(store_),        GroupAdmin(store_),
                     ShareGroupService(store_),   store_.shards};
  std::visit([&](auto& reason) { owners.finish(pending, reason, outcome, now); }, pending.reason);
}

void GroupCoordinator::finish_write(std::uint64_t id, PendingWrite pending,
                                    const LogWriteOutcome& outcome, Instant now) {
  report_outcome(pending, outcome, now);
  if (pending.follows != 0) return;
  std::vector<WaitingFetch> ready;
  for (WaitingFetch& it : store_.waiting_fetches) {
    it.write_ids.erase(id);
    if (it.write_ids.empty()) ready.push_back(std::move(it));
  }
  std::erase_if(store_.waiting_fetches,
                [](const WaitingFetch& it) { return it.write_ids.empty(); });
  for (WaitingFetch& it : ready) OffsetKeeper(store_).answer_fetch(std::move(it));
  std::vector<std::uint64_t> held;
  for (const auto& [later_id, later] : store_.pending_writes)
    if (later.follows == id) held.push_back(later_id);
  for (const std::uint64_t it : held) on_log_write({it, outcome.error, -1}, now);
}

std::uint64_t GroupCoordinator::note_marker(std::int32_t partition) {
  store_.shards.at(partition).unwritten_groups.clear();
  store_.pending_writes.emplace(++store_.last_id, PendingWrite{partition, "", MarkerAppended{}});
  return store_.last_id;
}

void GroupCoordinator::on_marker(std::int32_t partition, std::int64_t producer_id, bool is_commit) {
  const auto found = store_.shards.find(partition);
  if (found == store_.shards.end()) return;
  if (store_.era.has(Defect::offsets_lost_at_commit) && is_commit) return;
  if (store_.era.has(Defect::offsets_survive_abort)) is_commit = true;
  for (auto& [group_id, group] : found->second.groups) {
    group.offsets.end_transaction(producer_id, is_commit);
    while (store_.era.has(Defect::marker_ends_all_offsets) && !group.offsets.pending().empty())
      group.offsets.end_transaction(group.offsets.pending().begin()->first, is_commit);
  }
}

// ---- output

std::vector<Reply> GroupCoordinator::take_replies() {
  return std::exchange(store_.replies, {});
}

std::vector<LogWrite> GroupCoordinator::take_log_writes() {
  return std::exchange(store_.log_writes, {});
}

void GroupCoordinator::update_topics(const TopicUpdates& topics, std::int64_t version,
                                     Instant now) {
  const TopicDirectory::Changes changes = store_.topics.update(topics, version);
  if (!changes.has_any) return;
  // Only the subscribers look again. Another group may have a stale hash, while its regular
  // expression is unresolved, and would bump its epoch.
  for (auto& [partition, shard] : store_.shards)
    for (const std::string& group_id : shard.awake) {
      const auto found = shard.groups.find(group_id);
      if (found == shard.groups.end()) continue;
      Group& group = found->second;
      if (!group.consumer.has_value()) continue;
      for (const auto& topic : group.consumer->subscribed_topics(nullptr, nullptr))
        if (changes.changed.contains(topic.first)) group.runtime.has_fresh_metadata = false;
    }
  if (!changes.deleted.empty()) OffsetKeeper(store_).forget_offsets_of(changes.deleted, now);
}

}  // namespace fencepost::minibroker

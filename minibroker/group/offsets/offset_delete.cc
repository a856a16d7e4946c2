// OffsetDelete: forgets offsets of topics that the group does not read. Those of a deleted topic go
// by themselves.
#include <algorithm>

#include "minibroker/base/log_errors.h"
#include "minibroker/group/group_log.h"
#include "minibroker/group/offsets/offset_answers.h"
#include "minibroker/group/offsets/offset_keeper.h"

namespace fencepost::minibroker {

using protocol::ErrorCode;
using protocol::OffsetDeleteRequest;
using protocol::OffsetDeleteResponse;

namespace {

ErrorCode check_group(const Group* group) {
  if (group == nullptr) return ErrorCode::group_id_not_found;
  if (group->consumer.has_value()) return ErrorCode::none;
  const bool may_be_read =
      !group->classic.is_in(ClassicGroupState::empty) && !group->classic.speaks_consumer_protocol();
  return may_be_read ? ErrorCode::non_empty_group : ErrorCode::none;
}

}  // namespace

void OffsetKeeper::offset_delete(const RequestContext& context, const OffsetDeleteRequest& request,
                                 OffsetDeleteResponse refused, Instant now) {
  const Group* group = store_.find_group(request.group_id);
  ErrorCode error = request.group_id.empty() ? ErrorCode::invalid_group_id
                                             : store_.availability(request.group_id);
  if (error == ErrorCode::none) error = check_group(group);
  if (error != ErrorCode::none) {
    OffsetDeleteResponse response;
    response.error_code = error;
    return store_.reply(context, response);
  }
  OffsetsDeleted reason{{}, context, std::move(refused)};
  const bool is_merged = merges_answers(reason.answer.topics.empty());
  const std::set<TopicPartition> in_log = partitions_in_log(*group);
  std::vector<protocol::NewRecord> tombstones;
  for (const OffsetDeleteRequest::OffsetDeleteRequestTopic& topic : request.topics) {
    const bool is_subscribed = group->consumer.has_value()
                                   ? group->consumer->is_subscribed_to(topic.name)
                                   : group->classic.is_subscribed_to(topic.name);
    auto& answer = answer_for(reason.answer, topic, is_merged);
    for (const OffsetDeleteRequest::OffsetDeleteRequestPartition& it : topic.partitions) {
      auto& partition_answer = answer.partitions.emplace_back();
      partition_answer.partition_index = it.partition_index;
      if (is_subscribed) partition_answer.error_code = ErrorCode::group_subscribed_to_topic;
      if (is_subscribed) continue;
      const TopicPartition partition{topic.name, it.partition_index};
      reason.partitions[request.group_id].push_back(partition);
      if (in_log.count(partition) > 0)
        tombstones.push_back(offset_tombstone(request.group_id, partition, now));
    }
  }
  delete_offsets({store_.partition_of(request.group_id), request.group_id, std::move(reason)},
                 std::move(tombstones), now);
}

// What an open transaction has staged gets no tombstone from the old coordinator: whoever reads the
// log finds it again.
std::set<TopicPartition> OffsetKeeper::partitions_in_log(const Group& group) const {
  std::set<TopicPartition> partitions;
  if (!store_.era.has_new_group_coordinator) {
    for (const auto& [partition, offset] : group.offsets.committed()) partitions.insert(partition);
    return partitions;
  }
  partitions = group.offsets.partitions();
  partitions.merge(store_.partitions_in_flight(group.classic.group_id()));
  return partitions;
}

void OffsetKeeper::delete_offsets(PendingWrite pending, std::vector<protocol::NewRecord> tombstones,
                                  Instant now) {
  if (!tombstones.empty()) return store_.write(std::move(pending), std::move(tombstones), now);
  if (store_.hold(pending, now)) return;
  finish(pending, std::get<OffsetsDeleted>(pending.reason), LogWriteOutcome{}, now);
}

// The old coordinator gives an Empty group up whenever it deletes offsets and none are left.
void OffsetKeeper::end_if_unused(const std::string& group_id, Instant now) {
  const Group* group = store_.find_group(group_id);
  const bool ends = !store_.era.has_new_group_coordinator && group != nullptr &&
                    group->classic.is_in(ClassicGroupState::empty) && group->offsets.is_empty() &&
                    !store_.has_write_in_flight(group_id);
  if (!ends) return;
  const std::int32_t partition = store_.partition_of(group_id);
  // Who only kept offsets has no record.
  if (group->classic.generation() > 0)
    store_.write({partition, "", OffsetsDeleted{}}, {group_tombstone(group_id, now)}, now);
  store_.shards.at(partition).groups.erase(group_id);
}

void OffsetKeeper::forget_offsets_of(const std::set<std::string>& topics, Instant now) {
  const auto is_forgotten = [&](const auto& offset) { return topics.contains(offset.first.topic); };
  for (const auto& [partition, shard] : store_.shards) {
    OffsetsDeleted reason;
    std::vector<protocol::NewRecord> tombstones;
    for (const auto& [group_id, group] : shard.groups) {
      // The old coordinator looks at each group, whether it loses anything or not.
      const bool is_spared = store_.era.has_new_group_coordinator &&
                             group.offsets.pending().empty() &&
                             !store_.has_write_in_flight(group_id) &&
                             std::ranges::none_of(group.offsets.committed(), is_forgotten);
      if (group.is_deleted || is_spared) continue;
      std::vector<TopicPartition>& forgotten = reason.partitions[group_id];
      const std::set<TopicPartition> in_log = partitions_in_log(group);
      std::set<TopicPartition> all = group.offsets.partitions();
      all.insert(in_log.begin(), in_log.end());
      for (const TopicPartition& it : all) {
        if (topics.count(it.topic) == 0) continue;
        forgotten.push_back(it);
        if (in_log.count(it) > 0) tombstones.push_back(offset_tombstone(group_id, it, now));
      }
    }
    delete_offsets({partition, "", std::move(reason)}, std::move(tombstones), now);
  }
}

void OffsetKeeper::finish(const PendingWrite& pending, OffsetsDeleted& reason,
                          const LogWriteOutcome& outcome, Instant now) {
  // The old coordinator deletes whatever becomes of the tombstones.
  const bool is_deleted = outcome.error == ErrorCode::none || !store_.era.has_new_group_coordinator;
  if (is_deleted)
    for (const auto& [group_id, partitions] : reason.partitions)
      remove_offsets(group_id, partitions, now);
  if (!reason.request.has_value()) return;
  if (is_deleted) return store_.reply_once(pending, *reason.request, reason.answer);
  OffsetDeleteResponse response;
  response.error_code = offset_write_error(store_.era, outcome.error);
  store_.reply_once(pending, *reason.request, response);
}

void OffsetKeeper::remove_offsets(const std::string& group_id,
                                  const std::vector<TopicPartition>& partitions, Instant now) {
  Group* group = store_.find_readable_group(group_id);
  if (group == nullptr) return;
  for (const TopicPartition& it : partitions) {
    const bool was_pending = group->offsets.has_pending(it);
    group->offsets.remove(it);
    if (store_.era.has(Defect::deleted_offsets_stay_pending) && was_pending)
      group->offsets.stage(protocol::no_producer_id, it, {});
  }
  // The old coordinator keeps the group until the markers have come, whatever is left for them.
  if (store_.era.has_new_group_coordinator) group->offsets.forget_emptied_transactions();
  end_if_unused(group_id, now);
}

}  // namespace fencepost::minibroker

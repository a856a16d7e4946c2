// Changes of a share group that involve the share coordinator. The group first records the
// partitions as unsettled, then calls, and then records the result. After a crash in between it
// neither assigns a partition without state nor forgets state that it has to delete.
#include "minibroker/group/admin.h"
#include "minibroker/group/consumer/consumer_answer.h"
#include "minibroker/group/consumer/consumer_groups.h"
#include "minibroker/group/share/share_groups.h"

namespace fencepost::minibroker {

using protocol::ErrorCode;

namespace {

void erase_share_partition(Assignment& assignment, const ShareKey& key) {
  assignment[key.topic_id].erase(key.partition);
  if (assignment[key.topic_id].empty()) assignment.erase(key.topic_id);
}

Assignment partitions_with_state(const ShareGroup& group) {
  Assignment all = group.initialized;
  for (const auto& [topic_id, partitions] : group.unsettled)
    all[topic_id].insert(partitions.begin(), partitions.end());
  return all;
}

void add_removals(ShareTask& task, const Uuid& topic_id, const std::set<std::int32_t>& partitions) {
  for (const std::int32_t index : partitions)
    task.calls.push_back({ShareCall::Kind::remove, {task.group_id, topic_id, index}});
}

}  // namespace

std::optional<Refusal> ShareGroupService::open(const std::string& group_id, bool may_create,
                                               ShareGroup& group) const {
  const ErrorCode error =
      group_id.empty() ? ErrorCode::invalid_group_id : store_.availability(group_id);
  if (error != ErrorCode::none) return Refusal{error};
  if (const ShareGroup* known = store_.find_share_group(group_id)) {
    group = *known;
    for (Assignment* partitions : {&group.initialized, &group.unsettled})
      std::erase_if(*partitions,
                    [&](const auto& it) { return store_.topics.name_of(it.first) == nullptr; });
    return std::nullopt;
  }
  if (store_.find_group(group_id) != nullptr || !store_.partitions_in_flight(group_id).empty())
    return Refusal{ErrorCode::group_id_not_found, "Group " + group_id + " is not a share group."};
  if (!may_create)
    return Refusal{ErrorCode::group_id_not_found, "Group " + group_id + " not found."};
  group.group_epoch = group.assignment_epoch = store_.era.paces_assignments ? 1 : 0;
  return std::nullopt;
}

std::optional<Refusal> ShareGroupService::open_empty(const std::string& group_id, bool may_create,
                                                     ShareGroup& group) const {
  if (auto refusal = open(group_id, may_create, group)) {
    if (refusal->message.empty()) refusal->message = to_string(refusal->error);
    return refusal;
  }
  if (group.members.empty()) return std::nullopt;
  return Refusal{ErrorCode::non_empty_group, "The group still has members."};
}

ErrorCode ShareGroupService::initialized_partitions(const std::string& group_id,
                                                    Assignment& out) const {
  if (ShareGroup group; !open(group_id, false, group)) out = group.initialized;
  return store_.availability(group_id);
}

void ShareGroupService::alter_offsets(const RequestContext& context, const std::string& group_id,
                                      std::vector<ShareCall> calls,
                                      protocol::AlterShareGroupOffsetsResponse response,
                                      Instant now) {
  ShareGroup group;
  if (const auto refusal = open_empty(group_id, true, group))
    return refuse<protocol::AlterShareGroupOffsetsResponse>(context, *refusal);
  bool names_topic = false;
  for (const auto& topic : response.responses)
    names_topic = names_topic || !topic.topic_id.is_zero();
  if (!names_topic) return store_.reply(context, response);
  group.has_partitions_record = true;
  // The last member raised the epoch when it left, which fences leaders that hold the old state.
  for (ShareCall& call : calls) call.state.state_epoch = group.group_epoch;
  commit(group_id, std::move(group), {},
         ShareTask{group_id, std::move(calls), {context, std::move(response)}}, now);
}

void ShareGroupService::delete_offsets(const RequestContext& context,
                                       const protocol::DeleteShareGroupOffsetsRequest& request,
                                       protocol::DeleteShareGroupOffsetsResponse refused,
                                       Instant now) {
  ShareGroup group;
  if (const auto refusal = open_empty(request.group_id, false, group))
    return refuse<protocol::DeleteShareGroupOffsetsResponse>(context, *refusal);
  const Assignment known = partitions_with_state(group);
  ShareTask task{request.group_id};
  std::set<Uuid> deleted;
  for (const auto& asked : request.topics) {
    if (!group.has_partitions_record) break;  // Kafka then responds without topics
    const TopicFacts* topic = store_.topics.find(asked.topic_name);
    const bool has_state = topic != nullptr && known.contains(topic->id);
    if (has_state && !deleted.insert(topic->id).second) continue;
    auto& result = refused.responses.emplace_back();
    result.topic_name = asked.topic_name;
    if (has_state) {
      result.topic_id = topic->id;
      add_removals(task, topic->id, known.at(topic->id));
    } else {
      result.error_code = ErrorCode::unknown_topic_or_partition;
      result.error_message = "The group has no offsets for this topic.";
    }
  }
  task.answer = {context, std::move(refused)};
  commit(request.group_id, std::move(group), {}, std::move(task), now);
}

void ShareGroupService::delete_group(const std::string& group_id, std::uint64_t deletion_id,
                                     Instant now) {
  ShareGroup group;
  CHECK(!open_empty(group_id, false, group));
  ShareTask task{group_id, {}, {}, deletion_id};
  for (const auto& [topic_id, partitions] : partitions_with_state(group))
    add_removals(task, topic_id, partitions);
  if (task.calls.empty()) return commit(group_id, std::nullopt, {}, std::move(task), now);
  commit(group_id, std::move(group), {}, std::move(task), now);
}

void ShareGroupService::commit(const std::string& group_id, std::optional<ShareGroup> group,
                               ConsumerAnswer answer, std::optional<ShareTask> task, Instant now) {
  const bool has_calls = group && task && !task->calls.empty();
  if (has_calls) {
    group->has_partitions_record = true;
    for (const ShareCall& call : task->calls) {
      group->unsettled[call.key.topic_id].insert(call.key.partition);
      if (call.kind == ShareCall::Kind::remove) erase_share_partition(group->initialized, call.key);
    }
  }
  const std::int32_t partition = store_.partition_of(group_id);
  ShareGroups& groups = store_.shards.at(partition).share_groups;
  store_.shards.at(partition).awake.insert(group_id);
  const ShareGroup* before = store_.find_share_group(group_id);
  const bool is_first_record = group && group->has_partitions_record &&
                               (before == nullptr || !before->has_partitions_record);
  std::vector<protocol::NewRecord> records =
      share_group_records(group_id, before, group ? &*group : nullptr, has_calls || is_first_record,
                          store_.topics, now);
  ShareGroupChanged change{std::move(answer)};
  if (before != nullptr) change.before = std::move(groups[group_id]);
  if (group)
    groups[group_id] = std::move(*group);
  else
    groups.erase(group_id);
  if (records.empty())
    return ConsumerGroupService(store_).answer_after_writes(
        partition, task ? task->answer : change.answer, now);
  if (task) {
    change.task = ++store_.last_id;
    store_.share_tasks[change.task] = std::move(*task);
  }
  store_.write({partition, group_id, std::move(change)}, std::move(records), now);
}

void ShareGroupService::finish(const PendingWrite& pending, ShareGroupChanged& change,
                               const LogWriteOutcome& outcome, Instant now) {
  const bool is_written = outcome.error == ErrorCode::none;
  const auto shard = store_.shards.find(pending.partition);
  if (!is_written && !is_still_in_log(outcome.error) && shard != store_.shards.end()) {
    shard->second.share_groups.erase(pending.group_id);
    if (change.before) {
      // An expiry that cannot be written is tried again later.
      for (auto& [member_id, member] : change.before->members)
        member.session_deadline = std::max(member.session_deadline, now + std::chrono::seconds(1));
      shard->second.share_groups[pending.group_id] = *change.before;
      shard->second.awake.insert(pending.group_id);
    }
  }
  if (pending.is_answered) return;
  ConsumerGroupService(store_).send_answer(is_written ? change.answer
                                                      : failed(change.answer, outcome.error));
  if (change.task == 0) return;
  ShareTask& task = store_.share_tasks.at(change.task);
  if (!is_written || task.calls.empty())
    return end_task(change.task, coordinator_write_error(outcome.error));
  for (ShareCall& call : task.calls) {
    call.caller = change.task;
    store_.share_calls.push_back(call);
  }
}

void ShareGroupService::on_result(const ShareCall& call, ErrorCode error, Instant now) {
  ShareTask& task = store_.share_tasks.at(call.caller);
  if (task.error == ErrorCode::none) task.error = error;
  if (++task.result_count == task.calls.size()) complete_task(call.caller, now);
}

void ShareGroupService::complete_task(std::uint64_t id, Instant now) {
  ShareTask task = store_.share_tasks.at(id);
  if (task.error != ErrorCode::none) return end_task(id, task.error);
  const std::string group_id = task.group_id;
  const bool ends_group = task.deletion_id != 0;
  ShareGroup group;
  if (const auto refusal =
          ends_group ? open_empty(group_id, false, group) : open(group_id, false, group))
    return end_task(id, refusal->error);
  store_.share_tasks.erase(id);
  for (const ShareCall& call : std::exchange(task.calls, {})) {
    erase_share_partition(group.unsettled, call.key);
    if (call.kind == ShareCall::Kind::remove)
      erase_share_partition(group.initialized, call.key);
    else
      group.initialized[call.key.topic_id].insert(call.key.partition);
  }
  if (ends_group) return commit(group_id, std::nullopt, {}, std::move(task), now);
  commit(group_id, std::move(group), std::move(task.answer), std::nullopt, now);
}

void ShareGroupService::end_task(std::uint64_t id, ErrorCode error) {
  const ShareTask task = std::move(store_.share_tasks.at(id));
  store_.share_tasks.erase(id);
  ConsumerGroupService(store_).send_answer(error == ErrorCode::none ? task.answer
                                                                    : failed(task.answer, error));
  if (task.deletion_id == 0) return;
  PendingDeletion& deletion = store_.pending_deletions.at(task.deletion_id);
  for (auto& result : deletion.answer.results)
    if (result.group_id == task.group_id) result.error_code = error;
  if (--deletion.writes_left == 0) GroupAdmin(store_).answer_deletion(task.deletion_id);
}

}  // namespace fencepost::minibroker

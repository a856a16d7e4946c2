// ShareGroupHeartbeat and ShareGroupDescribe. A partition is assigned only after the share
// coordinator has initialized its state, so the first heartbeat of a group gets no partitions.
#include "minibroker/behaviours.h"
#include "minibroker/group/consumer/metadata_hash.h"
#include "minibroker/group/share/share_groups.h"
#include "protocol/base/text.h"

namespace fencepost::minibroker {

using protocol::ErrorCode;
using protocol::ShareGroupHeartbeatRequest;
using protocol::ShareGroupHeartbeatResponse;

namespace {

std::optional<Refusal> check_share_heartbeat(const ShareGroupHeartbeatRequest& request) {
  if (trimmed(request.member_id).empty() || trimmed(request.group_id).empty() ||
      (request.rack_id && trimmed(*request.rack_id).empty()))
    return Refusal{ErrorCode::invalid_request, "The group, member and rack ids must not be blank."};
  if (request.member_epoch < leaving_member_epoch)
    return Refusal{ErrorCode::invalid_request, "The member epoch must be at least -1."};
  const auto& topics = request.subscribed_topic_names;
  if (request.member_epoch == joining_member_epoch && (!topics || topics->empty()))
    return Refusal{ErrorCode::invalid_request, "A joining member must subscribe to a topic."};
  return std::nullopt;
}

std::optional<Refusal> check_share_member(const ShareGroup& group,
                                          const ShareGroupHeartbeatRequest& request, int max_size) {
  const std::int32_t epoch = request.member_epoch;
  const auto member = group.members.find(request.member_id);
  if (member == group.members.end()) {
    if (epoch != leaving_member_epoch && std::ssize(group.members) >= max_size)
      return Refusal{
          ErrorCode::group_max_size_reached,
          "The group is full: group.share.max.size is " + std::to_string(max_size) + "."};
    if (epoch == joining_member_epoch) return std::nullopt;
    return Refusal{ErrorCode::unknown_member_id,
                   "The group has no member " + request.member_id + "."};
  }
  // The previous epoch means that the last response was lost.
  const ShareMember::Current& current = member->second.current;
  if (epoch <= joining_member_epoch || epoch == current.epoch || epoch == current.previous_epoch)
    return std::nullopt;
  return Refusal{ErrorCode::fenced_member_epoch,
                 "The member's epoch is " + std::to_string(current.epoch) + ", not " +
                     std::to_string(epoch) + ". Rejoin with epoch 0."};
}

SubscriptionCounts share_subscriptions(const ShareGroup& group) {
  SubscriptionCounts counts;
  for (const auto& [member_id, member] : group.members)
    for (const std::string& topic : member.metadata.topics) ++counts[topic].by_name;
  return counts;
}

bool has_unassigned_partitions(const ShareGroup& group, const SubscriptionCounts& subscribed,
                               const TopicDirectory& topics) {
  Assignment assigned;
  for (const auto& [member_id, member] : group.members)
    for (const auto& [topic_id, partitions] : member.target)
      assigned[topic_id].insert(partitions.begin(), partitions.end());
  for (const auto& [topic_id, partitions] : group.initialized)
    if (subscribed.contains(*topics.name_of(topic_id)) && assigned[topic_id] != partitions)
      return true;
  return false;
}

void take_share_target(ShareMember& member, std::int32_t epoch, const TopicDirectory& topics) {
  ShareMember::Current& current = member.current;
  if (current.epoch != epoch) current.previous_epoch = std::exchange(current.epoch, epoch);
  current.partitions.clear();
  for (const auto& [topic_id, partitions] : member.target) {
    const std::string* name = topics.name_of(topic_id);
    if (name != nullptr && member.metadata.topics.contains(*name))
      current.partitions[topic_id] = partitions;
  }
}

}  // namespace

void ShareGroupService::heartbeat(const RequestContext& context,
                                  const ShareGroupHeartbeatRequest& request, Instant now) {
  const std::string& group_id = request.group_id;
  const ShareSettings& settings = store_.settings.share_of(group_id);
  ShareGroup group;
  std::optional<Refusal> refusal = check_share_heartbeat(request);
  if (!refusal) refusal = open(group_id, request.member_epoch == joining_member_epoch, group);
  if (!refusal) refusal = check_share_member(group, request, settings.max_size);
  if (refusal) return refuse<ShareGroupHeartbeatResponse>(context, *refusal);
  ShareGroupHeartbeatResponse response;
  response.member_id = request.member_id;
  if (request.member_epoch == leaving_member_epoch) {
    response.member_epoch = leaving_member_epoch;
    remove_member(group_id, request.member_id, {context, response}, now);
    return;
  }

  ShareMember& member = group.members[request.member_id];
  const ShareMember before = member;
  const auto& topics = request.subscribed_topic_names;
  if (topics) member.metadata.topics = std::set(topics->begin(), topics->end());
  if (request.rack_id) member.metadata.rack_id = request.rack_id;
  member.metadata.client_id = context.client_id;
  member.metadata.client_host = context.client_host();
  member.session_deadline = now + settings.session_timeout;
  update_assignment(group_id, group, member.metadata.topics != before.metadata.topics, now);
  take_share_target(member, group.assignment_epoch, store_.topics);

  response.member_epoch = member.current.epoch;
  response.heartbeat_interval_ms =
      static_cast<std::int32_t>(to_milliseconds(settings.heartbeat_interval));
  if (topics || member.current.partitions != before.current.partitions) {
    response.assignment = ShareGroupHeartbeatResponse::Assignment{};
    list_assignment(member.current.partitions, store_.topics,
                    response.assignment->topic_partitions);
  }
  std::optional<ShareTask> task = ShareTask{group_id, missing_states(group_id, group)};
  if (task->calls.empty()) task.reset();
  commit(group_id, std::move(group), {context, response}, std::move(task), now);
}

void ShareGroupService::update_assignment(const std::string& group_id, ShareGroup& group,
                                          bool has_new_subscription, Instant now) const {
  const SubscriptionCounts subscribed = share_subscriptions(group);
  const std::int64_t hash = metadata_hash(subscribed, store_.topics);
  if (has_new_subscription || hash != group.metadata_hash ||
      (group.assignment_epoch == group.group_epoch &&
       has_unassigned_partitions(group, subscribed, store_.topics)))
    ++group.group_epoch;
  group.metadata_hash = hash;
  const std::int64_t age_ms = to_timestamp(now) - group.assignment_timestamp;
  const bool is_too_soon =
      group.assignment_timestamp != 0 && age_ms >= 0 &&
      age_ms < to_milliseconds(store_.settings.share_of(group_id).assignment_interval);
  if (group.assignment_epoch == group.group_epoch || is_too_soon) return;
  assign_shares(group, store_.topics);
  group.assignment_epoch = group.group_epoch;
  group.assignment_timestamp = store_.era.paces_assignments ? to_timestamp(now) : 0;
}

std::vector<ShareCall> ShareGroupService::missing_states(const std::string& group_id,
                                                         const ShareGroup& group) const {
  // A later heartbeat tries again, also if the running task fails.
  for (const auto& [id, task] : store_.share_tasks)
    if (task.group_id == group_id) return {};
  std::vector<ShareCall> calls;
  for (const auto& [name, count] : share_subscriptions(group)) {
    const TopicFacts* topic = store_.topics.find(name);
    if (topic == nullptr) continue;
    const auto known = group.initialized.find(topic->id);
    const bool is_new_topic = known == group.initialized.end();
    // A partition that was added to a known topic is read from its beginning.
    const ShareState state{group.group_epoch, 0, is_new_topic ? no_start_offset : 0};
    for (std::int32_t index = 0; index < topic->partition_count; ++index)
      if (is_new_topic || !known->second.contains(index))
        calls.push_back({ShareCall::Kind::initialize, {group_id, topic->id, index}, state});
  }
  return calls;
}

bool ShareGroupService::remove_member(const std::string& group_id, const std::string& member_id,
                                      ConsumerAnswer answer, Instant now) {
  ShareGroup group;
  if (open(group_id, false, group) || group.members.erase(member_id) == 0) return false;
  ++group.group_epoch;
  group.metadata_hash = metadata_hash(share_subscriptions(group), store_.topics);
  if (group.members.empty() && store_.era.has(behaviour::empty_group_gets_empty_target)) {
    group.assignment_epoch = group.group_epoch;
    group.assignment_timestamp = 0;
  }
  commit(group_id, std::move(group), std::move(answer), std::nullopt, now);
  return true;
}

void ShareGroupService::resume_sessions(Shard& shard, Instant now) {
  for (auto& [group_id, group] : shard.share_groups)
    for (auto& [member_id, member] : group.members)
      member.session_deadline = now + store_.settings.share_of(group_id).session_timeout;
}

void ShareGroupService::expire_sessions(const Shard& shard, Instant now) {
  for (const std::string& group_id : shard.awake) {
    const auto group = shard.share_groups.find(group_id);
    if (group == shard.share_groups.end()) continue;
    std::vector<std::string> expired;
    for (const auto& [member_id, member] : group->second.members)
      if (member.session_deadline <= now) expired.push_back(member_id);
    for (const std::string& member_id : expired) remove_member(group_id, member_id, {}, now);
  }
}

protocol::ShareGroupDescribeResponse::DescribedGroup ShareGroupService::describe(
    const std::string& group_id) const {
  protocol::ShareGroupDescribeResponse::DescribedGroup out;
  out.group_id = group_id;
  ShareGroup group;
  if (const auto refusal = open(group_id, false, group)) {
    out.error_code = refusal->error;
    if (!refusal->message.empty()) out.error_message = refusal->message;
    return out;
  }
  out.group_state = group.state();
  out.group_epoch = group.group_epoch;
  out.assignment_epoch = group.assignment_epoch;
  out.assignor_name = "simple";
  for (const auto& [member_id, member] : group.members) {
    auto& it = out.members.emplace_back();
    it.member_id = member_id;
    it.rack_id = member.metadata.rack_id;
    it.member_epoch = member.current.epoch;
    it.client_id = member.metadata.client_id;
    it.client_host = member.metadata.client_host;
    for (const std::string& topic : member.metadata.topics)
      it.subscribed_topic_names.push_back(topic);
    list_assignment(member.current.partitions, store_.topics, it.assignment.topic_partitions);
  }
  return out;
}

}  // namespace fencepost::minibroker

// Writes and replays the records of share groups in __consumer_offsets.
#include "minibroker/base/prefixed_message.h"
#include "minibroker/group/share/share_group.h"
#include "protocol/records/share_group_log.h"

namespace fencepost::minibroker {

namespace {

enum class ShareRecord : std::int16_t {
  member = 10,
  group = 11,
  target_epoch = 12,
  target = 13,
  current = 14,
  partitions = 15,
};

// The six kinds of record have two layouts of key.
using KeyOfShareGroup = protocol::ShareGroupMetadataKey;
using KeyOfShareMember = protocol::ShareGroupMemberMetadataKey;

class ShareRecordWriter {
 public:
  ShareRecordWriter(const std::string& group_id, const TopicDirectory& topics, Instant now)
      : group_id_(group_id), topics_(topics), now_(now) {}

  // An empty member id stands for a record of the group.
  void add_tombstone(ShareRecord type, const std::string& member_id = {}) {
    const auto prefix = static_cast<std::int16_t>(type);
    records.push_back({to_timestamp(now_),
                       member_id.empty()
                           ? with_prefix(prefix, KeyOfShareGroup{group_id_}, 0)
                           : with_prefix(prefix, KeyOfShareMember{group_id_, member_id}, 0),
                       std::nullopt});
  }
  template <class Value>
  void add(ShareRecord type, const Value& value, const std::string& member_id = {}) {
    add_tombstone(type, member_id);
    records.back().value = with_prefix(0, value, 0);
  }

  void add_member(const std::string& member_id, const ShareMember& before,
                  const ShareMember& after) {
    if (before.metadata != after.metadata) {
      const ShareMember::Metadata& it = after.metadata;
      protocol::ShareGroupMemberMetadataValue value{it.rack_id, it.client_id, it.client_host};
      for (const std::string& topic : it.topics) value.subscribed_topic_names.push_back(topic);
      add(ShareRecord::member, value, member_id);
    }
    if (before.target != after.target) {
      protocol::ShareGroupTargetAssignmentMemberValue value;
      list_assignment(after.target, topics_, value.topic_partitions);
      add(ShareRecord::target, value, member_id);
    }
    if (before.current != after.current) {
      protocol::ShareGroupCurrentMemberAssignmentValue value{after.current.epoch,
                                                             after.current.previous_epoch};
      list_assignment(after.current.partitions, topics_, value.assigned_partitions);
      add(ShareRecord::current, value, member_id);
    }
  }

  std::vector<protocol::NewRecord> records;

 private:
  const std::string& group_id_;
  const TopicDirectory& topics_;
  Instant now_;
};

template <class Topics>
Assignment listed_assignment(const Topics& topics) {
  Assignment assignment;
  for (const auto& topic : topics)
    for (const std::int32_t partition : topic.partitions)
      assignment[topic.topic_id].insert(partition);
  return assignment;
}

void replay_share_value(ShareGroup& group, ShareRecord type, const std::string& member_id,
                        const protocol::OptionalBytes& bytes) {
  switch (type) {
    case ShareRecord::member:
      if (protocol::ShareGroupMemberMetadataValue it; read_prefixed(bytes, it))
        group.members[member_id].metadata = {
            it.rack_id,
            it.client_id,
            it.client_host,
            {it.subscribed_topic_names.begin(), it.subscribed_topic_names.end()}};
      return;
    case ShareRecord::target:
      if (protocol::ShareGroupTargetAssignmentMemberValue it; read_prefixed(bytes, it))
        group.members[member_id].target = listed_assignment(it.topic_partitions);
      return;
    case ShareRecord::current:
      if (protocol::ShareGroupCurrentMemberAssignmentValue it; read_prefixed(bytes, it))
        group.members[member_id].current = {it.member_epoch, it.previous_member_epoch,
                                            listed_assignment(it.assigned_partitions)};
      return;
    case ShareRecord::group:
      if (protocol::ShareGroupMetadataValue it; read_prefixed(bytes, it)) {
        group.group_epoch = it.epoch;
        group.metadata_hash = it.metadata_hash;
      }
      return;
    case ShareRecord::target_epoch:
      if (protocol::ShareGroupTargetAssignmentMetadataValue it; read_prefixed(bytes, it)) {
        group.assignment_epoch = it.assignment_epoch;
        group.assignment_timestamp = it.assignment_timestamp;
      }
      return;
    case ShareRecord::partitions:
      if (protocol::ShareGroupStatePartitionMetadataValue it; read_prefixed(bytes, it)) {
        group.initialized = listed_assignment(it.initialized_topics);
        group.unsettled = listed_assignment(it.initializing_topics);
        group.has_partitions_record = true;
      }
      return;
  }
}

}  // namespace

std::vector<protocol::NewRecord> share_group_records(const std::string& group_id,
                                                     const ShareGroup* before,
                                                     const ShareGroup* after, bool names_partitions,
                                                     const TopicDirectory& topics, Instant now) {
  ShareRecordWriter out(group_id, topics, now);
  const ShareGroup no_group;
  const ShareMember no_member{};
  const ShareGroup& old = before == nullptr ? no_group : *before;
  for (const auto& [member_id, member] : old.members)
    if (after == nullptr || !after->members.contains(member_id))
      for (const auto type : {ShareRecord::current, ShareRecord::target, ShareRecord::member})
        out.add_tombstone(type, member_id);
  if (after == nullptr) {
    for (const auto type : {ShareRecord::target_epoch, ShareRecord::partitions, ShareRecord::group})
      out.add_tombstone(type);
    return std::move(out.records);
  }
  if (old.group_epoch != after->group_epoch)
    out.add(ShareRecord::group,
            protocol::ShareGroupMetadataValue{after->group_epoch, after->metadata_hash});
  for (const auto& [member_id, member] : after->members) {
    const auto known = old.members.find(member_id);
    out.add_member(member_id, known == old.members.end() ? no_member : known->second, member);
  }
  if (old.assignment_epoch != after->assignment_epoch)
    out.add(ShareRecord::target_epoch, protocol::ShareGroupTargetAssignmentMetadataValue{
                                           after->assignment_epoch, after->assignment_timestamp});
  if (names_partitions || old.initialized != after->initialized ||
      old.unsettled != after->unsettled) {
    protocol::ShareGroupStatePartitionMetadataValue value;
    list_assignment(after->initialized, topics, value.initialized_topics);
    list_assignment(after->unsettled, topics, value.initializing_topics);
    out.add(ShareRecord::partitions, value);
  }
  return std::move(out.records);
}

bool replay_share_record(ShareGroups& groups, const protocol::Record& record) {
  if (!record.key) return false;
  const std::int16_t number = protocol::Reader(*record.key).int16();
  if (number < static_cast<std::int16_t>(ShareRecord::member) ||
      number > static_cast<std::int16_t>(ShareRecord::partitions))
    return false;
  const auto type = static_cast<ShareRecord>(number);
  KeyOfShareMember key;
  if (type == ShareRecord::member || type == ShareRecord::target || type == ShareRecord::current) {
    if (!read_prefixed(record.key, key)) return false;
  } else {
    KeyOfShareGroup group_key;
    if (!read_prefixed(record.key, group_key)) return false;
    key.group_id = group_key.group_id;
  }
  // The other tombstones come in the same batch as one of these two.
  if (record.value)
    replay_share_value(groups[key.group_id], type, key.member_id, record.value);
  else if (type == ShareRecord::group)
    groups.erase(key.group_id);
  else if (type == ShareRecord::member && groups.contains(key.group_id))
    groups[key.group_id].members.erase(key.member_id);
  return true;
}

}  // namespace fencepost::minibroker

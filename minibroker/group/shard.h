// What the group coordinator holds for one partition of __consumer_offsets, and what is to be done
// when a write into it has its outcome.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "minibroker/base/effects.h"
#include "minibroker/base/share_state.h"
#include "minibroker/group/classic/classic_group.h"
#include "minibroker/group/consumer/consumer_group.h"
#include "minibroker/group/offsets/offsets.h"
#include "minibroker/group/share/share_group.h"
#include "minibroker/group/topic_directory.h"
#include "minibroker/security/identity.h"
#include "protocol/base/uuid.h"
#include "protocol/messages/alter_share_group_offsets.h"
#include "protocol/messages/consumer_group_heartbeat.h"
#include "protocol/messages/delete_groups.h"
#include "protocol/messages/delete_share_group_offsets.h"
#include "protocol/messages/heartbeat.h"
#include "protocol/messages/join_group.h"
#include "protocol/messages/leave_group.h"
#include "protocol/messages/offset_commit.h"
#include "protocol/messages/offset_delete.h"
#include "protocol/messages/offset_fetch.h"
#include "protocol/messages/share_group_heartbeat.h"
#include "protocol/messages/sync_group.h"
#include "protocol/messages/txn_offset_commit.h"

namespace fencepost::minibroker {

// When a member of a consumer group is thrown out unless it is heard of.
struct MemberTimers {
  std::array<std::optional<Instant>, 4> deadlines = {};  // by MemberTimer
  std::int32_t rebalance_epoch = 0;  // the rebalance timer counts only in this epoch
};

// A search for the topics that patterns match, which takes place after its request.
struct RegexSearch {
  std::set<std::string> regexes;
  Instant due;
  // Of the member whose heartbeat asked for it: topics that it may not describe are left out.
  std::shared_ptr<const security::Identity> identity = nullptr;
};

// What a consumer group has besides its records.
struct ConsumerRuntime {
  std::map<std::string, MemberTimers> timers = {};  // by member id
  bool has_fresh_metadata = false;                  // no topic has changed since it looked
  std::optional<RegexSearch> regexes_to_resolve = {};
};

// A group of either protocol: while `consumer` is there, `classic` has no meaning.
struct Group {
  ClassicGroup classic;
  GroupOffsets offsets = {};
  std::optional<ConsumerGroup> consumer = {};
  ConsumerRuntime runtime = {};
  // Its tombstones are on their way. Until they are replicated its offsets can be read; for
  // everything else there is no such group.
  bool is_deleted = false;
};

// Empty, as both protocols call it.
inline bool is_without_members(const Group& group) {
  return group.consumer.has_value() ? group.consumer->is_empty()
                                    : group.classic.is_in(ClassicGroupState::empty);
}

// The groups at the high watermark of a log that was loaded with an unreplicated tail.
struct GroupsBeforeTail {
  std::map<std::string, Group> groups;
  std::set<std::string> rewritten;  // the classic groups that have a record in the tail
};

struct Shard {
  bool is_loading = false;
  std::map<std::string, Group> groups;
  // Timers visit only these groups of any type. Whatever hands one out to be changed adds it, and
  // next_deadline() takes out those without members or a deadline.
  mutable std::set<std::string> awake;
  std::optional<Instant> next_expiration_check;  // nothing while there is no group
  // Created without a record. They are not listed or described until the next write here.
  std::set<std::string> unwritten_groups = {};
  ShareGroups share_groups = {};                     // an id is in use either here or in `groups`
  std::optional<GroupsBeforeTail> before_tail = {};  // until the tail is replicated
};

// ---- why a record was written: what its outcome decides

// A group that JoinGroup has created.
struct GroupCreated {};
// A generation without members.
struct EmptyGenerationWritten {};
// The leader's assignment.
struct AssignmentWritten {
  std::int32_t generation = 0;
  std::map<std::string, SharedBytes> assignments;
};
// A static member that came back under a new member id without a rebalance.
struct StaticMemberRenamed {
  RequestContext request;
  ClassicMember before;
  std::string new_member_id;
  std::optional<std::string> leader_before;
};
struct OffsetsCommitted {
  RequestContext request;
  protocol::OffsetCommitResponse answer;
  std::vector<NewOffset> offsets;
};
struct OffsetsStaged {
  RequestContext request;
  protocol::TxnOffsetCommitResponse answer;
  std::int64_t producer_id = protocol::no_producer_id;
  std::vector<NewOffset> offsets;
};
struct OffsetsDeleted {
  std::map<std::string, std::vector<TopicPartition>> partitions;  // by group
  std::optional<RequestContext> request = {};                     // nothing: their topics are gone
  protocol::OffsetDeleteResponse answer = {};
};
// A group without its offsets, as it was.
struct GroupSnapshot {
  bool existed = false;
  ClassicGroup classic = ClassicGroup("", Instant{});
  std::optional<ConsumerGroup> consumer = {};
  ConsumerRuntime runtime = {};
};
// One partition's part of a DeleteGroups request.
struct GroupsDeleted {
  std::uint64_t deletion_id = 0;
  std::vector<GroupSnapshot> groups = {};
  std::vector<std::string> group_ids = {};  // also the refused ones: a failed write fails them all
};
// What a sweep found expired.
struct OffsetsExpired {
  std::map<std::string, std::vector<TopicPartition>> partitions;  // by group
  std::vector<GroupSnapshot> groups = {};
};

// An answer of a consumer or share group; without a request it is nobody's (a timer did it).
struct ConsumerAnswer {
  std::optional<RequestContext> request = {};
  std::variant<protocol::ConsumerGroupHeartbeatResponse, protocol::JoinGroupResponse,
               protocol::SyncGroupResponse, protocol::LeaveGroupResponse,
               protocol::ShareGroupHeartbeatResponse, protocol::AlterShareGroupOffsetsResponse,
               protocol::DeleteShareGroupOffsetsResponse, protocol::HeartbeatResponse>
      response = {};
};
// Changes of a consumer group, or from one protocol to the other; they are in force already.
struct ConsumerGroupChanged {
  ConsumerAnswer answer;
  GroupSnapshot before;
};

// A change of a share group; it is in force already.
struct ShareGroupChanged {
  ConsumerAnswer answer;
  std::optional<ShareGroup> before = {};
  std::uint64_t task = 0;  // the ShareTask that waits for it
};
// Calls to share coordinators, and the request that waits for them.
struct ShareTask {
  std::string group_id;
  std::vector<ShareCall> calls = {};
  ConsumerAnswer answer = {};
  std::uint64_t deletion_id = 0;  // if it is part of a DeleteGroups
  std::size_t result_count = 0;
  protocol::ErrorCode error = protocol::ErrorCode::none;  // the first one
};

// A marker, which the broker appends.
struct MarkerAppended {};
// The unreplicated end of a loaded log.
struct TailLoaded {};

// ---- what writes nothing, and waits for earlier writes (GroupStore::hold)

// An answer that tells of a write on its way.
struct HeldAnswer {
  ConsumerAnswer answer;
};
// One partition's part of a DeleteGroups request that has not begun.
struct HeldDeletion {
  std::uint64_t deletion_id = 0;
  std::vector<std::string> group_ids;
};
// A JoinGroup or SyncGroup. It fails with the earlier writes, unless its round has ended by then.
struct HeldRound {
  RequestContext request;
  std::string group_id;
};

// When its time is up, the new coordinator answers that it failed, and goes on with it.
struct PendingWrite {
  std::int32_t partition = 0;
  std::string group_id;  // empty when it is about several
  std::variant<GroupCreated, EmptyGenerationWritten, AssignmentWritten, StaticMemberRenamed,
               OffsetsCommitted, OffsetsStaged, OffsetsDeleted, GroupsDeleted, OffsetsExpired,
               ConsumerGroupChanged, ShareGroupChanged, MarkerAppended, TailLoaded, HeldAnswer,
               HeldDeletion, HeldRound>
      reason;
  bool creates_group = false;
  std::uint64_t follows = 0;  // if it has no records: the write whose outcome it shares
  std::optional<Instant> answer_deadline = {};  // nothing: the broker says when
  bool is_answered = false;
};

// A DeleteGroups request whose tombstones are on their way.
struct PendingDeletion {
  RequestContext request;
  protocol::DeleteGroupsResponse answer;
  std::size_t writes_left = 0;
};

// An OffsetFetch with requireStable that waits for the writes that were on their way.
struct WaitingFetch {
  RequestContext request;
  protocol::OffsetFetchRequest body;
  protocol::OffsetFetchResponse refused;
  TopicIds topic_ids;
  Instant deadline;
  std::set<std::uint64_t> write_ids = {};
};

}  // namespace fencepost::minibroker

// A member of a classic consumer group, as single requests that remember generation and member id.
// Nothing heartbeats or rejoins by itself: a stale member is one that does not.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "client/group/group_metadata.h"
#include "client/group/range_assignor.h"
#include "client/routing/cluster_client.h"
#include "protocol/messages/heartbeat.h"
#include "protocol/messages/join_group.h"
#include "protocol/messages/leave_group.h"
#include "protocol/messages/offset_commit.h"
#include "protocol/messages/offset_fetch.h"
#include "protocol/messages/sync_group.h"

namespace fencepost::client {

// How the leader of a generation assigns, by the names of Kafka's assignors.
enum class Assignor {
  range,
  cooperative_sticky,  // members keep what they have; what moves is first given up (KIP-429)
  round_robin,
  // As cooperative_sticky, but a partition that moves stays assigned to its owner for one more
  // generation, under which the owner can still commit it. No other client has it.
  handover,
};

struct GroupMemberOptions {
  std::string group_id;
  std::vector<std::string> topics;
  std::optional<std::string> group_instance_id = std::nullopt;
  Duration session_timeout = std::chrono::seconds(45);
  Duration rebalance_timeout = std::chrono::minutes(5);
  Assignor assignor = Assignor::range;
  std::vector<Assignor> other_assignors = {};  // offered too; the group selects one
  bool skips_refused_topics =
      false;  // a denied or invalid topic counts as missing, not as an error
};

// What a call uses instead of what the member remembers.
struct MemberOverrides {
  std::optional<std::int32_t> generation = std::nullopt;
  std::optional<std::string> member_id = std::nullopt;
  std::optional<std::optional<std::string>> group_instance_id = std::nullopt;
  CallOptions call = {};
  // False: join_group keeps the id that MEMBER_ID_REQUIRED brings, and returns that response.
  bool resends_with_member_id = true;
};

// One partition of an OffsetFetch answer.
struct FetchedOffset {
  TopicPartition partition;
  protocol::ErrorCode error_code = protocol::ErrorCode::none;
  std::int64_t offset = -1;  // -1: none is committed
  std::int32_t leader_epoch = -1;
  std::string metadata;
};

// The cluster client must outlive the member and its coroutines.
class GroupMember {
 public:
  GroupMember(ClusterClient& cluster, GroupMemberOptions options);
  // The same member of another client.
  GroupMember(ClusterClient& cluster, const GroupMember& other);

  // API 11. After MEMBER_ID_REQUIRED it is sent once more with the id that came (KIP-394). Waits
  // for the rebalance timeout and 5 s more. A success replaces generation and member id.
  Task<protocol::JoinGroupResponse> join_group(MemberOverrides overrides = {});
  // API 14. The leader of the generation assigns; that takes the partition counts, looked
  // up before. A topic that is missing has no partitions. A success replaces the assignment.
  Task<protocol::SyncGroupResponse> sync_group(MemberOverrides overrides = {});
  // The same, but the assignor takes dynamic members in this order of their client ids, instead of
  // the order of their member ids. A search uses it to try the assignments that other ids would
  // get.
  Task<protocol::SyncGroupResponse> sync_group(MemberOverrides overrides,
                                               std::vector<std::string> client_order);
  // Looks the topics up. True if their partitions or the subscription have changed since the
  // assignment was made: the member then has to join again, which starts a rebalance.
  Task<bool> has_stale_assignment();
  // Whether the cached metadata gives a reason to ask that.
  bool doubts_assignment() const;
  // Whether a topic was missing when this member looked: it may be in the making.
  bool misses_topic() const;
  std::vector<std::string> missing_topics() const;
  // Removes other topics from the assignment. True if there were any: it then has to join again.
  bool drop_unsubscribed();
  // API 12.
  Task<protocol::HeartbeatResponse> heartbeat(MemberOverrides overrides = {});
  // API 13. After a success the member has no generation, member id and assignment.
  Task<protocol::LeaveGroupResponse> leave_group(MemberOverrides overrides = {});
  // API 8.
  Task<protocol::OffsetCommitResponse> offset_commit(std::vector<CommittedOffset> offsets,
                                                     MemberOverrides overrides = {});
  // API 9. `require_stable`: UNSTABLE_OFFSET_COMMIT while a transaction holds an offset (KIP-447).
  Task<protocol::OffsetFetchResponse> offset_fetch(std::vector<TopicPartition> partitions,
                                                   bool require_stable,
                                                   MemberOverrides overrides = {});

  // What the member would show with a commit now.
  GroupMetadata metadata(const MemberOverrides& overrides = {}) const;
  const GroupMemberOptions& options() const { return options_; }
  // For the requests after this, in the same group: who joins again may subscribe to something
  // else.
  void set_options(GroupMemberOptions options) { options_ = std::move(options); }
  const std::string& member_id() const { return member_id_; }
  std::int32_t generation() const { return generation_; }
  const std::vector<TopicPartition>& assignment() const { return assignment_; }
  // The part of the assignment that this member has to give up; see Assignor::handover.
  const std::vector<TopicPartition>& moving() const { return moving_; }
  // The one that the group has selected in the last round.
  Assignor assignor() const { return selected_.value_or(options_.assignor); }
  // Whether the last assignment needs a follow-up rebalance, which this member has to start.
  bool must_rejoin() const { return must_rejoin_; }
  bool is_leader() const { return !member_id_.empty() && member_id_ == leader_id_; }
  // What the member says that it owns when it joins; only a cooperative assignor looks at it.
  void set_owned(std::vector<TopicPartition> owned) { owned_ = std::move(owned); }
  // As if it had never joined.
  void forget();

 private:
  protocol::JoinGroupRequest join_request(const MemberOverrides& overrides) const;
  bool holds_missing_partition() const;
  Task<std::map<std::string, int>> count_partitions(std::set<std::string> topics);
  Task<std::vector<protocol::SyncGroupRequest::SyncGroupRequestAssignment>> assign(
      const std::vector<std::string>& client_order);

  ClusterClient* cluster_;
  GroupMemberOptions options_;
  std::int32_t generation_ = unknown_generation;
  std::string member_id_;
  std::string leader_id_;
  bool skips_assignment_ = false;
  bool must_rejoin_ = false;
  bool wants_rebalance_ = false;
  bool may_inherit_ = false;  // the assignment may be that of an earlier process of a static member
  bool has_missing_ = false;
  std::string basis_;
  std::optional<Assignor> selected_;
  std::vector<protocol::JoinGroupResponse::JoinGroupResponseMember> members_;  // of the leader
  std::map<std::string, int> partition_counts_;  // by topic, as first seen in this generation
  std::vector<TopicPartition> assignment_;
  std::vector<TopicPartition> moving_;
  std::vector<TopicPartition> owned_;
};

// The partitions of an answer, whichever version it came in, in wire order.
std::vector<FetchedOffset> fetched_offsets(const protocol::OffsetFetchResponse& response);

}  // namespace fencepost::client

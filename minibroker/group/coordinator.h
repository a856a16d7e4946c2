// The group coordinator of one broker, for every partition of __consumer_offsets that the broker
// leads: members, generations and committed offsets. It does no I/O and reads no clock; what it
// wants (answers, log writes) is collected and taken. Which check answers first is the contract.
//
//   store.*, shard.h   the state that all parts share
//   classic/           ClassicGroupService: the classic protocol
//   consumer/          ConsumerGroupService: the consumer protocol (KIP-848)
//   share/             ShareGroupService: share groups (KIP-932)
//   offsets/           OffsetKeeper: committed and staged offsets
//   admin.h            GroupAdmin: describe, list and delete
//   group_log.*        the records of __consumer_offsets; replay.* reads them back
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "minibroker/base/effects.h"
#include "minibroker/config/group_settings.h"
#include "minibroker/era.h"
#include "minibroker/events.h"
#include "minibroker/group/consumer/consumer_groups.h"
#include "minibroker/group/store.h"
#include "minibroker/security/authorizer.h"
#include "protocol/base/digest.h"
#include "protocol/base/random.h"
#include "protocol/base/uuid.h"
#include "protocol/messages/consumer_group_describe.h"
#include "protocol/messages/consumer_group_heartbeat.h"
#include "protocol/messages/delete_groups.h"
#include "protocol/messages/describe_groups.h"
#include "protocol/messages/heartbeat.h"
#include "protocol/messages/join_group.h"
#include "protocol/messages/leave_group.h"
#include "protocol/messages/list_groups.h"
#include "protocol/messages/offset_commit.h"
#include "protocol/messages/offset_delete.h"
#include "protocol/messages/offset_fetch.h"
#include "protocol/messages/sync_group.h"
#include "protocol/messages/txn_offset_commit.h"

namespace fencepost::minibroker {

class ShareGroupService;

class GroupCoordinator {
 public:
  GroupCoordinator(GroupSettings settings, Era era, std::uint64_t seed);

  // ---- leadership of partitions of __consumer_offsets

  // The broker has become leader and reads the log: requests are told to come back. If it has led
  // the partition before, unload comes first.
  void begin_loading(std::int32_t partition);
  // Takes over with everything in the log, oldest first, markers included.
  // Members get a fresh session timeout.
  void load(std::int32_t partition, const std::vector<ReplayedBatch>& log, Instant now);
  // After load, hides the batches from the high watermark on from read-only requests. Returns the
  // id to pass to on_log_write when they are replicated.
  std::uint64_t hide_tail(std::int32_t partition, const std::vector<ReplayedBatch>& log,
                          std::int64_t high_watermark, Instant now);
  // The broker leads no longer: what waits is answered NOT_COORDINATOR and everything is forgotten.
  void unload(std::int32_t partition, Instant now);
  // Whether it has taken the partition over.
  bool has_loaded(std::int32_t partition) const {
    const auto found = store_.shards.find(partition);
    return found != store_.shards.end() && !found->second.is_loading;
  }

  // ---- requests; each is answered once, through take_replies
  //
  // The request layer has checked rights and topics before. It hands over only the partitions that
  // passed, each topic with its name and id whichever the client gave (Kafka 4 writes the id into
  // the offset's record in every version), and in `refused` an answer that holds the others; the
  // answer here is added to it. When nothing passed it answers by itself.

  void join_group(const RequestContext&, const protocol::JoinGroupRequest&, Instant now);
  void sync_group(const RequestContext&, const protocol::SyncGroupRequest&, Instant now);
  void heartbeat(const RequestContext&, const protocol::HeartbeatRequest&, Instant now);
  void leave_group(const RequestContext&, const protocol::LeaveGroupRequest&, Instant now);
  void offset_commit(const RequestContext&, const protocol::OffsetCommitRequest&,
                     protocol::OffsetCommitResponse refused, Instant now);
  // After the verification of the offsets partition, which gave `guard` (KIP-890).
  void txn_offset_commit(const RequestContext&, const protocol::TxnOffsetCommitRequest&,
                         protocol::TxnOffsetCommitResponse refused, VerificationGuard guard,
                         Instant now);
  // `topic_ids` is looked at only from v10 on, when a group asks for all its topics; topics that
  // are not in it are left out, as in Kafka.
  void offset_fetch(const RequestContext&, const protocol::OffsetFetchRequest&,
                    protocol::OffsetFetchResponse refused, const TopicIds& topic_ids, Instant now);
  void offset_delete(const RequestContext&, const protocol::OffsetDeleteRequest&,
                     protocol::OffsetDeleteResponse refused, Instant now);
  void consumer_group_heartbeat(const RequestContext&,
                                const protocol::ConsumerGroupHeartbeatRequest&, Instant now);
  void consumer_group_describe(const RequestContext&, const protocol::ConsumerGroupDescribeRequest&,
                               protocol::ConsumerGroupDescribeResponse refused);
  void describe_groups(const RequestContext&, const protocol::DescribeGroupsRequest&,
                       protocol::DescribeGroupsResponse refused);
  void list_groups(const RequestContext&, const protocol::ListGroupsRequest&);
  void delete_groups(const RequestContext&, const protocol::DeleteGroupsRequest&,
                     protocol::DeleteGroupsResponse refused, Instant now);

  // Serves the requests of share groups.
  ShareGroupService share_groups();

  // What TxnOffsetCommit answers before any verification; none when it may go on. The old
  // coordinator looks at its own availability before it verifies, the new one afterwards.
  protocol::ErrorCode before_verification(const std::string& group_id, Instant now);

  void set_authorizer(std::shared_ptr<const security::Authorizer> authorizer) {
    store_.authorizer = std::move(authorizer);
  }
  // The cluster's topics have changed: `version` rises with each change. Committed offsets of
  // topics that are gone are given up.
  void update_topics(const TopicUpdates& topics, std::int64_t version, Instant now);

  // ---- the log

  // A LogWrite has what it awaits, or cannot be written. Outcomes of what was unloaded meanwhile
  // are ignored.
  void on_log_write(const LogWriteOutcome& outcome, Instant now);
  // A marker was appended, and later requests wait for it as for any write. Returns the id to pass
  // to on_log_write after on_marker.
  std::uint64_t note_marker(std::int32_t partition);
  // A marker of that producer is replicated in the partition: its offsets are decided. Comes after
  // the outcomes of the writes that stand before it in the log.
  void on_marker(std::int32_t partition, std::int64_t producer_id, bool is_commit);

  // Timers that are set go on; what comes next follows the new settings.
  void change_settings(GroupSettings settings, Era era) {
    store_.settings = std::move(settings);
    store_.era = std::move(era);
  }

  // ---- time

  std::optional<Instant> next_deadline() const;
  void advance_to(Instant now);
  // Ends a member's session now. False if there is no such member, or if it waits for a JoinGroup
  // or SyncGroup response: Kafka expires no session then.
  bool expire_member(const std::string& group_id, const std::string& member_id, Instant now);

  // ---- output, in the order in which it came about

  // Whether there is anything to take.
  bool has_output() const {
    return !store_.replies.empty() || !store_.log_writes.empty() || !store_.unanswered.empty();
  }
  // Answers to connections that are gone may be dropped by the broker: a join of a closed
  // connection keeps its place in the round, as in Kafka.
  std::vector<Reply> take_replies();
  std::vector<LogWrite> take_log_writes();
  // Each result goes to ShareGroupService::on_result().
  bool has_share_calls() const { return !store_.share_calls.empty(); }
  std::vector<ShareCall> take_share_calls() { return std::exchange(store_.share_calls, {}); }
  // Requests that will never be answered.
  std::vector<RequestContext> take_unanswered() { return std::exchange(store_.unanswered, {}); }

  // ---- looking inside

  const GroupStore& store() const { return store_; }
  const GroupSettings& settings() const { return store_.settings; }
  std::vector<GroupState> states() const;
  void add_to(Digest& digest) const;

 private:
  // The new coordinator reports a slow write twice: REQUEST_TIMED_OUT first, the real outcome
  // later.
  void report_outcome(PendingWrite& pending, const LogWriteOutcome& outcome, Instant now);
  // Carries `outcome` to the write's reason and wakes the fetches that waited for it.
  void finish_write(std::uint64_t id, PendingWrite pending, const LogWriteOutcome& outcome,
                    Instant now);
  void expire_answers(Instant now);

  GroupStore store_;
};

}  // namespace fencepost::minibroker

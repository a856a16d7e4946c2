// A member of a group that keeps itself alive: it joins, heartbeats, rebalances and leaves, and
// calls back before a partition is given up and after one is given. Everything that a group is as a
// lock hangs on the order in which it does that.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "client/group/group_member.h"
#include "client/routing/problem.h"

namespace fencepost::client {

enum class GroupProtocol {
  eager,        // every rebalance gives up everything first
  cooperative,  // what stays is never given up (KIP-429)
  consumer,     // the brokers assign, member by member (KIP-848, Kafka 4.0)
  // Cooperative with Assignor::handover, and eager with range while any member lacks that. Only for
  // members whose every write is fenced: the round that changes to range revokes too late.
  handover,
};

// What to do about partitions. The member heartbeats meanwhile, and the rebalance goes on when the
// coroutine has ended. What it throws ends the membership. The callback object must outlive the
// membership; it is a plain function that starts a named coroutine.
using PartitionsCallback = std::function<asio::awaitable<void>(std::vector<TopicPartition>)>;

struct RebalanceCallbacks {
  PartitionsCallback on_assigned;  // they are ours
  PartitionsCallback on_revoked;   // we give them up; the rebalance waits for it
  PartitionsCallback on_lost;      // the session has expired: they may be another's already
  // If set, a missing ACL is reported here and retried, and does not end the membership.
  std::function<void(const Problem&)> on_denied = {};
};

struct GroupMembershipOptions {
  GroupMemberOptions member;  // a single assignor that does not fit the protocol is replaced
  GroupProtocol protocol = GroupProtocol::eager;
  Duration heartbeat_interval =
      std::chrono::seconds(3);  // the consumer protocol's come from brokers
  // How often a member of a classic group looks whether topics have got partitions
  // (metadata.max.age.ms). After a topic that is missing it looks with every heartbeat.
  Duration metadata_max_age = std::chrono::minutes(5);
  Duration retry_backoff = milliseconds(100);
  // Of the member id of the consumer protocol; nothing: it is like no other.
  std::optional<std::uint64_t> seed = std::nullopt;
  // As max.poll.interval.ms. When poll() has not been called for this long, the member leaves the
  // group and gets on_lost; the place of a static one is kept until its session expires. It rejoins
  // after the next poll(). Unset: heartbeats continue as long as the executor runs.
  std::optional<Duration> max_poll_interval = std::nullopt;
  // False for a member whose every write is fenced: it keeps its partitions through an outage,
  // until the coordinator says otherwise. See is_confirmed().
  bool loses_unconfirmed_partitions = true;
};

struct MembershipState;

// The cluster client should be its own: a join round holds up what waits behind it, and stop()
// during one closes the connections.
class GroupMembership {
 public:
  GroupMembership(ClusterClient& cluster, GroupMembershipOptions options,
                  RebalanceCallbacks callbacks);

  // A member until stop(), which gives everything up (on_revoked) and leaves; a static member does
  // not leave, its place is kept for the session timeout. Errors: what will not pass (refused: an
  // ACL, a fenced instance id, an unknown protocol); everything was lost (on_lost) before, and the
  // group is left. Refused is also what a callback has thrown, after an end as by stop(). Whatever
  // passes is waited for. Nothing of the membership runs on: the cluster client may go.
  Task<void> run();
  void stop();
  // Changes the subscription with the next heartbeat.
  void set_topics(std::vector<std::string> topics);

  // Reports that the application is making progress; see max_poll_interval.
  void poll();

  // The metadata for a commit on that partition: the newest generation (or member epoch) whose
  // assignment gave it to this member. Inside on_revoked that generation is still current in an
  // eager, consumer or handover rebalance. In a cooperative one it is over, and the commit is
  // fenced: the group leader may have reassigned the partition already.
  GroupMetadata metadata_for(const TopicPartition& partition) const;
  // The same for all owned partitions together, including those that are being revoked. During a
  // cooperative on_revoked it therefore fences the partitions that stay as well.
  GroupMetadata metadata() const;
  // The newest generation, whatever it has assigned. It fences too little for a transaction, but
  // lets a plain commit inside a cooperative on_revoked pass, as in Java's consumer.
  GroupMetadata newest_metadata() const;
  const std::vector<TopicPartition>& owned() const;
  // Whether the coordinator has confirmed this member within the session timeout. Otherwise its
  // partitions may be another's. They are lost when a request fails after that time.
  bool is_confirmed() const;
  // Whether the next rebalance begins by revoking all partitions.
  bool is_eager() const;
  // Whether a cooperative member is between two assignments and still has partitions. stop() then
  // abandons the round, so a commit in on_revoked may have a generation that is over.
  bool is_rejoining() const;
  // The code with which the coordinator has refused this member for good.
  protocol::ErrorCode refusal() const;
  // How often the group has been joined.
  int joins() const;

 private:
  std::shared_ptr<MembershipState> state_;
};

}  // namespace fencepost::client

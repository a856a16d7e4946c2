// Decides what a group reads, and how sure that is, without I/O. Committed offsets alone mislead in
// both directions: they outlive a subscription by days, and a partition that is blocked from its
// first record on never gets one.
#pragma once

#include <set>

#include "client/admin/group_description.h"
#include "client/admin/group_lag.h"

namespace fencepost::client {

enum class GroupReading {
  subscription,         // certain: the members of a stable group name its topics
  hidden_subscription,  // presumed from its offsets: it rebalances, or its members are not
                        // described
  manual_assignment,    // presumed likewise: it has offsets, and never had a member
  former_members,       // presumed likewise: its members have left
  no_consumers,         // its members only share work, as those of Kafka Connect do
  unknown,              // the description was refused
};

GroupReading reading_of(const GroupDescription& group);

// What to check. A presumed reading covers all partitions of every topic that has an offset.
// `last_subscription` is what a watch has seen before a rebalance that hides the subscription now.
GroupQuery query_of(const GroupDescription& group,
                    const std::optional<std::set<std::string>>& last_subscription);

// The partitions of topics that the group has certainly left.
std::set<TopicPartition> unsubscribed_partitions(const GroupLagOptions& options,
                                                 const GroupLag& lag);

// Whether a watch saw a member, or an offset that moved.
enum class GroupActivity { not_watched, none, some };

// Gives the lagging partitions the verdict `abandoned` if nobody works for the group, and a record
// with a timestamp up to `unread_since_ms` waits at a committed offset. A group that a transaction
// blocks is never abandoned, because its consumers could not move.
void mark_if_abandoned(GroupReading reading, GroupActivity activity, std::int64_t unread_since_ms,
                       GroupLag& lag);

}  // namespace fencepost::client

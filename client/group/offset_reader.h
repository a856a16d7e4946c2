// Reads a group's offsets, for the consumer and the Processor alike. A partition that the response
// leaves out has an error: taking it for one without an offset would move its reader.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "client/group/group_member.h"
#include "client/routing/retry.h"

namespace fencepost::client {

// One OffsetFetch that waits for open transactions (KIP-447). Every partition gets an entry, in
// order, which also carries an error of the whole group.
Task<std::vector<FetchedOffset>> read_stable_offsets(ClusterClient& cluster, GroupMember& group,
                                                     std::vector<TopicPartition> partitions,
                                                     CallOptions call);
// The same, but a partition is without an offset only if a confirmed coordinator says so.
Task<std::vector<FetchedOffset>> read_confirming_absence(ClusterClient& cluster, GroupMember& group,
                                                         std::vector<TopicPartition> partitions,
                                                         CallOptions call);
protocol::ErrorCode first_offset_error(const std::vector<FetchedOffset>& offsets);

struct OffsetReading {
  std::string group_id;
  std::vector<TopicPartition> partitions;
  RetryPolicy retries = {};
  bool is_stable = true;  // false: an offset that a transaction is about to replace will do
  bool confirms_coordinator = false;       // as in CallOptions
  std::function<void()> on_unstable = {};  // after each attempt that meets an open transaction
};

// Repeats the request until every entry is without an error. Errors: refused; stalled, with the
// last response; those of a call.
Task<std::vector<FetchedOffset>> read_offsets(ClusterClient& cluster, const OffsetReading& reading);

}  // namespace fencepost::client

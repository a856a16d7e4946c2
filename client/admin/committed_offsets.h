// A group's offsets as an administrator sees them. The coordinator silently leaves out the topics
// that the user may not describe, so an empty result does not prove that there are none.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "client/cluster_client.h"

namespace fencepost::client {

struct CommittedOffsets {
  std::set<TopicPartition> partitions;  // assigned, committed or unstable
  std::map<TopicPartition, std::int64_t> offsets;
  std::set<TopicPartition> unstable;  // an open transaction has an offset for them (KIP-447)
  std::map<TopicPartition, Error> failures;
};

// Fetches all committed offsets, and checks every partition of their topics and of the topics in
// `assigned` for unstable ones. Errors: refused, and those of a call after the request timeout.
Task<CommittedOffsets> fetch_committed_offsets(ClusterClient& cluster, std::string group,
                                               std::set<TopicPartition> assigned);

// Fails with `refused` if ACLs may hide topics of a group. `sees_any` says whether the user was
// shown any of its partitions. An ACL that hides only some of its topics cannot be detected.
Task<void> require_all_topics_visible(ClusterClient& cluster, bool sees_any);

}  // namespace fencepost::client

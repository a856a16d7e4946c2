// A share group as __consumer_offsets holds it (KIP-932). Several members may have the same
// partition, so a member takes its target assignment at once, without a revocation.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "minibroker/group/consumer/consumer_group.h"
#include "protocol/base/time.h"
#include "protocol/records/record_batch.h"

namespace fencepost::minibroker {

struct ShareMember {
  struct Metadata {
    std::optional<std::string> rack_id;
    std::string client_id;
    std::string client_host;
    std::set<std::string> topics;
    bool operator==(const Metadata&) const = default;
  };
  struct Current {
    std::int32_t epoch = 0;
    std::int32_t previous_epoch = -1;
    Assignment partitions;
    bool operator==(const Current&) const = default;
  };

  Metadata metadata;
  Current current;
  Assignment target;
  Instant session_deadline;  // not in the log
};

struct ShareGroup {
  std::int32_t group_epoch = 0;
  std::int64_t metadata_hash = 0;
  std::int32_t assignment_epoch = 0;
  std::int64_t assignment_timestamp = 0;
  std::map<std::string, ShareMember> members = {};
  Assignment initialized = {};  // the share coordinator has their state, so they can be assigned
  Assignment unsettled = {};    // it may have: an initialization or a deletion has begun
  bool has_partitions_record = false;

  [[nodiscard]] const char* state() const { return members.empty() ? "Empty" : "Stable"; }
};

using ShareGroups = std::map<std::string, ShareGroup>;

// Adds an assignment to a message's list of topics. A list with names omits deleted topics.
template <class Topic>
void list_assignment(const Assignment& assignment, const TopicDirectory& topics,
                     std::vector<Topic>& out) {
  for (const auto& [topic_id, partitions] : assignment) {
    Topic topic;
    if constexpr (requires { topic.topic_name; }) {
      if (topics.name_of(topic_id) == nullptr) continue;
      topic.topic_name = *topics.name_of(topic_id);
    }
    topic.topic_id = topic_id;
    topic.partitions.assign(partitions.begin(), partitions.end());
    out.push_back(std::move(topic));
  }
}

// The records that turn `before` into `after`, in an order that Kafka can replay. Null stands for
// no group. `names_partitions` adds the record of the initialized partitions even if it is the
// same.
std::vector<protocol::NewRecord> share_group_records(const std::string& group_id,
                                                     const ShareGroup* before,
                                                     const ShareGroup* after, bool names_partitions,
                                                     const TopicDirectory& topics, Instant now);
// Returns false for a record of another kind.
bool replay_share_record(ShareGroups& groups, const protocol::Record& record);

// The "simple" assignor. Sets every member's target, and keeps as much of the old one as it can.
void assign_shares(ShareGroup& group, const TopicDirectory& topics);

}  // namespace fencepost::minibroker

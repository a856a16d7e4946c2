// What the exporter remembers from check to check. Whatever a check could not see
// stays as it was, and is forgotten only when the brokers say that it is gone.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "tools/probe/exporter/partition_memory.h"
#include "tools/probe/exporter/stall_limits.h"

namespace fencepost::tools::txn {

// The topic of a group whose members came and went unseen, without a commit.
inline constexpr const char* unknown_topic = "";

struct TopicMemory {
  std::string id;  // empty if the brokers have no topic ids
  TopicStanding standing;
  std::map<std::int32_t, PartitionMemory> partitions;
  std::int64_t named_ms =
      -1;  // when it was last measured with offsets, or named without, or removed
  std::int64_t advanced_ms = -1;
  std::int64_t absences = 0;  // checks in a row that showed it to be gone
  // A stall may be older than this memory, until there is evidence or enough time has passed.
  std::int64_t watched_since_ms = -1;
  bool is_progress_known = false;
  std::int64_t lost_records = 0;
  RecordLoss recent_loss;
  std::int64_t lost_ms = -1;     // when `recent_loss` last grew
  std::int64_t alive_ms = -1;    // the earliest time from which Kafka may count the expiry
  std::int64_t expired_ms = -1;  // when its offsets expired while records waited
  std::int64_t moved_ms = -1;    // the last check before an offset moved

  // A topic that is gone keeps its counter for a while. That tells the rules to end its alerts,
  // even if the exporter cannot prove that it sees all groups.
  [[nodiscard]] bool is_removed() const { return partitions.empty(); }
  [[nodiscard]] bool has_been_seen() const;

  // For the state file.
  template <class Visitor>
  void fields(Visitor& visit) {
    visit(id, standing.has_offsets, standing.is_given_up, named_ms, advanced_ms, absences,
          watched_since_ms, is_progress_known, lost_records, recent_loss.records,
          recent_loss.is_sure, recent_loss.suspected, lost_ms, partitions);
    if (visit.version >= 2) visit(recent_loss.is_skipped, alive_ms, expired_ms);
    if (visit.version >= 3) visit(moved_ms);
  }
};

struct GroupMemory {
  std::map<std::string, TopicMemory> topics;
  bool has_shown_topics = false;

  [[nodiscard]] bool has_seen_topics() const;

  template <class Visitor>
  void fields(Visitor& visit) {
    visit(has_shown_topics, topics);
  }
};

using GroupMemories = std::map<std::string, GroupMemory>;

// Removes the groups and topics that the options leave out, and the findings that a longer limit
// has withdrawn. `now_ms` is the wall clock.
void forget_unwanted(const GroupCheckOptions& options, const StallLimits& limits,
                     std::int64_t now_ms, GroupMemories& groups);

// Takes a check that has not failed. `metadata` has the topic ids.
void remember_check(const GroupChecks& checks, const client::MetadataCache& metadata,
                    const StallLimits& limits, GroupMemories& groups);

// Runs one check and remembers it. Errors: those of check_groups(); `checks` then has only its
// times.
client::Task<void> check_and_remember(client::ClusterClient& cluster, GroupCheckOptions* options,
                                      const StallLimits* limits, GroupMemories* groups,
                                      GroupChecks* checks);

}  // namespace fencepost::tools::txn

// What a group has committed on all partitions of its input, read without joining it. Unless it is
// read as stable, the result may be one flush old.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "client/routing/cluster_client.h"
#include "fencing/stored_positions.h"

namespace fencepost::fencing {

struct GroupProgress {
  struct Partition {
    std::int64_t offset = -1;  // -1: none is committed
    // Nothing after an offset reset, or if the offset is that of a deleted topic.
    std::optional<CommittedState> state = std::nullopt;
  };

  [[nodiscard]] bool has_offsets() const;
  // Whether it may have folded a record of any partition.
  [[nodiscard]] bool has_read() const;
  // Whether a partition without keys has had some. Its unread input may then bring more.
  [[nodiscard]] bool has_emptied_partition() const;
  // The lowest partition count that was committed with an offset; 0 without one.
  [[nodiscard]] std::int32_t input_partitions() const;
  // One more than the highest partition on which a Processor has committed.
  [[nodiscard]] std::int32_t used_partitions() const;
  // The keys that have a state. Nothing if an offset lacks its checksum. A later stage stores its
  // upstream watermarks under one more key, which is left out.
  [[nodiscard]] std::optional<std::int64_t> keys(bool is_later_stage) const;

  std::vector<Partition> partitions;
};

struct ProgressReading {
  bool is_stable = false;  // an open transaction with an offset is the error `stalled`
  std::int32_t first = 0;  // the partition with which the result begins
  std::int32_t count = INT32_MAX;
};

// Covers the partitions that the cached metadata lists. Errors: refused for a missing ACL; stalled
// while the coordinator is unavailable; those of a call.
client::Task<GroupProgress> fetch_group_progress(client::ClusterClient& cluster,
                                                 std::string group_id, std::string input,
                                                 ProgressReading wanted = {});

// The metadata of the group's offsets on all topics that this user may describe. Errors: as above.
client::Task<std::vector<std::string>> fetch_all_offset_metadata(client::ClusterClient& cluster,
                                                                 std::string group_id);

}  // namespace fencepost::fencing

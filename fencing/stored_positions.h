// The two stored formats that tie snapshots to their input: a record header, and the metadata of
// the group's offset. Both are text; readers ignore fields appended after the known ones.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "protocol/base/result.h"
#include "protocol/base/uuid.h"
#include "protocol/records/record_batch.h"

namespace fencepost::fencing {

// The key of the aborted record with which a takeover confirms the partition's leader.
inline constexpr std::string_view takeover_probe_key = "__fencepost_takeover";

// Its value is "OFFSET:LEADER_EPOCH:TOPIC_ID".
inline constexpr std::string_view source_header_name = "fencepost.input";

// The input record that last changed a key. A snapshot with this header also promises that all
// input up to that record is in the committed snapshots, whatever its key.
struct SnapshotSource {
  std::int64_t offset = -1;
  std::int32_t leader_epoch = -1;
  Uuid topic_id = {};  // zero on brokers without topic ids
  bool operator==(const SnapshotSource&) const = default;
};

// `topic_id` is to_string() of the input's id.
protocol::RecordHeader source_header(std::int64_t offset, std::int32_t leader_epoch,
                                     std::string_view topic_id);
bool has_source(const protocol::Record& snapshot);
// Error malformed when the header is missing or cannot be parsed.
Result<SnapshotSource> source_of(const protocol::Record& snapshot);

struct TopicIds {
  Uuid input = {};
  Uuid snapshots = {};
  bool operator==(const TopicIds&) const = default;
};

// "fencepost:INPUT_ID:SNAPSHOTS_ID"
std::string to_offset_metadata(const TopicIds& ids);
// Zero ids for metadata that another program wrote.
TopicIds parse_offset_metadata(std::string_view metadata);

// Whether both ids are known and differ.
inline bool is_recreated(const Uuid& before, const Uuid& now) {
  return !before.is_zero() && !now.is_zero() && before != now;
}

}  // namespace fencepost::fencing

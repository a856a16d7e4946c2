// The stored formats that tie snapshots to their input: record headers, and the metadata of the
// group's offset. All are text; readers ignore fields appended after the known ones.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "client/routing/topic_identity.h"
#include "fencing/time/partition_time.h"
#include "protocol/base/result.h"
#include "protocol/base/uuid.h"
#include "protocol/records/record_batch.h"

namespace fencepost::fencing {

// The key of the aborted record with which a takeover confirms the partition's leader, and of the
// tombstone that carries the PositionCopy if the live key for it is too large.
inline constexpr std::string_view takeover_probe_key = "__fencepost_takeover";

// The key of the position record, which carries the PositionCopy of a partition without live keys.
// Its value is empty, and it is no part of the state. It is a tombstone while nothing was read.
inline constexpr std::string_view position_key = "__fencepost_position";

inline bool is_position_record(const protocol::Record& record) {
  return record.key && record.key->text() == position_key;
}

// Whether a Processor has written it to a snapshot topic under one of its own keys.
bool is_reserved_snapshot(const protocol::Record& record);

// Its value is "OFFSET:LEADER_EPOCH:TOPIC_ID".
inline constexpr std::string_view source_header_name = "fencepost.input";

// The key's timer, in milliseconds since 1970.
inline constexpr std::string_view timer_header_name = "fencepost.timer";
// The number of the flush, on its last snapshot and on its last record.
inline constexpr std::string_view flush_header_name = "fencepost.flush";
// In event time, on the same records: the partition's time, for an owner that finds no offset.
inline constexpr std::string_view time_header_name = "fencepost.time";
// On the same records: the PositionCopy.
inline constexpr std::string_view position_header_name = "fencepost.position";
// On the same records: the source of the flush's last step with an effect. It is left out if the
// flush ends with a record that has this source.
inline constexpr std::string_view last_source_header_name = "fencepost.last";

// The format that a reader must understand, if it is above 6. Nothing writes this header yet.
inline constexpr std::string_view format_header_name = "fencepost.format";

// The newest format of snapshots and offsets that this release understands.
inline constexpr std::int64_t newest_format = 6;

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
// Replaces `text` with the value of that header.
void format_source(std::string& text, std::int64_t offset, std::int32_t leader_epoch,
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

struct StateDigest {
  std::int64_t keys = 0;
  // The sum over all keys, modulo 2^64, of XXH3-64(state) with the seed XXH3-64(key) + timer.
  std::uint64_t checksum = 0;
  bool operator==(const StateDigest&) const = default;
};

// "3 keys with checksum 00c0ffee00c0ffee"
std::string to_string(const StateDigest& digest);
// The digest as earlier releases compute it, for which the position record is one more key.
StateDigest with_position_record(const StateDigest& digest);

// The deployment of a Topology that has committed an offset.
struct DeploymentStamp {
  std::int64_t number = 0;   // grows with each change of the shape; 0: there is no stamp
  std::int64_t oldest = 0;   // a deployment with a lower number may not take the partition over
  std::string shape = {};    // see deployment/shape.h
  bool is_recorded = false;  // its instances obey the topology's DeploymentLog
  bool operator==(const DeploymentStamp&) const = default;
};

// What a Processor commits with an offset, after the topic ids.
struct CommittedState {
  StateDigest digest;
  // Of the last flush that wrote snapshots. A higher one in the snapshots shows that the offset
  // lags, even if only timers have changed keys since.
  std::int64_t flush_number = 0;
  std::int32_t input_partitions = 0;
  PartitionTime time = {};
  std::uint32_t adoption = 0;  // the short_id() of the last state.adopt that the partition has used
  DeploymentStamp deployment = {};
  // In a later stage, the earliest upstream time that has an effect; 0: any; INT64_MAX: none.
  std::int64_t awaited_ms = 0;
  bool has_position_record = false;  // stored only without keys; `digest` does not include it
  bool is_unused = false;            // in a Topology: the partition has never folded a record
  bool is_emptied = false;           // it has had state, and has no key now
  bool is_kept_exact = false;  // in a copy: its owner writes a new one whenever it commits more
  // on_added_partitions=warn has accepted this input, beside keys for another partition count.
  bool is_count_accepted = false;
  unsigned ruled_out = 0;  // a bit for each of default_partitioners that did not place the input
  bool operator==(const CommittedState&) const = default;
};

// "fencepost:INPUT_ID:SNAPSHOTS_ID:KEYS:CHECKSUM:FLUSH:INPUT_PARTITIONS", and ":TIME" if it has
// one. If any further field is set, ":TIME:FORMAT:ADOPTION:NUMBER:OLDEST:SHAPE:AWAITED" follows,
// and then ":RECORDED:POSITION_RECORD:UNUSED:EMPTIED:EXACT:ACCEPTED:RULED_OUT", up to the last
// that is not 0.
std::string to_offset_metadata(const TopicIds& ids, const CommittedState& state);
// Nothing for the metadata of an earlier release or of another program.
std::optional<CommittedState> parse_committed_state(std::string_view metadata);

// The FORMAT of any offset's metadata, whatever its other fields mean; 0 without one.
std::int64_t parse_format(std::string_view metadata);

// The group's offset as the snapshots keep it. Unlike the group's, it cannot expire or be reset. By
// default it is written only with a change of state, so it can lag.
struct PositionCopy {
  std::int64_t offset = -1;
  std::int32_t leader_epoch = -1;
  std::string metadata = {};

  // "OFFSET:LEADER_EPOCH:METADATA"
  [[nodiscard]] std::string text() const;
  // Nothing for any other text, or if the metadata has no checksum.
  static std::optional<PositionCopy> parse(std::string_view text);
};

using client::is_recreated;

}  // namespace fencepost::fencing

// The records that a check feeds to a program and reads back.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "protocol/records/record_batch.h"
#include "protocol/topic_partition.h"

namespace fencepost::check {

using Nullable = std::optional<std::string>;

inline Nullable to_nullable(const protocol::OptionalBytes& bytes) {
  return bytes ? Nullable(bytes->text()) : std::nullopt;
}
inline protocol::OptionalBytes to_optional_bytes(const Nullable& text) {
  return text ? protocol::OptionalBytes(SharedBytes::copy_of(*text)) : std::nullopt;
}

// The part of a record that is compared.
struct Payload {
  Nullable key;
  Nullable value;
  auto operator<=>(const Payload&) const = default;
};

struct TopicRecord {
  TopicPartition partition;
  Payload payload;
  std::int64_t timestamp = 0;  // milliseconds
  std::int64_t offset = -1;    // -1 before it is written
  std::vector<protocol::RecordHeader> headers = {};
};
using RecordList = std::vector<TopicRecord>;

// Marks an input record that compaction removes. If the header has a value, the record's batch is
// removed too; otherwise an empty batch stays.
constexpr const char* superseded_header = "fencepost-superseded";
inline bool is_superseded(const protocol::Record& record) {
  return !record.headers.empty() && record.headers.back().key == superseded_header;
}

// Committed records by topic, sorted by partition and offset.
using Output = std::map<std::string, RecordList>;

// Stands for a topic in an Output, with a record for each line that --observe printed. No real
// topic can have this name.
constexpr const char* observed_topic = "(observed)";

}  // namespace fencepost::check

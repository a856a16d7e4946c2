#include "fencing/stored_positions.h"

#include <algorithm>

#include "protocol/base/text.h"

namespace fencepost::fencing {

namespace {

auto find_source_header(const protocol::Record& snapshot) {
  return std::ranges::find(snapshot.headers, source_header_name, &protocol::RecordHeader::key);
}

}  // namespace

protocol::RecordHeader source_header(std::int64_t offset, std::int32_t leader_epoch,
                                     std::string_view topic_id) {
  std::string text = std::to_string(offset);
  text.append(":").append(std::to_string(leader_epoch)).append(":").append(topic_id);
  return {std::string(source_header_name), SharedBytes::copy_of(text)};
}

bool has_source(const protocol::Record& snapshot) {
  return find_source_header(snapshot) != snapshot.headers.end();
}

Result<SnapshotSource> source_of(const protocol::Record& snapshot) {
  const auto header = find_source_header(snapshot);
  std::vector<std::string> fields;
  if (header != snapshot.headers.end() && header->value)
    fields = split_at(header->value->text(), ':');
  fields.resize(3);
  const auto offset = parse_number<std::int64_t>(fields[0]);
  const auto leader_epoch = parse_number<std::int32_t>(fields[1]);
  const std::optional<Uuid> topic_id = parse_uuid(fields[2]);
  if (!offset || *offset < -1 || *offset == INT64_MAX || !leader_epoch || !topic_id)
    return malformed("the snapshot at offset " + std::to_string(snapshot.offset) +
                     " has no valid " + std::string(source_header_name) + " header");
  return SnapshotSource{*offset, *leader_epoch, *topic_id};
}

std::string to_offset_metadata(const TopicIds& ids) {
  return "fencepost:" + to_string(ids.input) + ":" + to_string(ids.snapshots);
}

TopicIds parse_offset_metadata(std::string_view metadata) {
  const std::vector<std::string> fields = split_at(metadata, ':');
  if (fields.size() < 3 || fields[0] != "fencepost") return {};
  return {parse_uuid(fields[1]).value_or(Uuid()), parse_uuid(fields[2]).value_or(Uuid())};
}

}  // namespace fencepost::fencing

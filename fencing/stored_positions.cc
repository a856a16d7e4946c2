#include "fencing/stored_positions.h"

#include <xxhash.h>
#include <algorithm>
#include <array>
#include <charconv>

#include "protocol/base/text.h"

namespace fencepost::fencing {

namespace {

auto find_source_header(const protocol::Record& snapshot) {
  return std::ranges::find(snapshot.headers, source_header_name, &protocol::RecordHeader::key);
}

template <class Number>
void append_number(std::string& text, Number number) {
  std::array<char, 20> digits{};
  text.append(digits.data(),
              std::to_chars(digits.data(), digits.data() + digits.size(), number).ptr);
}

std::string checksum_text(std::uint64_t checksum) {
  std::array<std::uint8_t, sizeof checksum> bytes{};
  store_big_endian(bytes.data(), checksum);
  return to_hex(bytes);
}

std::optional<std::uint64_t> parse_checksum(const std::string& text) {
  std::uint64_t checksum = 0;
  const char* const end = text.data() + text.size();
  const std::from_chars_result parsed = std::from_chars(text.data(), end, checksum, 16);
  if (parsed.ec != std::errc() || parsed.ptr != end) return std::nullopt;
  return checksum;
}

}  // namespace

void format_source(std::string& text, std::int64_t offset, std::int32_t leader_epoch,
                   std::string_view topic_id) {
  text.clear();
  append_number(text, offset);
  text += ':';
  append_number(text, leader_epoch);
  text += ':';
  text += topic_id;
}

protocol::RecordHeader source_header(std::int64_t offset, std::int32_t leader_epoch,
                                     std::string_view topic_id) {
  std::string text;
  format_source(text, offset, leader_epoch, topic_id);
  return {std::string(source_header_name), SharedBytes::copy_of(text)};
}

bool has_source(const protocol::Record& snapshot) {
  return find_source_header(snapshot) != snapshot.headers.end();
}

bool is_reserved_snapshot(const protocol::Record& record) {
  const std::string_view key = record.key ? record.key->text() : std::string_view();
  return (key == position_key || key == takeover_probe_key || key == watermark_key) &&
         has_source(record);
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

std::string to_string(const StateDigest& digest) {
  return std::to_string(digest.keys) + (digest.keys == 1 ? " key" : " keys") + " with checksum " +
         checksum_text(digest.checksum);
}

StateDigest with_position_record(const StateDigest& digest) {
  const std::uint64_t key_hash = XXH3_64bits(position_key.data(), position_key.size());
  return {digest.keys + 1, digest.checksum + XXH3_64bits_withSeed("", 0, key_hash)};
}

std::string to_offset_metadata(const TopicIds& ids, const CommittedState& state) {
  const StateDigest& digest = state.digest;
  const std::string text = to_offset_metadata(ids) + ":" + std::to_string(digest.keys) + ":" +
                           checksum_text(digest.checksum) + ":" +
                           std::to_string(state.flush_number) + ":" +
                           std::to_string(state.input_partitions);
  const DeploymentStamp& stamp = state.deployment;
  std::string flags = state.ruled_out == 0 ? "" : ":" + std::to_string(state.ruled_out);
  for (const bool it :
       {state.is_count_accepted, state.is_kept_exact, state.is_emptied, state.is_unused,
        state.has_position_record && digest.keys == 0, stamp.is_recorded})
    if (it || !flags.empty()) flags.insert(0, it ? ":1" : ":0");
  if (state.adoption == 0 && stamp.number == 0 && state.awaited_ms == 0 && flags.empty())
    return state.time == PartitionTime() ? text : text + ":" + state.time.text();
  return text + ":" + state.time.text() + ":" + std::to_string(newest_format) + ":" +
         std::to_string(state.adoption) + ":" + std::to_string(stamp.number) + ":" +
         std::to_string(stamp.oldest) + ":" + stamp.shape + ":" + std::to_string(state.awaited_ms) +
         flags;
}

std::int64_t parse_format(std::string_view metadata) {
  const std::vector<std::string> fields = split_at(metadata, ':');
  if (fields.size() < 9 || fields[0] != "fencepost") return 0;
  return parse_number<std::int64_t>(fields[8]).value_or(0);
}

std::optional<CommittedState> parse_committed_state(std::string_view metadata) {
  std::vector<std::string> fields = split_at(metadata, ':');
  if (fields.size() < 7 || fields[0] != "fencepost") return std::nullopt;
  const auto keys = parse_number<std::int64_t>(fields[3]);
  const std::optional<std::uint64_t> checksum = parse_checksum(fields[4]);
  const auto flush_number = parse_number<std::int64_t>(fields[5]);
  const auto partitions = parse_number<std::int32_t>(fields[6]);
  if (!keys || !checksum || !flush_number || *flush_number == INT64_MAX || !partitions)
    return std::nullopt;
  fields.resize(21);
  StateDigest digest{*keys, *checksum};
  // Up to release 0.6.0, the digest includes the position record. Before 0.5.0, no flag says so.
  const StateDigest record = with_position_record({});
  const bool has_record = fields[15] == "1" || digest == record;
  if (has_record && digest.keys > 0)
    digest = {digest.keys - record.keys, digest.checksum - record.checksum};
  return CommittedState{
      digest,
      *flush_number,
      *partitions,
      PartitionTime::parse(fields[7]),
      parse_number<std::uint32_t>(fields[9]).value_or(0),
      {parse_number<std::int32_t>(fields[10]).value_or(0),
       parse_number<std::int32_t>(fields[11]).value_or(0), fields[12], fields[14] == "1"},
      parse_number<std::int64_t>(fields[13]).value_or(0),
      has_record,
      fields[16] == "1",
      fields[17] == "1",
      fields[18] == "1",
      fields[19] == "1",
      parse_number<unsigned>(fields[20]).value_or(0)};
}

std::string PositionCopy::text() const {
  return std::to_string(offset) + ":" + std::to_string(leader_epoch) + ":" + metadata;
}

std::optional<PositionCopy> PositionCopy::parse(std::string_view text) {
  const std::vector<std::string> fields = split_at(text, ':');
  if (fields.size() < 3) return std::nullopt;
  const auto next = parse_number<std::int64_t>(fields[0]);
  const auto epoch = parse_number<std::int32_t>(fields[1]);
  text.remove_prefix(fields[0].size() + fields[1].size() + 2);
  if (!next || *next < 0 || !epoch || !parse_committed_state(text)) return std::nullopt;
  return PositionCopy{*next, *epoch, std::string(text)};
}

}  // namespace fencepost::fencing

#include "minibroker/disk/metadata_snapshot.h"

#include <algorithm>
#include <charconv>

#include "minibroker/log/segment_scan.h"
#include "protocol/records/metadata_log.h"

namespace fencepost::minibroker {

using protocol::ControlType;
using protocol::RecordBatchView;
using protocol::SnapshotFooterRecord;
using protocol::SnapshotHeaderRecord;

namespace {

constexpr std::size_t offset_digits = 20;
constexpr std::size_t epoch_digits = 10;
constexpr std::size_t records_a_batch = 1024;  // as Kafka has them at most

std::string padded(std::int64_t number, std::size_t digits) {
  const std::string text = std::to_string(number);
  return std::string(digits - std::min(digits, text.size()), '0') + text;
}

// Batches one after another, as a log has them that begins at 0.
class SnapshotFile {
 public:
  SnapshotFile(std::int32_t epoch, std::int64_t timestamp) : timestamp_(timestamp) {
    options_.partition_leader_epoch = epoch;
  }

  template <class Marker>
  void add_marker(ControlType type, const Marker& marker) {
    protocol::Writer key;
    key.int16(0);
    key.int16(static_cast<std::int16_t>(type));
    const Result<Frame> value = protocol::Codec<Marker>::encode(marker, 0);
    CHECK(value.ok());
    options_.is_control_batch = true;
    add({{timestamp_, key.finish().flatten(), value->flatten()}});
    options_.is_control_batch = false;
  }
  void add(const std::vector<protocol::NewRecord>& records) {
    file_.append(protocol::build_batch(options_, records));
    options_.base_offset += static_cast<std::int64_t>(records.size());
  }
  SharedBytes finish() const { return file_.flatten(); }

 private:
  std::int64_t timestamp_;
  protocol::RecordBatchOptions options_;
  Frame file_;
};

bool is_marker(const RecordBatchView& batch, const protocol::Record& record, ControlType type) {
  if (!batch.header().is_control_batch() || !record.key) return false;
  protocol::Reader key(*record.key);
  key.skip(sizeof(std::int16_t));
  return key.int16() == static_cast<std::int16_t>(type) && !key.failed();
}

}  // namespace

std::string snapshot_name(const SnapshotId& id) {
  return padded(id.end_offset, offset_digits) + "-" + padded(id.epoch, epoch_digits) +
         ".checkpoint";
}

std::optional<SnapshotId> parse_snapshot_name(std::string_view name) {
  SnapshotId id;
  const char* const end = name.data() + name.size();
  const char* const dash = std::from_chars(name.data(), end, id.end_offset).ptr;
  if (dash != end) std::from_chars(dash + 1, end, id.epoch);
  if (name != snapshot_name(id)) return std::nullopt;
  return id;
}

SharedBytes write_metadata_snapshot(std::int32_t epoch, std::int64_t last_log_timestamp,
                                    std::int64_t now, const std::vector<SharedBytes>& values) {
  SnapshotFile file(epoch, now);
  file.add_marker(ControlType::snapshot_header, SnapshotHeaderRecord{0, last_log_timestamp, {}});
  std::vector<protocol::NewRecord> records;
  for (const SharedBytes& value : values) {
    records.push_back({now, std::nullopt, value});
    if (records.size() < records_a_batch && &value != &values.back()) continue;
    file.add(records);
    records.clear();
  }
  file.add_marker(ControlType::snapshot_footer, SnapshotFooterRecord{});
  return file.finish();
}

Result<std::vector<SharedBytes>> read_metadata_snapshot(const SharedBytes& file) {
  const SegmentScan scan = scan_segment(file, 0, false);
  if (!scan.problem.empty()) return malformed(scan.problem, scan.good_bytes);
  std::vector<SharedBytes> values;
  bool has_header = false;
  bool has_footer = false;
  for (const RecordBatchView& batch : scan.batches) {
    const Result<std::vector<protocol::Record>> records = batch.records();
    if (!records) return records.error();
    for (const protocol::Record& record : *records) {
      has_header |= record.offset == 0 && is_marker(batch, record, ControlType::snapshot_header);
      has_footer = is_marker(batch, record, ControlType::snapshot_footer);
      if (!batch.header().is_control_batch())
        values.push_back(record.value.value_or(SharedBytes()));
    }
  }
  if (!has_header) return malformed("the snapshot header is missing");
  if (!has_footer) return malformed("the snapshot footer is missing", file.size());
  return values;
}

}  // namespace fencepost::minibroker

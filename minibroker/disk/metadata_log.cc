#include "minibroker/disk/metadata_log.h"

#include <algorithm>
#include <limits>

#include "minibroker/base/internal_topics.h"
#include "minibroker/disk/metadata_snapshot.h"
#include "minibroker/log/log_recovery.h"
#include "minibroker/log/own_batches.h"

namespace fencepost::minibroker {

namespace {

std::string metadata_folder() {
  return to_string(TopicPartition{cluster_metadata_topic, 0});
}

// Kafka's id of the topic: the smallest one.
Uuid metadata_topic_id() {
  Uuid id;
  id.bytes.back() = 1;
  return id;
}

// One change of the metadata is one batch, however large. Nothing is kept that may be deleted.
LogSettings metadata_log_settings() {
  LogSettings settings;
  settings.cleanup.retention_bytes = 0;
  settings.rules.max_message_bytes = std::numeric_limits<std::int32_t>::max();
  settings.verifies_transactions = false;
  return settings;
}

Result<void> apply(MetadataReplay& replay, const SharedBytes& value, const std::string& path,
                   std::int64_t offset) {
  const Result<void> applied = replay.apply(value);
  if (applied.ok()) return {};
  Error error = applied.error();
  error.text = path + " cannot be replayed at offset " + std::to_string(offset) + ": " + error.text;
  return error;
}

Result<void> replay_log(MetadataReplay& replay, const PartitionLog& log, const std::string& folder,
                        std::int64_t from_offset) {
  for (std::size_t i = log.batches().find(from_offset); i < log.batches().size(); ++i) {
    const protocol::RecordBatchView batch = open_own(log.batches().bytes(i));
    if (batch.header().is_control_batch()) continue;
    const Result<std::vector<protocol::Record>> records = batch.records();
    if (!records) return records.error();
    for (const protocol::Record& record : *records)
      if (Result<void> applied =
              apply(replay, record.value.value_or(SharedBytes()), folder, record.offset);
          !applied)
        return applied;
  }
  return {};
}

Result<MetadataReplay> replay_snapshot(Storage& storage, const std::string& path) {
  const Result<SharedBytes> file = storage.read(path);
  if (!file) return file.error();
  const Result<std::vector<SharedBytes>> values = read_metadata_snapshot(*file);
  if (!values) {
    Error error = values.error();
    error.text = path + " is damaged: " + error.text;
    return error;
  }
  MetadataReplay replay;
  std::int64_t offset = 1;  // behind the header
  for (const SharedBytes& value : *values)
    if (Result<void> applied = apply(replay, value, path, offset++); !applied)
      return applied.error();
  return replay;
}

// Oldest first.
std::vector<SnapshotId> snapshots_in(Storage& storage, const std::string& folder) {
  std::vector<SnapshotId> ids;
  for (const std::string& name : storage.list(folder))
    if (const std::optional<SnapshotId> id = parse_snapshot_name(name)) ids.push_back(*id);
  return ids;
}

// What the log goes on from.
struct Beginning {
  SnapshotId id;  // of the newest snapshot that is whole, if there is one
  MetadataReplay replay;
  std::optional<Error> damage;  // of the newest, if that is not whole
};

Beginning read_beginning(Storage& storage, const std::string& folder,
                         std::vector<SnapshotId> snapshots, std::vector<std::string>& notes) {
  Beginning out;
  for (; !snapshots.empty(); snapshots.pop_back()) {
    Result<MetadataReplay> replay =
        replay_snapshot(storage, folder + "/" + snapshot_name(snapshots.back()));
    if (replay) {
      out.id = snapshots.back();
      out.replay = std::move(*replay);
      break;
    }
    notes.push_back(replay.error().text + "; falling back to older records");
    if (!out.damage) out.damage = replay.error();
  }
  return out;
}

}  // namespace

Result<MetadataLog> MetadataLog::open(Storage& storage, std::int64_t recovery_point,
                                      std::vector<std::string>& notes) {
  const std::string folder = metadata_folder();
  MetadataLog out{PartitionLog(metadata_log_settings())};
  out.written_.image = std::make_shared<const MetadataImage>();
  const std::vector<SnapshotId> snapshots = snapshots_in(storage, folder);
  if (recovery_point == 0 && snapshots.empty() && !has_segments(storage, folder)) return out;
  auto [start, replay, damage] = read_beginning(storage, folder, snapshots, notes);
  RecoveryRules rules;
  rules.log_start_offset = start.end_offset;
  rules.recovery_point = std::max(recovery_point, start.end_offset);
  Result<RecoveredLog> recovered = recover_log(storage, folder, metadata_log_settings(), rules);
  if (!recovered) return damage.value_or(recovered.error());
  notes.insert(notes.end(), recovered->notes.begin(), recovered->notes.end());
  out.log_ = std::move(recovered->log);
  out.files_ = std::move(recovered->files);
  if (Result<void> read = replay_log(replay, out.log_, folder, start.end_offset); !read)
    return read.error();
  out.written_ = replay.take();
  out.deleted_topics_ = replay.take_deleted_topics();
  constexpr std::int32_t epoch_max = std::numeric_limits<std::int32_t>::max();
  const std::int32_t epoch = std::max(start.epoch, out.log_.leader_epochs().latest().value_or(0));
  out.epoch_ = std::min(epoch, epoch_max - 1) + 1;
  out.broker_epoch_ = out.log_.log_end_offset();
  return out;
}

void MetadataLog::write(DurableMetadata now_known, const DirectoryIds& directory_ids, Instant now,
                        Storage& storage) {
  now_known.acl_ids = acl_ids_of(*now_known.image, written_.acl_ids);
  now_known.broker_epoch = broker_epoch_;
  const std::vector<SharedBytes> values = metadata_changes(written_, now_known, directory_ids);
  written_ = std::move(now_known);
  if (values.empty()) return;
  if (!files_) files_ = LogFiles::create(metadata_folder(), metadata_topic_id(), log_, storage);
  std::vector<protocol::NewRecord> records;
  for (const SharedBytes& value : values)
    records.push_back({to_timestamp(now), std::nullopt, value});
  const AppendOutcome appended = log_.append_as_leader(
      protocol::build_batch({}, records), AppendOrigin::coordinator, epoch_, no_guard, now);
  CHECK(appended.ok());
  log_.advance_high_watermark(log_.log_end_offset());
  files_->write(log_, storage);
}

bool MetadataLog::is_snapshot_due(Instant now) const {
  if (log_.batches().empty()) return false;
  const ClusterSettings& settings = *written_.image->settings;
  const std::int64_t interval_ms = to_milliseconds(settings.metadata_log_max_snapshot_interval);
  const std::int64_t age_ms = to_timestamp(now) - log_.batches().header(0).base_timestamp;
  return static_cast<std::int64_t>(log_.size_bytes()) >=
             settings.metadata_log_max_record_bytes_between_snapshots ||
         (interval_ms > 0 && age_ms >= interval_ms);
}

void MetadataLog::write_snapshot(const DirectoryIds& directory_ids, Instant now, Storage& storage) {
  const protocol::RecordBatchHeader& last = log_.batches().header(log_.batches().size() - 1);
  const SnapshotId id{log_.log_end_offset(), last.partition_leader_epoch};
  const std::vector<SnapshotId> older = snapshots_in(storage, metadata_folder());
  // No machine may end with a snapshot that is ahead of the log, nor without both.
  (void)storage.sync();
  storage.replace(
      metadata_folder() + "/" + snapshot_name(id),
      write_metadata_snapshot(id.epoch, last.max_timestamp, to_timestamp(now),
                              metadata_changes(MetadataReplay().take(), written_, directory_ids)));
  (void)storage.sync();
  for (const SnapshotId& it : older) storage.remove(metadata_folder() + "/" + snapshot_name(it));
  log_.delete_old_segments(now);
  files_->write(log_, storage);
}

void MetadataLog::close(Storage& storage) {
  if (files_) files_->close(log_, storage);
}

}  // namespace fencepost::minibroker

#include "minibroker/broker/log_maintenance.h"

#include <algorithm>

#include "minibroker/log/cleaner.h"

namespace fencepost::minibroker {

LogMaintenance::LogMaintenance(const ClusterSettings& settings)
    : start_(settings.start),
      first_retention_tick_(settings.start + settings.log_initial_task_delay),
      retention_interval_(settings.log_retention_check_interval),
      cleaner_interval_(settings.log_cleaner_backoff),
      time_of_day_offset_(settings.time_of_day_offset) {}

void LogMaintenance::change_settings(const ClusterSettings& settings) {
  retention_interval_ = settings.log_retention_check_interval;
  cleaner_interval_ = settings.log_cleaner_backoff;
  time_of_day_offset_ = settings.time_of_day_offset;
}

Instant LogMaintenance::retention_tick(Instant due) const {
  return beat_after(due - time_of_day_offset_, first_retention_tick_, retention_interval_);
}

Instant LogMaintenance::cleaner_tick(Instant due) const {
  return beat_after(due - time_of_day_offset_, start_, cleaner_interval_);
}

void LogMaintenance::set_tick(const TopicPartition& partition, Watched& watched,
                              std::optional<Instant> tick) {
  // One that comes too early costs a look; one that comes later is set again then.
  if (!tick || (watched.tick && *watched.tick <= *tick)) return;
  if (watched.tick) ticks_.erase({*watched.tick, partition});
  watched.tick = tick;
  ticks_.emplace(*tick, partition);
}

void LogMaintenance::on_changed(const TopicPartition& partition, const PartitionLog& log,
                                Instant now) {
  const CleanupRules& rules = log.settings().cleanup;
  const bool may_be_cleaned = rules.compacts && log.segments().all().size() >= 2;
  if (const auto due = log.deletion_due(now + time_of_day_offset_))
    // With both policies it is the cleaner that deletes.
    set_tick(partition, watched_[partition],
             rules.compacts ? cleaner_tick(*due) : retention_tick(*due));
  if (!may_be_cleaned) return;
  Watched& watched = watched_[partition];
  const std::size_t segment_count = log.segments().all().size();
  const std::int64_t stable_segment = log.segments().base_of(log.last_stable_offset());
  if (watched.segment_count == segment_count && watched.stable_segment == stable_segment) return;
  watched.segment_count = segment_count;
  watched.stable_segment = stable_segment;
  if (const auto due = cleaning_due(log, now + time_of_day_offset_))
    set_tick(partition, watched, cleaner_tick(*due));
}

void LogMaintenance::forget(const TopicPartition& partition) {
  const auto found = watched_.find(partition);
  if (found == watched_.end()) return;
  if (found->second.tick) ticks_.erase({*found->second.tick, partition});
  watched_.erase(found);
}

std::optional<Instant> LogMaintenance::next_deadline() const {
  if (ticks_.empty()) return std::nullopt;
  return ticks_.begin()->first;
}

std::vector<TopicPartition> LogMaintenance::take_due(Instant now) {
  std::vector<TopicPartition> due;
  while (!ticks_.empty() && ticks_.begin()->first <= now) {
    due.push_back(ticks_.begin()->second);
    forget(due.back());
  }
  return due;
}

bool LogMaintenance::work_on(PartitionLog& log, Instant now) {
  bool has_changed = log.delete_old_segments(now);
  const Cleanable cleanable = find_cleanable(log, now);
  if (has_to_be_cleaned(cleanable, log.settings().cleanup)) {
    clean(log, cleanable, now);
    has_changed = true;
  }
  return has_changed;
}

}  // namespace fencepost::minibroker

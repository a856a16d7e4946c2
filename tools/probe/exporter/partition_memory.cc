#include "tools/probe/exporter/partition_memory.h"

#include <algorithm>
#include <span>
#include <utility>

#include "client/admin/group_reading.h"

namespace fencepost::tools::txn {

namespace {

// An operator may reset the offsets, and then correct that once.
constexpr std::int64_t intended_rewinds_max = 2;

// What the samples of one check show.
struct OffsetMovement {
  bool has_advanced = false;  // beyond the furthest position
  bool has_risen = false;     // from one sample to the next
  RecordLoss loss;
};

OffsetMovement follow_offsets(std::span<const client::OffsetPoint> points, const CheckTime& time,
                              PartitionMemory& memory) {
  OffsetMovement movement;
  for (const client::OffsetPoint& it : points) {
    const std::int64_t offset = it.committed_offset;
    const std::int64_t before = std::exchange(memory.last_offset, offset);
    if (offset > it.high_watermark) continue;
    if (offset >= it.last_stable_offset) memory.caught_up_at = offset;
    // After auto.offset.reset, a client may commit the log start without processing anything.
    const bool is_reset = offset == memory.ledger.log_start_offset();
    const std::int64_t time_ms = time.now_ms - to_milliseconds(time.ended - it.time);
    movement.loss.add(
        memory.ledger.take_sample(memory.furthest, offset, it.log_start_offset, time_ms));
    if (offset < before) ++memory.rewinds;
    if (offset > before) movement.has_risen = true;
    if (offset <= memory.furthest) continue;
    // The log may also have grown past an offset that was outside it.
    if (!is_reset && offset != before) movement.has_advanced = true;
    memory.furthest = offset;
    memory.rewinds = 0;
  }
  return movement;
}

RecordLoss follow_invalid_offset(const GroupCheck& check, const client::PartitionLag& lag,
                                 const client::LogBounds& log, PartitionMemory& memory) {
  const bool has_members = check.description.has_members();
  RecordLoss loss;
  for (const client::OffsetPoint& it : check.points.at(lag.partition))
    loss.add(memory.invalid.take_sample(it, memory.furthest, has_members));
  if (has_members && lag.committed_offset > log.high_watermark + 1) memory.invalid.note_reader();
  // Where there never was an offset, only a critical finding says that the group owes the records.
  const StallSeverity least =
      memory.furthest >= 0 ? StallSeverity::warning : StallSeverity::critical;
  if (!lag.committed_offset && memory.waiting == Waiting::records && memory.stall.severity >= least)
    memory.note_vanished_offset();
  return loss;
}

// Whether every transaction that has ended since the previous check was aborted.
bool has_only_aborted(const PartitionMemory& memory, const GroupCheck& check,
                      const client::PartitionLag& lag) {
  const auto tail = check.aborted.find(lag.partition);
  return tail != check.aborted.end() && !tail->second.has_new_commit &&
         (memory.stable_end < 0 || tail->second.first_offset <= memory.stable_end);
}

// A consumer that fails on the last record was seen to be caught up before that record arrived.
bool may_commit_too_low(const PartitionMemory& memory, const GroupCheck& check,
                        const client::PartitionLag& lag) {
  return lag.has_one_record_left() && lag.committed_offset != memory.caught_up_at &&
         !check.lag.share && !memory.invalid.hides_records() &&
         reading_of(check.description) != client::GroupReading::former_members;
}

Waiting what_waits(const PartitionMemory& memory, const GroupCheck& check,
                   const client::PartitionLag& lag, const client::LogBounds& log) {
  if (lag.verdict == client::LagVerdict::abandoned) return Waiting::nothing;
  const std::int64_t offset = lag.committed_offset.value_or(memory.furthest);
  if (memory.invalid.hides_records()) return Waiting::records;
  // A running consumer that commits one offset too high still reads every record.
  if (offset == log.high_watermark + 1 && check.owners.contains(lag.partition))
    return Waiting::nothing;
  if (offset > log.high_watermark)
    return log.high_watermark > log.log_start_offset ? Waiting::records : Waiting::nothing;
  // The deletion of the waiting records is no progress.
  if (offset < log.log_start_offset && memory.waiting == Waiting::records &&
      memory.stall.severity == StallSeverity::critical)
    return Waiting::records;
  // Offsets above the last stable one are not read, and a single one may be a marker.
  if (lag.is_beyond_transaction && lag.behind_transaction > 0)
    return lag.counts.readable + lag.behind_transaction > 1 ? Waiting::records
                                                            : Waiting::unchecked_offsets;
  // Without an offset, the counts include what the group had read before its offset expired.
  const bool is_counted = !lag.read_failure && (lag.committed_offset || memory.furthest < 0);
  if (is_counted && lag.counts.readable > 0) return Waiting::records;
  if (!is_counted || lag.counts.is_estimate) {
    const std::int64_t unread =
        log.last_stable_offset - std::max({offset, memory.ledger.settled(), log.log_start_offset});
    // A single offset may be the marker of the last transaction that the group has read.
    if (unread > 1 && !is_counted) return Waiting::records;
    if (unread > 0)
      return memory.stall.since_ms < 0 ? Waiting::unchecked_offsets
                                       : std::max(memory.waiting, Waiting::unchecked_offsets);
  }
  return lag.behind_transaction > 0 ? Waiting::behind_transaction : Waiting::nothing;
}

StallCause stall_cause(const PartitionMemory& memory, const GroupCheck& check,
                       const client::PartitionLag& lag) {
  using client::LagVerdict;
  if (lag.verdict == LagVerdict::hanging_transaction) return StallCause::hanging_transaction;
  if (lag.verdict == LagVerdict::waiting_for_replicas) return StallCause::waiting_for_replicas;
  if (lag.verdict == LagVerdict::share_window_full) return StallCause::share_window_full;
  if (lag.verdict == LagVerdict::offset_out_of_range || memory.invalid.hides_records())
    return StallCause::offset_out_of_range;
  if (!lag.committed_offset && memory.furthest >= 0) return StallCause::offsets_expired;
  if (memory.rewinds > intended_rewinds_max) return StallCause::rewinding;
  if (check.aborted.contains(lag.partition)) return StallCause::only_aborts;
  if (memory.waiting == Waiting::behind_transaction || lag.is_blocked ||
      (lag.behind_transaction > 0 && !lag.is_beyond_transaction &&
       may_commit_too_low(memory, check, lag)))
    return StallCause::open_transaction;
  if (check.watch && check.watch->rebalances.is_rebalancing_repeatedly())
    return StallCause::rebalancing;
  if (lag.verdict == LagVerdict::no_member) return StallCause::no_member;
  return check.owners.contains(lag.partition) || lag.verdict == LagVerdict::behind
             ? StallCause::stuck
             : StallCause::unknown;
}

// A consumer that starts at the end of a log commits nothing until a record arrives, and one that
// uses assign() may want only some partitions.
bool should_have_offset(const PartitionMemory& memory, const GroupCheck& check,
                        const client::PartitionLag& lag, const client::LogBounds& log) {
  const client::GroupReading reading = reading_of(check.description);
  const bool has_grown = memory.stable_end >= 0 && log.last_stable_offset > memory.stable_end &&
                         !memory.ledger.has_counted_same_records(lag);
  return lag.committed_offset ||
         (has_grown && reading != client::GroupReading::manual_assignment) ||
         (reading == client::GroupReading::subscription &&
          lag.verdict == client::LagVerdict::no_member);
}

std::optional<StallCause> stall_excuse(const PartitionMemory& memory, const GroupCheck& check,
                                       const client::PartitionLag& lag, const TopicStanding& topic,
                                       const OffsetMovement& movement, const CheckTime& time) {
  if (topic.is_given_up && check.description.has_members()) return StallCause::unsubscribed;
  if (!topic.has_offsets || !memory.owes_offset) return StallCause::no_committed_offset;
  if (memory.rewinds > 0 && memory.rewinds <= intended_rewinds_max && movement.has_risen)
    return StallCause::replaying;
  if (memory.waiting == Waiting::unchecked_offsets) return StallCause::unchecked_lag;
  if (const auto tail = check.aborted.find(lag.partition);
      tail != check.aborted.end() && !tail->second.has_one_culprit() &&
      time.now_ms - tail->second.aborts.back().time_ms < time.stalled_after_ms)
    return StallCause::only_aborts;
  if (lag.behind_transaction == 0 && lag.verdict != client::LagVerdict::only_aborts &&
      may_commit_too_low(memory, check, lag))
    return StallCause::one_too_low;
  return std::nullopt;
}

}  // namespace

void Stall::extend(const CheckTime& time, StallCause found, std::optional<StallCause> excuse) {
  if (since_ms < 0 || since_ms > time.now_ms) since_ms = excused_ms = seen_ms = time.now_ms;
  // The previous check has to be late already, so a consumer gets time to return after an outage.
  if (excuse) {
    excused_ms = time.now_ms;
    if (length_ms() >= time.stalled_after_ms) severity = std::max(severity, StallSeverity::warning);
  } else if (seen_ms - excused_ms >= time.stalled_after_ms) {
    severity = StallSeverity::critical;
  }
  if (excuse || severity != StallSeverity::warning) cause = excuse.value_or(found);
  seen_ms = time.now_ms;
}

std::int64_t Stall::length_ms() const {
  return seen_ms - since_ms;
}

RecordLoss PartitionMemory::observe(const GroupCheck& check, const client::PartitionLag& lag,
                                    const TopicStanding& topic, const CheckTime& time) {
  if (!lag.bounds) return {};
  const client::LogBounds& log = *lag.bounds;
  const RecordLoss skipped = follow_invalid_offset(check, lag, log, *this);
  // After a truncation, the old offsets say nothing about the new records.
  if (log.high_watermark < std::max(furthest, ledger.settled())) {
    furthest = last_offset = stable_end = -1;
    ledger = {};
  }
  std::span<const client::OffsetPoint> points = check.points.at(lag.partition);
  if (stable_end < 0 && !points.empty()) points = points.last(1);
  OffsetMovement movement = follow_offsets(points, time, *this);
  movement.loss.add(skipped);
  if (points.empty()) ledger.take_sample(furthest, -1, log.log_start_offset, time.now_ms);
  if (!movement.has_advanced) movement.loss.add(ledger.give_up(furthest, time.now_ms));
  const bool is_abandoned = lag.verdict == client::LagVerdict::abandoned;
  const bool was_reading = owes_offset && topic.has_offsets;
  owes_offset = owes_offset || should_have_offset(*this, check, lag, log);
  if (lag.committed_offset <= log.high_watermark) ledger.take_counts(furthest, lag, log);
  if (may_commit_too_low(*this, check, lag)) ledger.doubt_counts();

  const Waiting before = waiting;
  const bool only_aborts = has_only_aborted(*this, check, lag);
  // A consumer also moves its offset past aborted records.
  const bool has_read = movement.has_advanced && (!only_aborts || before == Waiting::records);
  if (has_read && stable_end >= 0) stall = {};
  waiting = what_waits(*this, check, lag, log);
  if (waiting == Waiting::nothing) caught_up_at = lag.committed_offset.value_or(-1);
  // A producer in a restart loop pauses between its attempts. The pause keeps the stall as it is.
  const bool is_between_attempts = only_aborts && waiting == Waiting::nothing;
  const bool is_pausing = is_between_attempts && log.last_stable_offset == stable_end;
  if (is_between_attempts && (!is_pausing || time.now_ms - stall.seen_ms < time.stalled_after_ms))
    waiting = Waiting::behind_transaction;
  // Records wait for their consumer only from their transaction's commit on.
  const bool is_released = before == Waiting::behind_transaction && !only_aborts &&
                           log.last_stable_offset > std::max(stable_end, log.log_start_offset) &&
                           (waiting == before || stall.severity == StallSeverity::none);
  if (waiting == Waiting::nothing || is_released) stall = {};
  // What looked like a replay was the beginning of a loop, and needs no further check to recover.
  if (rewinds > intended_rewinds_max && stall.since_ms >= 0) {
    stall.excused_ms = stall.since_ms;
    stall.seen_ms = time.now_ms;
  }
  if (waiting == Waiting::nothing)
    rewinds = 0;
  else if (!is_pausing)
    stall.extend(time, stall_cause(*this, check, lag),
                 stall_excuse(*this, check, lag, topic, movement, time));
  // An earlier process may have seen records wait here before they were deleted.
  const bool is_overtaken = furthest >= 0 && furthest + 1 < log.log_start_offset && !is_abandoned;
  has_kept_up = has_kept_up || (waiting == Waiting::nothing && !is_overtaken) ||
                (has_read && stable_end >= 0 && furthest >= stable_end);
  stable_end = log.last_stable_offset;

  if (!was_reading || is_abandoned) return {};
  if (topic.is_given_up && stall.severity != StallSeverity::critical) movement.loss.is_sure = false;
  return movement.loss;
}

const char* stall_cause_code(StallCause cause) {
  switch (cause) {
    case StallCause::stuck:
      return "stuck";
    case StallCause::no_member:
      return "no_member";
    case StallCause::rewinding:
      return "rewinding";
    case StallCause::rebalancing:
      return "rebalancing";
    case StallCause::open_transaction:
      return "open_transaction";
    case StallCause::hanging_transaction:
      return "hanging_transaction";
    case StallCause::waiting_for_replicas:
      return "waiting_for_replicas";
    case StallCause::share_window_full:
      return "share_window_full";
    case StallCause::offset_out_of_range:
      return "offset_out_of_range";
    case StallCause::unsubscribed:
      return "unsubscribed";
    case StallCause::no_committed_offset:
      return "no_committed_offset";
    case StallCause::replaying:
      return "replaying";
    case StallCause::unchecked_lag:
      return "unchecked_lag";
    case StallCause::only_aborts:
      return "only_aborts";
    case StallCause::offsets_expired:
      return "offsets_expired";
    case StallCause::one_too_low:
      return "one_too_low";
    case StallCause::unknown:
      break;
  }
  return "unknown";
}

}  // namespace fencepost::tools::txn

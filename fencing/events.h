// What happens to a Processor or a takeover, as typed values. Code decides by these fields, and
// to_string() makes the log line or the error from them.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

namespace fencepost::fencing {

enum class EventCause {
  none,
  // Requests.
  group_failed,
  lookup_failed,
  fetch_failed,
  takeover_failed,
  // Takeovers.
  missing_snapshot_partition,
  open_transaction,  // in the snapshot partition
  unstable_offset,
  stale_leader,
  silent_leader,
  not_compacted,
  deleted_log_start,
  slow_recovery,  // longer than delete.retention.ms
  offset_behind,
  no_checksum,
  // Conditions of the SafetyPolicy.
  missing_offset,
  checksum_mismatch,
  recreated_input,
  recreated_snapshots,
  truncated_log,
  offset_out_of_range,
  added_partitions,
  // Bad records and timers.
  fold_failed,
  timer_failed,
  event_time_failed,
  write_refused,
  write_too_large,
  // Flushes.
  flush_failed,
  flush_fenced,
  flush_outcome_unknown,
  flushes_keep_failing,
  slow_flush,
  commit_hook_failed,
  timestamp_refused,
  // Input and time.
  slow_call,
  input_behind_transaction,
  input_behind_timers,
  slow_producer_clock,
  future_time,
  missing_times,
  wall_clock_step,
  late_records,
  slow_upstream,
  stray_watermark,
  unfit_topic,  // between two stages
  // Deployments.
  newer_format,
  newer_deployment,
  adopted_state,
  // A takeover follows the group past records that the snapshots lack, up to `offset`.
  offset_ahead,
  // Results that would be wrong or lost, and are not committed.
  misplaced_key,
  expired_output,
};

// What was done about the cause.
enum class EventAction {
  reported,
  stalled,
  failed,
  timed_out,   // by recovery_timeout
  refused,     // by the SafetyPolicy
  resumed,     // by the SafetyPolicy, at `offset`
  unverified,  // the partition was taken over without a confirmed checksum
  given_up,
  paused,
  skipped,
  dead_lettered,
  blocked,  // by RetryLater
};

struct ProcessorEvent {
  EventCause cause = EventCause::none;
  std::string detail = {};  // for people only
  EventAction action = EventAction::reported;
  std::int32_t partition = -1;  // -1: it concerns no single partition
  std::int64_t offset = -1;     // of a bad record, or where the input resumes or could
  std::int64_t timer_ms = 0;    // of a bad timer, which has no offset
  std::string key = {};         // of a bad record or timer
  std::string topic = {};       // the input that resumes, or the topic of a dead letter
};

using EventCallback = std::function<void(const ProcessorEvent&)>;

std::string to_string(const ProcessorEvent& event);

}  // namespace fencepost::fencing

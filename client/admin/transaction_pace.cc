#include "client/admin/transaction_pace.h"

#include <algorithm>
#include <limits>

namespace fencepost::client {

Pace PaceEvidence::pace() const {
  constexpr std::int64_t leader_change_ms = 15'000;  // can hold up any producer
  if (open_ms > timeout_ms) return Pace::overdue;
  // Nothing else would ever report a producer that has no timeout and writes without committing.
  constexpr std::int64_t endless_ms = 3'600'000;
  if (timeout_ms == std::numeric_limits<std::int32_t>::max() &&
      open_ms > std::max(endless_ms, 2 * schedule().longest_ms))
    return Pace::undetermined;
  if (has_written) return Pace::writing;
  if (schedule().count > 0 && idle_ms < 2 * schedule().longest_ms) return Pace::usual;
  // A few records may all have been written just before a periodic commit.
  const bool is_schedule_known = !read_failure && (own.count >= 3 || own.records >= 100);
  return is_schedule_known && idle_ms > leader_change_ms ? Pace::late : Pace::undetermined;
}

void CommitTimer::take(const protocol::RecordBatchView& batch, std::int64_t producer_id,
                       PaceEvidence& evidence) {
  const protocol::RecordBatchHeader& header = batch.header();
  if (!header.is_transactional()) return;
  std::int64_t& marker_ms = marker_ms_[header.producer_id];
  if (!header.is_control_batch()) {
    // A record may carry the time of an old event, whereas a marker has the broker's time.
    const Open first{std::max(header.max_timestamp, marker_ms)};
    open_.try_emplace(header.producer_id, first).first->second.records += header.record_count;
    return;
  }
  marker_ms = std::max<std::int64_t>(header.max_timestamp, 0);
  const auto ended = open_.extract(header.producer_id);
  const auto marker = protocol::read_marker(batch);
  if (!ended || !marker || !marker->has_value() || (*marker)->type != protocol::ControlType::commit)
    return;
  const std::int64_t took_ms = marker_ms - ended.mapped().began_ms;
  constexpr std::int64_t clock_skew_ms = 1000;
  if (took_ms < -clock_skew_ms || took_ms > evidence.timeout_ms) return;
  EarlierCommits& commits = header.producer_id == producer_id ? evidence.own : evidence.others;
  ++commits.count;
  commits.records += ended.mapped().records;
  commits.longest_ms =
      std::max(commits.longest_ms, std::min(marker_ms, idle_since_ms_) - ended.mapped().began_ms);
}

}  // namespace fencepost::client

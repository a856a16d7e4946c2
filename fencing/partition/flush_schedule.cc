#include "fencing/partition/flush_schedule.h"

#include <algorithm>

namespace fencepost::fencing {

void FlushSchedule::begin(const TakenOver& taken, Instant now) {
  const CommittedState stored =
      parse_committed_state(taken.offset_metadata).value_or(CommittedState());
  last_ = {input_.position(), now, stored.input_partitions, false, taken.position.offset,
           stored.awaited_ms};
  is_requested_ = taken.verdict.needs_commit || steps_.has_work() || topics_.needs_commit(stored);
}

Instant FlushSchedule::flush_time() const {
  if (steps_.has_work()) return first_step_at_ + options_.flush.interval;
  const bool has_grown =
      last_.input_partitions > 0 && last_.input_partitions < topics_.input_partitions();
  if (has_grown) return last_.time;
  // The upstream stages send only what they know to be awaited.
  const std::int64_t awaited_ms = steps_.awaited_ms();
  if (awaited_ms < last_.awaited_ms) return last_.time + options_.flush.interval;
  Duration keep_alive = topics_.keep_alive_interval();
  // For a downstream partition that is new, or has started at the end of its log.
  if (options_.time.has_downstream()) keep_alive = std::min(keep_alive, TopicWatch::interval);
  const bool has_news =
      input_.position() != last_.position || last_.is_offset_owed || awaited_ms != last_.awaited_ms;
  return last_.time +
         (has_news ? std::min(options_.flush.offset_interval, keep_alive) : keep_alive);
}

}  // namespace fencepost::fencing

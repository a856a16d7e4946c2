#include "fencing/health/status_board.h"

namespace fencepost::fencing {

void StatusBoard::post(const Row& row) {
  constexpr std::int64_t growth_bytes = 1 << 20;
  std::unique_lock lock(mutex_);
  Row& posted = rows_[row.status.partition];
  state_bytes_ += row.status.state_bytes - posted.status.state_bytes;
  peak_state_bytes_ = std::max(peak_state_bytes_, state_bytes_);
  posted = row;
  watched_state_bytes_ = std::min(watched_state_bytes_, state_bytes_);
  if (!on_growth_ || state_bytes_ < watched_state_bytes_ + growth_bytes) return;
  watched_state_bytes_ = state_bytes_;
  lock.unlock();
  on_growth_();
}

bool StatusBoard::has_state_shrunk() {
  constexpr std::int64_t lost_bytes_min = 8 << 20;
  const std::scoped_lock lock(mutex_);
  if (peak_state_bytes_ - state_bytes_ < std::max(peak_state_bytes_ / 4, lost_bytes_min))
    return false;
  peak_state_bytes_ = state_bytes_;
  return true;
}

void StatusBoard::begin_call(const Call& call) {
  const std::scoped_lock lock(mutex_);
  calls_[call.partition] = call;
}

void StatusBoard::end_call(std::int32_t partition) {
  const std::scoped_lock lock(mutex_);
  calls_.erase(partition);
}

void StatusBoard::set_workers(int count) {
  const std::scoped_lock lock(mutex_);
  workers_ = count;
}

bool StatusBoard::has_call_before(Instant time) const {
  const std::scoped_lock lock(mutex_);
  return std::ranges::any_of(calls_, [time](const auto& it) { return it.second.since < time; });
}

void StatusBoard::remove(std::int32_t partition) {
  const std::scoped_lock lock(mutex_);
  state_bytes_ -= rows_[partition].status.state_bytes;
  rows_.erase(partition);
}

void StatusBoard::set_phase(ProcessorPhase phase, std::optional<Instant> stalls_at) {
  const std::scoped_lock lock(mutex_);
  if (phase != phase_ || phase == ProcessorPhase::starting) stalls_at_ = stalls_at;
  phase_ = phase;
}

void StatusBoard::set_error(std::string text) {
  const std::scoped_lock lock(mutex_);
  last_error_ = std::move(text);
}

ProcessorStatus StatusBoard::read(Instant now) const {
  const std::scoped_lock lock(mutex_);
  ProcessorStatus status{phase_, {}, last_error_};
  if (stalls_at_ && now >= *stalls_at_) status.phase = ProcessorPhase::stalled;
  std::map<std::int32_t, Call> stuck = calls_;
  std::erase_if(stuck, [now](const auto& it) { return now < it.second.since + stall_time; });
  const bool are_all_stuck = std::ssize(stuck) >= workers_;
  for (const auto& [partition, row] : rows_) {
    PartitionStatus& shown = status.partitions.emplace_back(row.status);
    if (shown.phase != PartitionPhase::recovering && shown.phase != PartitionPhase::running)
      continue;
    if (are_all_stuck || stuck.contains(partition)) {
      const Call& call = stuck.contains(partition) ? stuck.at(partition) : stuck.begin()->second;
      shown.phase = PartitionPhase::stalled;
      shown.last_cause = EventCause::slow_call;
      shown.last_error = std::string(call.name) + " of partition " +
                         std::to_string(call.partition) + " has blocked " +
                         (are_all_stuck ? "all partitions" : "it") + " for " +
                         std::to_string(to_milliseconds(now - call.since)) + " ms";
    } else if (row.stalls_at && now >= *row.stalls_at) {
      shown.phase = PartitionPhase::stalled;
      if (row.has_new_error) continue;
      shown.last_cause = EventCause::none;
      shown.last_error = "still waiting for " + std::string(row.awaited) +
                         (last_error_.empty() ? "" : "; the client last warned: " + last_error_);
    } else if (!row.flush_failure.empty()) {
      shown.phase = PartitionPhase::stalled;
      shown.last_cause = EventCause::flushes_keep_failing;
      shown.last_error = row.flush_failure;
    }
  }
  return status;
}

}  // namespace fencepost::fencing

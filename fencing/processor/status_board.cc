#include "fencing/processor/status_board.h"

namespace fencepost::fencing {

void StatusBoard::post(const Row& row) {
  const std::scoped_lock lock(mutex_);
  rows_[row.status.partition] = row;
}

void StatusBoard::set_call(std::optional<Call> call) {
  const std::scoped_lock lock(mutex_);
  call_ = call;
}

void StatusBoard::remove(std::int32_t partition) {
  const std::scoped_lock lock(mutex_);
  rows_.erase(partition);
}

void StatusBoard::set_phase(ProcessorPhase phase, std::optional<Instant> stalls_at) {
  const std::scoped_lock lock(mutex_);
  if (phase != phase_) stalls_at_ = stalls_at;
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
  for (const auto& [partition, row] : rows_) {
    PartitionStatus& shown = status.partitions.emplace_back(row.status);
    if (shown.phase != PartitionPhase::recovering && shown.phase != PartitionPhase::running)
      continue;
    if (call_ && now >= call_->since + stall_time) {
      shown.phase = PartitionPhase::stalled;
      shown.last_cause = EventCause::slow_call;
      shown.last_error = std::string(call_->name) + " of partition " +
                         std::to_string(call_->partition) + " has blocked all partitions for " +
                         std::to_string(to_milliseconds(now - call_->since)) + " ms";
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

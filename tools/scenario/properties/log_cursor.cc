#include "tools/scenario/properties/log_cursor.h"

#include <algorithm>

namespace fencepost::scenario {

using minibroker::BatchState;
using minibroker::BatchSummary;
using minibroker::PartitionState;

bool LogCursor::is_outdated(const PartitionState& partition) const {
  if (count_ == 0) return false;
  return partition.leader_epoch != leader_epoch_ || partition.batches.size() < size_ ||
         partition.batches[size_ - 1].base_offset != last_base_offset_ ||
         partition.last_stable_offset < last_stable_offset_;
}

LogCursor::Batches LogCursor::read(const PartitionState& partition, std::int64_t end) {
  const Batches rest = unread(partition);
  const Batches taken(rest.begin(),
                      std::ranges::lower_bound(rest, end, {}, &BatchSummary::base_offset));
  count_ += taken.size();
  size_ = partition.batches.size();
  if (size_ != 0) last_base_offset_ = partition.batches.back().base_offset;
  last_stable_offset_ = partition.last_stable_offset;
  leader_epoch_ = partition.leader_epoch;
  return taken;
}

LogCursor::Batches LogCursor::read_stable(const PartitionState& partition) {
  for (const BatchSummary& batch : unread(partition))
    if (batch.state == BatchState::open || batch.last_offset >= partition.last_stable_offset)
      return read(partition, batch.base_offset);
  return read(partition);
}

const BatchSummary* find_batch(const PartitionState& partition, std::int64_t base_offset) {
  const auto at =
      std::ranges::lower_bound(partition.batches, base_offset, {}, &BatchSummary::base_offset);
  return at != partition.batches.end() && at->base_offset == base_offset ? &*at : nullptr;
}

bool is_committed_data(const BatchSummary& batch) {
  return batch.state == BatchState::plain || batch.state == BatchState::committed;
}

}  // namespace fencepost::scenario

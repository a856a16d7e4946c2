#include "minibroker/group/offsets/offsets.h"

#include <algorithm>
#include <optional>

#include "minibroker/base/scala_order.h"
#include "minibroker/group/offsets/rejected_offsets.h"

namespace fencepost::minibroker {

const StoredOffset* GroupOffsets::find(const TopicPartition& partition) const {
  const auto found = committed_.find(partition);
  return found == committed_.end() ? nullptr : &found->second;
}

bool GroupOffsets::has_pending(const TopicPartition& partition) const {
  return std::any_of(pending_.begin(), pending_.end(),
                     [&](const auto& producer) { return producer.second.count(partition) > 0; });
}

std::set<TopicPartition> GroupOffsets::partitions() const {
  std::set<TopicPartition> all;
  for (const auto& [partition, offset] : committed_) all.insert(partition);
  for (const auto& [producer_id, staged] : pending_)
    for (const auto& [partition, offset] : staged) all.insert(partition);
  return all;
}

void GroupOffsets::commit(const TopicPartition& partition, StoredOffset offset) {
  unstage(plain_committer, partition);
  committed_[partition] = std::move(offset);
}

void GroupOffsets::stage(std::int64_t producer_id, const TopicPartition& partition,
                         StoredOffset offset) {
  pending_[producer_id][partition] = std::move(offset);
}

void GroupOffsets::unstage(std::int64_t producer_id, const TopicPartition& partition) {
  const auto found = pending_.find(producer_id);
  if (found == pending_.end()) return;
  found->second.erase(partition);
  if (found->second.empty()) pending_.erase(found);
}

void GroupOffsets::end_transaction(std::int64_t producer_id, bool is_commit) {
  const auto found = pending_.find(producer_id);
  if (found == pending_.end()) return;
  const ByPartition staged = std::move(found->second);
  pending_.erase(found);
  if (!is_commit) return;
  // Kafka fails at the first offset that was never written, and loses those after it.
  std::optional<std::pair<std::uint32_t, std::int32_t>> fails_at;
  for (const auto& [partition, offset] : staged)
    if (offset.record_offset == never_written &&
        (!fails_at || scala_map_position(partition) < *fails_at))
      fails_at = scala_map_position(partition);
  for (const auto& [partition, offset] : staged) {
    if (fails_at && scala_map_position(partition) >= *fails_at) continue;
    const StoredOffset* current = find(partition);
    if (current == nullptr || offset.record_offset > current->record_offset)
      committed_[partition] = offset;
  }
}

void GroupOffsets::remove(const TopicPartition& partition) {
  committed_.erase(partition);
  for (auto& [producer_id, staged] : pending_) staged.erase(partition);
}

void GroupOffsets::forget_emptied_transactions() {
  std::erase_if(pending_, [](const auto& producer) { return producer.second.empty(); });
}

}  // namespace fencepost::minibroker

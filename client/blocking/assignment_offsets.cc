// Which offsets of an Assignment are committed.
#include <algorithm>

#include "client/blocking/assignment.h"

namespace fencepost::client {

std::vector<CommittedOffset> Assignment::delivered_positions(bool only_moved) {
  std::vector<CommittedOffset> offsets;
  for (const auto& [id, partition] : partitions_) {
    follow_topic(*partition);
    const std::int64_t position = partition->stream.position();
    const Checkpoint::Work work = partition->checkpoint->state().work;
    if (partition->start == Start::known && (!only_moved || position != partition->committed))
      offsets.push_back({id, position, partition->stream.leader_epoch(), {}, partition->topic_id});
    else if (work.is_uncommitted() && partition->start != Start::known)
      offsets.push_back({id, work.end, -1, {}, partition->delivered_topic_id});
  }
  return offsets;
}

std::vector<CommittedOffset> Assignment::positions(bool only_moved) {
  std::vector<CommittedOffset> offsets;
  if (!settings_.commits_stored_offsets) {
    offsets = delivered_positions(only_moved);
    std::erase_if(offsets, [this](auto& it) { return find(it.partition)->start != Start::known; });
    return offsets;
  }
  for (const auto& [id, partition] : partitions_) {
    follow_topic(*partition);
    const std::optional<CommittedOffset>& it = partition->stored;
    const bool is_of_this_topic =
        it && (it->topic_id.is_zero() || it->topic_id == partition->topic_id);
    if (is_of_this_topic && (!only_moved || it->offset != partition->committed))
      offsets.push_back(*it);
  }
  return offsets;
}

bool Assignment::has_open_batch() const {
  return std::ranges::any_of(partitions_, [this](const auto& it) {
    const Partition& partition = *it.second;
    const Checkpoint::Work work = partition.checkpoint->state().work;
    const bool is_stored = settings_.commits_stored_offsets && partition.stored &&
                           !partition.is_stored_before_seek && partition.stored->offset >= work.end;
    return partition.batch_number == batch_number_ && work.is_uncommitted() && !is_stored;
  });
}

// A stored offset, or a commit within the batch, says how far the application has got.
std::vector<CommittedOffset> Assignment::finished_part(std::vector<CommittedOffset> offsets,
                                                       bool is_explicit) const {
  for (CommittedOffset& offset : offsets) {
    const Partition* partition = find(offset.partition);
    if (partition == nullptr) continue;
    if (is_explicit) loops_->note_offset(*partition->checkpoint, offset.offset);
    Checkpoint::Position limit{
        loops_->first_unfinished(*partition->checkpoint).value_or(INT64_MAX)};
    if (!is_explicit && !settings_.commits_stored_offsets &&
        partition->batch_number == batch_number_) {
      Checkpoint::Position open = partition->batch_start;
      if (partition->commit_floor > open.offset) open = {partition->commit_floor};
      if (open.offset <= limit.offset) limit = open;
    }
    if (offset.offset <= limit.offset) continue;
    offset.offset = limit.offset;
    offset.leader_epoch = limit.leader_epoch;
  }
  return offsets;
}

// A transaction refuses a consumer that commits automatically, so claimed records have no output.
std::vector<CommittedOffset> Assignment::automatic_offsets() {
  std::vector<CommittedOffset> offsets = finished_part(positions(false), false);
  std::erase_if(offsets, [this](const CommittedOffset& it) {
    const Partition& partition = *find(it.partition);
    const bool is_floor_unknown = partition.start == Start::committed;
    return is_floor_unknown || it.offset < partition.commit_floor ||
           partition.checkpoint->state().is_claimed;
  });
  return offsets;
}

// An offset that was stored before a seek must not take back what the seek has allowed.
void Assignment::note_committing(const CommittedOffset& offset) const {
  Partition* partition = find(offset.partition);
  if (partition == nullptr ||
      (!offset.topic_id.is_zero() && offset.topic_id != partition->topic_id))
    return;
  if (partition->is_stored_before_seek && partition->stored == offset) return;
  partition->commit_floor = std::max(partition->commit_floor, offset.offset);
  partition->checkpoint->note_finished(offset.offset);
}

void Assignment::note_committed(const std::vector<CommittedOffset>& offsets) {
  for (const CommittedOffset& it : offsets) {
    Partition* partition = find(it.partition);
    stranded_.erase(it.partition);
    if (partition == nullptr) continue;
    if (partition->topic_id == it.topic_id)
      partition->committed = it.offset;
    else if (!it.topic_id.is_zero())
      continue;
    partition->checkpoint->note_commit({it.offset, it.leader_epoch});
  }
}

void Assignment::forget_offsets(Partition& partition) {
  if (partition.checkpoint->state().work.is_uncommitted()) orphaned_ = partition.stream.partition();
  partition.checkpoint = std::make_shared<Checkpoint>();
  partition.progress = {};
  partition.batch_number = 0;
  partition.first_end.reset();
  partition.committed = partition.commit_floor = partition.rewound_end = -1;
}

}  // namespace fencepost::client

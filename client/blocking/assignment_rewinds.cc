// How an Assignment delivers uncommitted records again: after an abort, after a loop that was left
// early, and after a rebalance in which auto.offset.reset=latest would skip them.
#include <algorithm>

#include "client/blocking/assignment.h"

namespace fencepost::client {

void Assignment::note_position(Partition& partition) const {
  const PartitionStream& stream = partition.stream;
  if (partition.start == Start::known)
    partition.checkpoint->note_position({stream.position(), stream.leader_epoch()}, runtime_.now());
}

void Assignment::claim() {
  is_transactional_ = true;
  for (const auto& [id, partition] : partitions_) partition->checkpoint->claim();
}

bool Assignment::has_uncommitted() const {
  return orphaned_ || std::ranges::any_of(partitions_, [](const auto& it) {
           return it.second->checkpoint->state().work.is_uncommitted();
         });
}

void Assignment::rewind(bool is_aborted) {
  ++interruptions_;
  has_rewound_ = true;
  if (has_uncommitted()) resumed_at_ = UINT64_MAX;
  orphaned_.reset();
  for (const auto& [id, partition] : partitions_) rewind(*partition, is_aborted);
}

void Assignment::rewind(Partition& partition, bool is_aborted) {
  note_position(partition);
  const Checkpoint::Work work = partition.checkpoint->state().work;
  const bool is_repeated = work.is_uncommitted() && work.resume.offset < partition.rewound_end;
  if (work.is_uncommitted()) partition.rewound_end = std::max(partition.rewound_end, work.end);
  partition.stored.reset();
  if (is_aborted) partition.checkpoint->note_abort();
  const Checkpoint::Position resume = partition.checkpoint->rewind(is_subscribed_);
  if (resume.offset == Checkpoint::nowhere || partition.start == Start::committed ||
      stranded_.contains(partition.stream.partition()))
    move(partition, Start::committed);
  else
    go_to(partition, resume);
  // A loop that keeps aborting never reaches the check in a commit, and would miss an operator's
  // reset. The lookup waits for the poll, so that position() and seek() work as after any abort.
  if (!is_subscribed_ && is_repeated && resume.offset == work.resume.offset)
    stuck_.emplace_back(partitions_.at(partition.stream.partition()), partition.moves);
}

void Assignment::return_to_unfinished() {
  const LoopLog::Partitions unfinished = loops_->take_left();
  if (unfinished.empty()) return;
  std::string first;
  for (const auto& [id, partition] : partitions_) {
    const auto found = unfinished.find(partition->checkpoint.get());
    if (found == unfinished.end() || follow_topic(*partition)) continue;
    const auto [offset, is_in_hand, has_failed] = found->second;
    partition->checkpoint->note_unfinished(offset);
    partition->rewound_end = std::max(partition->rewound_end, offset + 1);
    move(*partition, Start::known, offset);
    if (is_in_hand || first.empty())
      first = "offset " + std::to_string(offset) + " of " + to_string(id);
    if (!is_in_hand || std::exchange(partition->progress.left_at, offset) != offset) continue;
    // A record that keeps failing must neither flood the broker nor starve the other partitions.
    partition->not_before = runtime_.now() + settings_.membership.retry_backoff;
    // Otherwise the program may well have handled it each time.
    if (!has_failed)
      refusal_ = wrong_call("a loop has twice left its batch at " + first,
                            "seek to that record to get it again, or past it if it is finished; if "
                            "the whole batch is, call Batch::skip_rest()");
  }
  if (!first.empty())
    runtime_.cluster().warn("unfinished batch",
                            "a loop has left its batch at " + first +
                                ", so the records from there on come again; to skip a bad record, "
                                "catch inside the loop, and to drop the rest, call "
                                "Batch::skip_rest()",
                            WarningCause::unfinished_batch);
}

void Assignment::note_poll() {
  finish_batch();
  last_poll_ = runtime_.host().event_number();
  resumed_at_ = std::min(resumed_at_, last_poll_);
  // Without a commit of its own to come, the application may keep a batch and search it.
  if (settings_.auto_commit_interval || settings_.membership.member.group_id.empty())
    loops_->finish_batches(last_poll_);
  for (const auto& [partition, moves] : std::exchange(stuck_, {}))
    if (partition->moves == moves && !partition->is_paused &&
        !partition->checkpoint->state().staged)
      move(*partition, Start::committed);
}

// A partition that is there already keeps what it has fetched.
void Assignment::go_to(Partition& partition, Checkpoint::Position position) {
  if (position.offset < 0) {
    move(partition, position.offset == earliest_timestamp ? Start::earliest : Start::latest);
    partition.is_sought = true;
  } else if (partition.start != Start::known || partition.stream.position() != position.offset) {
    move(partition, Start::known, position.offset, position.leader_epoch);
  }
}

void Assignment::note_departure(Partition& partition) {
  review_progress(partition);
  const Checkpoint::State state = partition.checkpoint->state();
  const std::optional<std::int64_t> group_offset = partition.checkpoint->lagging_group_offset();
  const Checkpoint::Position& resume = state.work.resume;
  if (settings_.offset_reset != OffsetReset::latest || !is_subscribed_ || !group_offset ||
      (!state.work.is_uncommitted() && resume.offset >= partition.rewound_end))
    return;
  const TopicPartition& id = partition.stream.partition();
  stranded_.try_emplace(id,
                        Stranded{{id, resume.offset, resume.leader_epoch, {}, partition.topic_id},
                                 *group_offset,
                                 state.staged.has_value()});
}

// A plain commit would replace an offset that an open transaction has staged.
std::vector<CommittedOffset> Assignment::handover_offsets(
    const std::vector<TopicPartition>& revoked) const {
  std::vector<CommittedOffset> offsets;
  for (const TopicPartition& id : revoked)
    if (const auto it = stranded_.find(id);
        is_transactional_ && it != stranded_.end() && !it->second.is_staged)
      offsets.push_back(it->second.resume);
  return offsets;
}

// Until it rewinds or joins a transaction, a consumer may well want only the newest records.
void Assignment::recover_stranded(Partition& partition, std::int64_t group_offset) {
  const auto found = stranded_.find(partition.stream.partition());
  if (found == stranded_.end()) return;
  const Stranded& it = found->second;
  if (it.group_offset == group_offset && it.resume.topic_id == partition.topic_id) {
    if (!is_transactional_ && !has_rewound_) return;
    partition.rewound_end = std::max(partition.rewound_end, it.resume.offset + 1);
    go_to(partition, {it.resume.offset, it.resume.leader_epoch});
    partition.checkpoint->note_reset(it.resume.offset);
  }
  stranded_.erase(found);
}

void Assignment::warn_of_stranded() {
  if (!is_transactional_) return;
  std::string starts;
  for (auto& [id, it] : stranded_)
    if (it.group_offset < 0 && !partitions_.contains(id) && !std::exchange(it.is_reported, true))
      starts += (starts.empty() ? "" : ", ") + to_string(id) + " from offset " +
                std::to_string(it.resume.offset);
  if (starts.empty()) return;
  runtime_.cluster().warn(
      "stranded records",
      "partitions were taken away before the group's first commit, so with "
      "auto.offset.reset=latest another member would skip the polled records of " +
          starts,
      WarningCause::offset_reset);
}

}  // namespace fencepost::client

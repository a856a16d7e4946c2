#include "client/blocking/assignment.h"

#include <algorithm>
#include <utility>

#include "client/blocking/statuses.h"
#include "client/routing/retry.h"

namespace fencepost::client {

using protocol::ErrorCode;

Assignment::Assignment(Runtime& runtime)
    : runtime_(runtime),
      settings_(runtime.settings().receiver),
      fetcher_(runtime.executor(), runtime.cluster(), settings_.fetcher),
      lister_(runtime.cluster(), settings_.fetcher.isolation_level),
      group_(runtime.cluster(), settings_.membership.member) {}

void Assignment::add(const std::vector<TopicPartition>& partitions, bool is_subscribed) {
  is_subscribed_ = is_subscribed;
  for (const TopicPartition& id : partitions) {
    Pointer& partition = partitions_[id];
    if (partition != nullptr) continue;
    if (!is_subscribed) runtime_.note_use(id.topic);
    partition = std::make_shared<Partition>(fetcher_, id, runtime_.executor());
    runtime_.spawn(watch(partition));
  }
}

void Assignment::remove(const std::vector<TopicPartition>& partitions) {
  for (const TopicPartition& id : partitions) {
    Partition* partition = find(id);
    if (partition == nullptr) continue;
    partition->is_removed = true;
    note_departure(*partition);
    forget_offsets(*partition);
    move(*partition, Start::committed);
    partitions_.erase(id);
  }
  std::erase_if(ready_, [](const Pointer& it) { return it->is_removed; });
}

std::vector<TopicPartition> Assignment::partitions() const {
  std::vector<TopicPartition> all;
  all.reserve(partitions_.size());
  for (const auto& [id, partition] : partitions_) all.push_back(id);
  return all;
}

Assignment::Partition* Assignment::find(const TopicPartition& partition) const {
  const auto found = partitions_.find(partition);
  return found == partitions_.end() ? nullptr : found->second.get();
}

void Assignment::move(Partition& partition, Start start, std::int64_t offset,
                      std::int32_t leader_epoch) {
  ++partition.moves;
  partition.reported_end = -1;
  partition.start = start;
  partition.out_of_range.reset();
  partition.is_ready = partition.is_sought = partition.needs_confirmation = false;
  partition.problem = {};
  partition.not_before = {};
  partition.stream.suspend();
  // A committed offset may be older than the topic, so its epoch says nothing against the leader.
  partition.stream.expect_topic({});
  if (start != Start::committed) partition.first_end.reset();
  if (start == Start::known) partition.stream.seek(offset, leader_epoch);
  if (partition.is_paused) partition.stream.suspend();
  partition.stream.wake();
  partition.changed.set();
}

Failure Assignment::seek(Partition& partition, Start start, std::int64_t offset, bool is_replay) {
  follow_topic(partition);
  review_progress(partition);
  const TopicPartition& id = partition.stream.partition();
  const auto passed = partition.checkpoint->passed_commit(std::max<std::int64_t>(offset, 0));
  if (passed && is_transactional_ && !is_replay && start != Start::latest) {
    refusal_ = seek_behind_commit(id, *passed);
    runtime_.cluster().warn("seek", status_of(refusal_).text, WarningCause::transaction);
    return refusal_;
  }
  if (is_replay) refusal_.reset();
  const Checkpoint::Work work = partition.checkpoint->state().work;
  if (is_transactional_ && work.has_polled && !work.is_uncommitted() && offset > work.resume.offset)
    runtime_.cluster().warn("skip",
                            "a seek skips aborted records of " + to_string(id) +
                                "; another abort before the next commit brings them back",
                            WarningCause::transaction);
  move(partition, start, offset);
  const std::int64_t end = start == Start::earliest ? earliest_timestamp : latest_timestamp;
  partition.checkpoint->note_seek(start == Start::known ? offset : end, is_replay);
  loops_->note_seek(*partition.checkpoint);
  // A replay of deleted records continues at the log start.
  partition.rewound_end = is_replay ? offset + 1 : -1;
  stranded_.erase(id);
  if (start == Start::known) partition.commit_floor = std::min(partition.commit_floor, offset);
  partition.is_sought = partition.is_stored_before_seek = true;
  partition.sought_at = runtime_.now();
  return {};
}

void Assignment::set_paused(Partition& partition, bool is_paused) {
  if (std::exchange(partition.is_paused, is_paused) == is_paused) return;
  partition.problem = {};
  partition.is_ready = false;
  partition.changed.set();
  if (partition.start != Start::known) return;
  if (is_paused)
    partition.stream.pause();
  else
    partition.stream.resume();
}

// The group may have an offset in the new topic already.
bool Assignment::follow_topic(Partition& partition) {
  if (partition.start != Start::known) return false;
  const TopicPartition& id = partition.stream.partition();
  if (partition.topic_id.is_zero()) partition.topic_id = partition.stream.topic_id();
  const Uuid& fetched = partition.stream.topic_id();
  if ((fetched.is_zero() || fetched == partition.topic_id) &&
      !runtime_.cluster().metadata().is_recreated(id.topic, partition.topic_id))
    return false;
  warn_of_recreation(id.topic);
  partition.topic_id = {};
  forget_offsets(partition);
  move(partition, Start::committed);
  return true;
}

void Assignment::warn_of_recreation(const std::string& topic) {
  topic_ids_.erase(topic);
  runtime_.cluster().warn(
      "recreated topic",
      "topic " + topic + " was deleted and created again, so its positions start over",
      WarningCause::topic_recreated);
}

void Assignment::make_ready(const Pointer& partition, Failure problem) {
  if (problem) {
    partition->not_before = runtime_.now() + milliseconds(200);
    note_obstacle(*partition, *problem);
  }
  partition->problem = std::move(problem);
  partition->is_ready = true;
  review_progress(*partition);
  if (!std::exchange(partition->is_queued, true)) ready_.push_back(partition);
}

// While other partitions are ready, the I/O thread decompresses this one's next batch. A session's
// I/O thread has its output to compress.
bool Assignment::take(PartitionStream& stream, BatchWriter& batch) const {
  stream.defer_decompression(!ready_.empty() && !settings_.is_exactly_once);
  const bool has_run_out = batch.take_from(stream);
  stream.defer_decompression(false);
  return has_run_out;
}

void Assignment::note_taken(Partition& partition, Checkpoint::Position from, BatchWriter& batch,
                            std::size_t first_index) {
  const std::span<const ConsumedRecord> records = batch.records().subspan(first_index);
  Progress& progress = partition.progress;
  const bool is_further = partition.stream.position() > progress.furthest;
  if (is_further) progress.furthest = partition.stream.position();
  if (records.empty()) {
    // Only markers and aborted records were waiting.
    if (is_further && !(is_transactional_ && partition.checkpoint->state().work.is_uncommitted()))
      progress.awaited_since.reset();
    return;
  }
  const Instant now = runtime_.now();
  const ConsumedRecord& first = records.front();
  if (first.offset != from.offset) from = {first.offset, first.leader_epoch};
  if (std::exchange(partition.batch_number, batch_number_) != batch_number_)
    partition.batch_start = from;
  partition.delivered_topic_id = partition.topic_id;
  const Checkpoint::Delivery delivery{first.offset, records.back().offset + 1, last_poll_};
  partition.checkpoint->note_delivery(delivery, from.leader_epoch, now);
  batch.add_run(loops_, partition.checkpoint, delivery);
  if (std::exchange(progress.last_batch, first.offset) >= first.offset)
    ++progress.repeats;
  else if (first.offset >= partition.rewound_end && !is_transactional_)
    note_progress(partition, now);
}

Failure Assignment::drain(BatchWriter& batch) {
  if (refusal_) return std::exchange(refusal_, std::nullopt);
  while (!ready_.empty() && !batch.is_full()) {
    const Pointer partition = ready_.front();
    follow_topic(*partition);
    const bool has_problem = partition->problem.has_value();
    if (has_problem && !batch.is_empty()) break;
    ready_.pop_front();
    review_progress(*partition);
    const std::size_t size = batch.size();
    const Checkpoint::Position from{partition->stream.position(), partition->stream.leader_epoch()};
    const bool has_more = partition->is_ready && !has_problem && !take(partition->stream, batch);
    note_taken(*partition, from, batch, size);
    if (has_more) {
      ready_.push_back(partition);
      break;
    }
    const PartitionStream& stream = partition->stream;
    if (settings_.reports_ends && partition->is_ready && !has_problem && stream.is_at_end() &&
        std::exchange(partition->reported_end, stream.position()) != stream.position())
      batch.add_end(stream);
    partition->is_ready = partition->is_queued = false;
    partition->changed.set();
    if (has_problem) return std::exchange(partition->problem, {});
  }
  return {};
}

std::vector<const Assignment::Partition*> Assignment::unfinished_seeks() const {
  std::vector<const Partition*> unfinished;
  for (const auto& [id, partition] : partitions_)
    if (partition->is_sought && partition->start != Start::known &&
        !settings_.commits_stored_offsets)
      unfinished.push_back(partition.get());
  return unfinished;
}

asio::awaitable<void> Assignment::watch(Pointer partition) {
  while (!partition->is_removed) {
    partition->changed.reset();
    review_progress(*partition);
    const Start start = partition->start;
    if (partition->is_ready || (partition->is_paused && start == Start::known)) {
      co_await partition->changed.wait();
    } else if (runtime_.now() < partition->not_before) {
      co_await wait_until(partition->changed, runtime_.clock(), partition->not_before);
    } else if (start == Start::known) {
      const std::uint64_t moves = partition->moves;
      const Instant deadline = review_health(*partition);
      const Result<Fetched> fetched = co_await partition->stream.poll(deadline);
      if (moves == partition->moves && !follow_topic(*partition) && !partition->is_paused)
        take_poll(partition, fetched);
    } else if (start != Start::committed) {
      co_await look_up_end(partition);
    } else {
      if (!std::exchange(is_looking_up_committed_, true)) runtime_.spawn(look_up_committed());
      co_await partition->changed.wait();
    }
  }
}

// The stream itself pauses and warns after a failure that may pass.
void Assignment::take_poll(const Pointer& partition, const Result<Fetched>& fetched) {
  const ErrorCode code = fetched.ok() ? fetched->error_code : ErrorCode::none;
  if (fetched.ok() && code == ErrorCode::none) {
    // A poll also ends without a response, after a seek or at its deadline.
    if (partition->obstacle && fetched->high_watermark >= 0 && !partition->stream.broker().empty())
      partition->obstacle.reset();
    return make_ready(partition);
  }
  if (code == ErrorCode::offset_out_of_range) return reset_out_of_range(partition, *fetched);
  const Result<ErrorCode> result = fetched.ok() ? Result(code) : fetched.error();
  if (Failure problem = lasting_problem("Fetch", partition->stream.partition(), result))
    return make_ready(partition, std::move(problem));
  note_retry(*partition, "Fetch", result);
}

Failure Assignment::lasting_problem(const char* api, const TopicPartition& id,
                                    const Result<ErrorCode>& result) const {
  if (result.ok() ? is_worth_retrying(*result) : is_retriable(result.error())) return {};
  const std::string step = api + (" of " + to_string(id));
  if (result.ok()) return problem_of(Scope::partition, step, *result);
  Problem problem{Scope::partition, Cause::invalid, step + ": " + result.error().text};
  if (result.error().kind == ErrorKind::refused && runtime_.cluster().has_reached_cluster())
    problem.code = runtime_.cluster().metadata().why_leaderless(id);
  return is_subscribed_ && is_missing(problem.code) ? Failure() : problem;
}

void Assignment::reset_out_of_range(const Pointer& partition, const Fetched& fetched) {
  const std::string name = to_string(partition->stream.partition());
  const std::int64_t position = partition->stream.position();
  const std::optional<Truncation>& truncation = fetched.truncation;
  const std::string cause =
      truncation.has_value()
          ? "the log of " + name + " was truncated: " + to_string(*truncation)
          : "offset " + std::to_string(position) + " of " + name + " is out of range";
  if (settings_.offset_reset == OffsetReset::none || (truncation && settings_.is_exactly_once))
    return make_ready(partition, Problem{Scope::partition, Cause::invalid, cause,
                                         "seek, or reset the group's offset", fetched.error_code});
  if (truncation.has_value() && truncation->end_offset.has_value()) {
    runtime_.cluster().warn("truncation", cause + "; continuing there", WarningCause::offset_reset);
    partition->commit_floor = std::min(partition->commit_floor, *truncation->end_offset);
    partition->checkpoint->note_reset(*truncation->end_offset);
    return move(*partition, Start::known, *truncation->end_offset);
  }
  // Retention may have left some of the records that have to come again.
  const bool is_earliest = position < partition->rewound_end || settings_.is_exactly_once ||
                           settings_.offset_reset == OffsetReset::earliest;
  move(*partition, is_earliest ? Start::earliest : Start::latest);
  partition->out_of_range = position;
}

}  // namespace fencepost::client

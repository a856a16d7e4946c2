// What an Assignment tells health() and statistics(). Only a recent response shows that a partition
// has no more records, so a partition without one has a backlog and no lag of 0.
#include <algorithm>

#include "client/blocking/assignment.h"
#include "client/routing/explained.h"

namespace fencepost::client {

namespace {

// The default of transaction.timeout.ms.
constexpr Duration open_transaction_patience = std::chrono::minutes(1);

}  // namespace

void Assignment::add_to(Statistics& statistics) const {
  statistics.fetched_bytes = fetcher_.buffered_bytes();
  for (const auto& [id, partition] : partitions_) {
    PartitionStatistics& it = statistics.partitions[id];
    if (partition->start != Start::known) continue;
    const PartitionStream& stream = partition->stream;
    it = {stream.position(), stream.end_offset(), {}, stream.broker()};
    if (it.end_offset >= 0 &&
        (it.position < it.end_offset || partition->is_paused || stream.is_caught_up()))
      it.lag = std::max<std::int64_t>(it.end_offset - it.position, 0);
  }
}

void Assignment::note_progress(Partition& partition, Instant time) {
  partition.progress.at = time;
  partition.progress.repeats = 0;
  partition.progress.awaited_since =
      partition.progress.has_unread ? std::optional(time) : std::nullopt;
  progressed_at_ = std::max(progressed_at_, time);
}

// Whether only the other partitions keep this one from being fetched or polled. Its wait is then a
// stall only if they do not advance either. One retry of a batch is ordinary.
bool Assignment::awaits_turn(const Partition& partition) {
  const PartitionStream& stream = partition.stream;
  const bool is_behind_transaction =
      stream.is_at_end() && stream.position() < stream.high_watermark();
  return partition.start == Start::known && !partition.obstacle && !is_behind_transaction &&
         partition.progress.repeats < 2;
}

// A producer tells only the Checkpoint of its claims and commits.
void Assignment::review_progress(Partition& partition) {
  const Checkpoint::State state = partition.checkpoint->state();
  is_transactional_ |= state.was_claimed;
  if (state.advanced_at > partition.progress.at) note_progress(partition, state.advanced_at);
  const PartitionStream& stream = partition.stream;
  partition.progress.has_unread =
      !partition.is_paused && stream.position() < stream.high_watermark();
  const bool awaits_commit = is_transactional_ && state.work.is_uncommitted();
  const bool has_backlog = !stream.is_caught_up() || partition.progress.has_unread || awaits_commit;
  std::optional<Instant>& since = partition.progress.awaited_since;
  if (partition.is_paused || !has_backlog)
    since.reset();
  else if (!since || (awaits_turn(partition) && !awaits_commit))
    since = runtime_.now();
}

void Assignment::add_to(Health& health) {
  Instant oldest = Instant::max();
  for (const auto& [id, partition] : partitions_) {
    review_progress(*partition);
    oldest = std::min(oldest, partition->progress.awaited_since.value_or(oldest));
  }
  health.has_backlog = oldest != Instant::max();
  health.since_progress = runtime_.now() - std::min(oldest, progressed_at_);
}

Failure Assignment::lasting_obstacle(const Partition& partition) const {
  const bool waits_for_application = partition.is_ready && !partition.problem;
  if (!partition.obstacle || runtime_.now() < partition.obstacle->since + warning_grace ||
      partition.is_paused || waits_for_application)
    return {};
  return partition.obstacle->problem;
}

Failure Assignment::lasting_obstacle() const {
  Failure worst;
  for (const auto& [id, partition] : partitions_)
    if (Failure it = lasting_obstacle(*partition);
        it && (!worst || (needs_repair(it->cause) && !needs_repair(worst->cause))))
      worst = std::move(it);
  return worst;
}

void Assignment::note_obstacle(Partition& partition, Problem problem) const {
  if (!partition.obstacle) partition.obstacle = Obstacle{runtime_.now()};
  partition.obstacle->problem = std::move(problem);
  partition.obstacle->needs_fetch |= partition.start == Start::known;
}

void Assignment::note_retry(Partition& partition, const char* api,
                            const Result<protocol::ErrorCode>& result) const {
  note_obstacle(partition,
                {Scope::partition, Cause::passing,
                 api + (" of " + to_string(partition.stream.partition())) +
                     " keeps failing: " + (result.ok() ? explained(*result) : result.error().text),
                 "the client retries", result.ok() ? *result : protocol::ErrorCode::none});
}

// Brokers report no error for a hanging transaction, so only its duration shows it.
Instant Assignment::review_health(Partition& partition) const {
  const PartitionStream& stream = partition.stream;
  if (partition.obstacle && (!partition.obstacle->needs_fetch || stream.is_caught_up()))
    partition.obstacle.reset();
  const Instant now = runtime_.now();
  if (!stream.is_at_end() || stream.position() >= stream.high_watermark())
    return now + std::chrono::hours(1);
  if (std::exchange(partition.held_at, stream.position()) != stream.position())
    partition.held_since = now;
  if (now >= partition.held_since + open_transaction_patience && stream.is_caught_up())
    runtime_.cluster().warn("open transaction",
                            to_string(stream.partition()) + " has waited at offset " +
                                std::to_string(stream.position()) +
                                " for over a minute, behind an open transaction; `fencepost txn "
                                "find-hanging` shows whether it hangs",
                            WarningCause::transaction);
  return now + WarningLimiter::interval;
}

}  // namespace fencepost::client

// The loop compares the position with the target, also after an answer without a visible record:
// a marker at the end of the log is never delivered.
#include "fencing/recover_snapshots.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "client/partition_reader.h"
#include "client/routing/explained.h"
#include "client/transaction_admin.h"

namespace fencepost::fencing {

namespace {

using client::ClusterClient;
using client::IsolationLevel;
using client::Task;
using protocol::ErrorCode;

constexpr Duration pause_after_error = milliseconds(100);

// A recovery under way.
struct Progress {
  Recovery recovery;
  std::int64_t end = 0;  // of what has to be read: the target, or behind it
  Instant stall_deadline;
  std::optional<Error> problem;  // why the last fetch did not help
  bool is_over = false;          // and the next one will not either
};

// The producer whose open transaction begins first there; nothing when there is none.
Task<std::optional<client::ActiveProducer>> oldest_open(ClusterClient& cluster,
                                                        TopicPartition partition) {
  std::vector<TopicPartition> partitions(1, partition);
  Result<std::vector<client::PartitionProducers>> described =
      co_await client::describe_producers(cluster, std::move(partitions));
  if (!described) co_return described.error();
  std::optional<client::ActiveProducer> oldest;
  for (const client::PartitionProducers& it : *described) {
    if (it.failure.has_value()) co_return *it.failure;
    for (const client::ActiveProducer& producer : it.producers)
      if (producer.current_txn_start_offset >= 0 &&
          (!oldest || producer.current_txn_start_offset < oldest->current_txn_start_offset))
        oldest = producer;
  }
  co_return oldest;
}

// ", transactional.id x-0, begun 12 s ago", as far as a coordinator knows the producer id.
Task<std::string> describe_owner(ClusterClient& cluster, std::int64_t producer_id) {
  client::TransactionFilter filter;
  filter.producer_ids.push_back(producer_id);
  Result<std::vector<client::CoordinatorTransactions>> listed =
      co_await client::list_transactions(cluster, std::move(filter));
  if (!listed) co_return listed.error();
  std::string text;
  std::string silent;
  for (const client::CoordinatorTransactions& coordinator : *listed) {
    if (coordinator.failure.has_value()) silent = "; " + coordinator.failure->text;
    for (const auto& it : coordinator.transactions)
      if (it.producer_id == producer_id) text = it.transactional_id;
  }
  if (text.empty())
    co_return ", which no coordinator lists: it may hang, its coordinator may be down, or this "
              "user may not see it" +
        silent;
  Result<client::DescribedTransaction> described =
      co_await client::describe_transaction(cluster, text);
  text = ", transactional.id " + text;
  // The coordinator has ended it, and the leader has opened it again by a batch that came late.
  if (described.ok() && described->state.transaction_state.starts_with("Complete"))
    co_return text + ", which has ended as " + described->state.transaction_state +
        ": it is hanging";
  if (described.ok() && described->state.transaction_start_time_ms >= 0) {
    const std::int64_t age_ms =
        to_timestamp(cluster.clock().wall_time()) - described->state.transaction_start_time_ms;
    text += ", begun " + std::to_string(age_ms / 1000) + " s ago";
  }
  co_return text;
}

// Whose transaction holds the last stable offset back.
Task<std::string> describe_open_transaction(ClusterClient& cluster, TopicPartition partition) {
  Result<std::optional<client::ActiveProducer>> oldest =
      co_await oldest_open(cluster, std::move(partition));
  if (!oldest) co_return oldest.error();
  if (!oldest->has_value()) co_return std::string("no open transaction is known there");
  const client::ActiveProducer& producer = **oldest;
  Result<std::string> owner = co_await describe_owner(cluster, producer.producer_id);
  co_return "the transaction of producer " + std::to_string(producer.producer_id) + " (epoch " +
      std::to_string(producer.producer_epoch) + (owner.ok() ? owner.value() : std::string()) +
      ") is open since offset " + std::to_string(producer.current_txn_start_offset);
}

Error stalled(std::string text) {
  return Error{ErrorKind::stalled, std::move(text)};
}

// Why there is no progress: by reading the end of the log again. Its own failures are part of the
// reason and never take its place.
asio::awaitable<Error> diagnose(ClusterClient& cluster, TopicPartition partition,
                                std::int64_t target, std::optional<Error> problem) {
  Result<client::ListedOffset> end = co_await client::list_offset(
      cluster, partition, client::latest_timestamp, IsolationLevel::read_uncommitted);
  if (!end) co_return stalled("the leader cannot be asked: " + end.error().text);
  if (end->error_code != ErrorCode::none)
    co_return stalled("the leader answers " + to_string(end->error_code));
  if (end->offset < target)
    co_return Error{ErrorKind::truncated, "the log ends at " + std::to_string(end->offset) +
                                              ", below the target: it was truncated"};
  if (problem.has_value()) co_return stalled("the last fetch failed: " + problem->text);
  Result<std::string> open = co_await describe_open_transaction(cluster, std::move(partition));
  if (open.ok()) co_return stalled(open.value());
  co_return stalled("an open transaction holds back the last stable offset (whose is not known: " +
                    open.error().text + ")");
}

asio::awaitable<Error> fail(ClusterClient& cluster, TopicPartition partition, Progress progress,
                            Duration stall_timeout) {
  const Recovery& recovery = progress.recovery;
  Error reason = progress.problem.value_or(stalled(""));
  if (is_retriable(reason))
    reason = co_await diagnose(cluster, partition, progress.end, progress.problem);
  const std::string how_long =
      progress.is_over
          ? std::string()
          : " without progress for " + std::to_string(to_milliseconds(stall_timeout) / 1000) + " s";
  reason.text = "recovery of " + to_string(partition) + " stopped at offset " +
                std::to_string(recovery.position) + " of " + std::to_string(progress.end) +
                how_long + ": " + reason.text;
  co_return reason;
}

void report(const RecoveryOptions& options, const Progress& progress) {
  if (!options.on_progress) return;
  options.on_progress(
      {progress.recovery.position, progress.end, progress.recovery.last_stable_offset});
}

void warn(const RecoveryOptions& options, const TopicPartition& partition,
          const Recovery& recovery) {
  if (!options.on_warning) return;
  if (recovery.position > 0)
    options.on_warning(to_string(partition) + " begins at offset " +
                       std::to_string(recovery.position) +
                       ": keys whose last snapshot was deleted are missing; the topic needs "
                       "cleanup.policy=compact");
  if (!recovery.had_to_wait()) return;
  options.on_warning("a transaction is open on " + to_string(partition) + ": reading up to " +
                     std::to_string(recovery.target) +
                     " has to wait for its end, the last stable " + "offset is " +
                     std::to_string(recovery.last_stable_offset));
}

Result<void> apply(const std::vector<protocol::Record>& records, const RecoveryOptions& options,
                   Recovery* recovery) {
  for (const protocol::Record& record : records) {
    ++recovery->records_read;
    if (options.on_record) {
      options.on_record(record);
      continue;
    }
    const std::string key(record.key.has_value() ? record.key->text() : std::string_view());
    // A slice would keep its whole Fetch response in memory.
    if (record.value.has_value())
      recovery->snapshots[key] = SharedBytes::copy_of(record.value->view());
    else
      recovery->snapshots.erase(key);
  }
  const auto newest = std::find_if(records.rbegin(), records.rend(), has_source);
  if (newest == records.rend()) return {};
  const Result<SnapshotSource> source = source_of(*newest);
  if (!source) return source.error();
  recovery->newest_source = *source;
  return {};
}

// What an answer changes.
void take_answer(Result<client::Fetched> fetched, const RecoveryOptions& options,
                 Progress* progress) {
  progress->problem.reset();
  if (!fetched) {
    progress->problem = fetched.error();
    progress->is_over = !is_retriable(fetched.error());
  } else if (fetched->truncation.has_value()) {
    progress->problem =
        Error{ErrorKind::truncated, "the log was truncated: " + to_string(*fetched->truncation)};
    progress->is_over = true;
  } else if (fetched->error_code == ErrorCode::offset_out_of_range) {
    progress->problem =
        Error{ErrorKind::truncated, "the log was truncated: Fetch returns OFFSET_OUT_OF_RANGE"};
    progress->is_over = true;
  } else if (fetched->error_code != ErrorCode::none) {
    progress->problem = client::error_of("Fetch", fetched->error_code);
    progress->is_over = !protocol::is_retriable(fetched->error_code);
  } else {
    if (const Result<void> applied = apply(fetched->records, options, &progress->recovery);
        !applied) {
      progress->problem = applied.error();
      progress->is_over = true;
      return;
    }
    progress->recovery.position = fetched->position;
    // Compaction removes a record only for a newer one of its key, below the last stable offset of
    // that time. So whatever was gone when this answer was made has its successor below the one
    // that the answer tells.
    progress->end = std::max(progress->end, fetched->last_stable_offset);
  }
}

// The captured bounds and where reading begins.
Task<Progress> begin(ClusterClient& cluster, TopicPartition partition, RecoveryOptions options) {
  Progress progress;
  const Duration patience = options.stall_timeout;
  Result<std::int64_t> start = co_await client::list_offset_within(
      cluster, partition, client::earliest_timestamp, IsolationLevel::read_uncommitted, patience,
      options.should_stop);
  if (!start) co_return start.error();
  Result<client::PartitionEnds> ends =
      co_await client::list_ends_within(cluster, partition, patience, options.should_stop);
  if (!ends) co_return ends.error();
  if (ends->high_watermark <= options.replicated_offset)
    co_return stalled("the leader of " + to_string(partition) + " is stale: its log ends at " +
                      std::to_string(ends->high_watermark) + ", and offset " +
                      std::to_string(options.replicated_offset) + " was replicated");
  progress.recovery.position = start.value();
  progress.recovery.last_stable_offset = ends->last_stable_offset;
  progress.recovery.target = options.bound == RecoveryBound::high_watermark
                                 ? ends->high_watermark
                                 : ends->last_stable_offset;
  progress.end = progress.recovery.target;
  co_return progress;
}

}  // namespace

Task<Recovery> recover_snapshots(ClusterClient& cluster, TopicPartition partition,
                                 RecoveryOptions options) {
  Result<Progress> begun = co_await begin(cluster, partition, options);
  if (!begun) co_return begun.error();
  Progress progress = std::move(begun).value();
  Recovery& recovery = progress.recovery;
  warn(options, partition, recovery);
  report(options, progress);
  client::Clock& clock = cluster.clock();
  progress.stall_deadline = clock.now() + options.stall_timeout;
  client::FetchOptions fetch_options;
  fetch_options.isolation_level = IsolationLevel::read_committed;
  fetch_options.max_wait = options.fetch_wait;
  fetch_options.bytes_max = options.fetch_bytes_max;
  // The wait for an open transaction must not hold up who writes over the same cluster client.
  fetch_options.call.own_connection = true;
  client::PartitionReader reader(cluster, partition, fetch_options);
  reader.seek(recovery.position);
  while (recovery.position < progress.end) {
    if (options.should_stop && options.should_stop())
      co_return Error{ErrorKind::closed, "the recovery of " + to_string(partition) + " was ended"};
    if (progress.is_over || clock.now() >= progress.stall_deadline)
      co_return co_await fail(cluster, partition, progress, options.stall_timeout);
    const std::int64_t before = recovery.position;
    const Instant asked = clock.now();
    Result<client::Fetched> fetched = co_await reader.poll();
    const bool is_log_short =
        fetched && fetched->error_code == ErrorCode::none && fetched->high_watermark < progress.end;
    take_answer(std::move(fetched), options, &progress);
    if (progress.is_over) continue;
    if (recovery.position > before) {
      progress.stall_deadline = clock.now() + options.stall_timeout;
      report(options, progress);
      continue;
    }
    // A log cut back to the position gives no Fetch error. A new leader's high watermark may only
    // lag, which ListOffsets tells apart.
    if (is_log_short) {
      const Error reason = co_await diagnose(cluster, partition, progress.end, progress.problem);
      progress.is_over = reason.kind == ErrorKind::truncated;
      if (progress.is_over) progress.problem = reason;
    }
    // A broker that answers at once instead of waiting is not asked more often for it.
    co_await clock.sleep_until(asked + (progress.problem ? pause_after_error : options.fetch_wait));
  }
  co_await reader.close();
  co_return std::move(recovery);
}

}  // namespace fencepost::fencing

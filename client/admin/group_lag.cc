#include "client/admin/group_lag.h"

#include <algorithm>
#include <map>
#include <utility>

#include "client/admin/group_sample.h"

namespace fencepost::client {

namespace {

constexpr Duration blocking_time_min = std::chrono::seconds(1);

// A transaction blocks only if both samples show it, so a stream of short ones blocks nothing.
struct GroupSamples {
  GroupSample first;
  GroupSample last;
};

bool has_open_transaction(const GroupSample& sample) {
  return !sample.open.empty() || !sample.committed.unstable.empty() ||
         std::ranges::any_of(sample.bounds, [](const auto& entry) {
           const Result<LogBounds>& bounds = entry.second;
           return bounds.ok() && bounds->last_stable_offset < bounds->high_watermark;
         });
}

bool was_open_before(const GroupSamples& samples, const HangingTransaction& transaction) {
  if (samples.first.unsearched.contains(transaction.partition)) return true;
  const auto open = samples.first.open.find(transaction.partition);
  return open != samples.first.open.end() &&
         open->second.contains(transaction.producer.current_txn_start_offset);
}

// Whether ListOffsets alone shows that one transaction stayed open.
bool is_stable_offset_stuck(const GroupSamples& samples, const TopicPartition& partition,
                            const LogBounds& now) {
  if (now.last_stable_offset >= now.high_watermark) return false;
  const auto before = samples.first.bounds.find(partition);
  if (before == samples.first.bounds.end() || !before->second) return true;
  // Retention moves the last stable offset without ending the transaction.
  const bool was_pushed = now.last_stable_offset <= now.log_start_offset;
  return before->second->last_stable_offset < before->second->high_watermark &&
         (was_pushed || before->second->last_stable_offset == now.last_stable_offset);
}

// Adds the transactions that have pending offsets of the group.
asio::awaitable<void> find_offset_blockers(ClusterClient& cluster, std::string group,
                                           GroupSamples* samples, GroupBlockers* result) {
  GroupSample& sample = samples->last;
  const TopicPartition log = sample.offsets_log;
  GroupBlocker unidentified{std::nullopt, {}, true};
  for (const TopicPartition& it : sample.committed.unstable)
    if (samples->first.committed.unstable.contains(it)) unidentified.blocked.insert(it);
  const bool sees_nothing = sample.committed.partitions.empty();
  if (!unidentified.blocked.empty() || sees_nothing)
    co_await search_logs_instead(cluster, log, &sample);
  for (const auto& entry : sample.open[log]) {
    if (!was_open_before(*samples, entry.second)) continue;
    const auto pending = co_await read_pending_offsets(cluster, group, entry.second);
    if (!pending) sample.unsearched.emplace(log, pending.error());
    if (!pending || pending->empty()) continue;
    for (const TopicPartition& it : *pending) unidentified.blocked.erase(it);
    result->blockers.push_back({entry.second, *pending, true});
  }
  const auto failure = sample.unsearched.find(log);
  if (failure == sample.unsearched.end()) co_return;
  // OffsetFetch has shown the unstable offsets of all known topics, so this log is needed only to
  // name their transaction.
  if (!unidentified.blocked.empty() || is_retriable(failure->second))
    result->unchecked.push_back({log, failure->second, {}});
  if (!unidentified.blocked.empty()) result->blockers.push_back(std::move(unidentified));
}

// Where a consumer would read next.
std::int64_t position_of(const PartitionLag& lag, const LogBounds& bounds) {
  return std::clamp(lag.committed_offset.value_or(0),
                    std::min(bounds.log_start_offset, bounds.high_watermark),
                    bounds.high_watermark);
}

// Sets all that ListOffsets shows. Until the log is read, every stable offset counts as readable.
PartitionLag bounded_lag(const TopicPartition& partition, const LogBounds& bounds,
                         const CommittedOffsets& committed) {
  PartitionLag lag;
  lag.partition = partition;
  lag.bounds = bounds;
  if (const auto found = committed.offsets.find(partition); found != committed.offsets.end())
    lag.committed_offset = found->second;
  const std::int64_t position = position_of(lag, bounds);
  const std::int64_t stable_end = std::max(position, bounds.last_stable_offset);
  lag.counts.readable = stable_end - position;
  lag.counts.removed =
      std::max<std::int64_t>(position - lag.committed_offset.value_or(position), 0);
  lag.behind_transaction = bounds.high_watermark - stable_end;
  lag.lag = lag.counts.readable + lag.counts.removed + lag.behind_transaction;
  return lag;
}

// Short ranges are read first, and leave what they do not use of the limit to the long ones.
asio::awaitable<void> count_all_lags(ClusterClient& cluster, std::vector<PartitionLag>* lags,
                                     std::int64_t bytes_left) {
  std::vector<PartitionLag*> unread;
  for (PartitionLag& it : *lags)
    if (it.counts.readable > 0) unread.push_back(&it);
  std::ranges::stable_sort(unread, {}, [](const PartitionLag* it) { return it->counts.readable; });
  const Instant deadline = cluster.clock().now() + cluster.options().connection.request_timeout;
  std::int64_t waiting = std::ssize(unread);
  for (PartitionLag* lag : unread) {
    const Instant now = cluster.clock().now();
    const LogBounds bounds = lag->bounds.value_or(LogBounds());
    Result<LagCounts> counts =
        Error{ErrorKind::refused, "the limit of bytes or time for reading was used up"};
    if (bytes_left > 0 && now < deadline) {
      const Instant until = now + (deadline - now) / waiting;
      counts = co_await count_lag(cluster, lag->partition, position_of(*lag, bounds),
                                  bounds.last_stable_offset, bytes_left / waiting, until);
    }
    --waiting;
    if (counts.ok()) {
      bytes_left -= counts->bytes_read;
      counts->removed += lag->counts.removed;
      lag->counts = *counts;
    } else {
      lag->read_failure = counts.error();
      lag->counts.is_estimate = true;
    }
  }
}

// Only a read_uncommitted consumer can commit new offsets beyond a stuck last stable offset.
bool reads_past_transaction(const GroupSamples& samples, const PartitionLag& lag,
                            const LogBounds& bounds) {
  const auto before = samples.first.committed.offsets.find(lag.partition);
  return before != samples.first.committed.offsets.end() &&
         lag.committed_offset > std::max(before->second, bounds.last_stable_offset);
}

// Adds the transactions at which a read_committed consumer of the partition has stopped.
void find_record_blockers(const GroupSamples& samples, const LogBounds& bounds, PartitionLag& lag,
                          GroupBlockers& result) {
  const bool is_held_back = lag.behind_transaction > 0 &&
                            is_stable_offset_stuck(samples, lag.partition, bounds) &&
                            !reads_past_transaction(samples, lag, bounds);
  const bool has_reached = lag.counts.readable == 0 && !lag.counts.is_estimate;
  const std::int64_t stop = std::max(position_of(lag, bounds), bounds.last_stable_offset);
  bool is_blocked = false;
  if (const auto open = samples.last.open.find(lag.partition); open != samples.last.open.end())
    for (const auto& [start, transaction] : open->second) {
      // Without a committed offset the consumer may be anywhere, and a hanging one stops it there.
      const bool may_be_there = has_reached || (!lag.committed_offset && is_hanging(transaction));
      if (is_held_back && may_be_there && start <= stop && was_open_before(samples, transaction)) {
        result.blockers.push_back({transaction, {lag.partition}, false});
        is_blocked = true;
      } else if (is_hanging(transaction) && !lag.hanging_ahead) {
        lag.hanging_ahead = transaction;
      }
    }
  if (!is_held_back || is_blocked) return;
  const auto unsearched = samples.last.unsearched.find(lag.partition);
  if (unsearched != samples.last.unsearched.end() && (has_reached || !lag.committed_offset)) {
    result.unchecked.push_back({lag.partition, unsearched->second, {}});
    if (has_reached) result.blockers.push_back({std::nullopt, {lag.partition}, false});
  } else if (lag.read_failure || (lag.counts.readable == 0 && !has_reached)) {
    Error doubt = lag.read_failure.value_or(
        Error{ErrorKind::refused, "only samples were read, and they hold no readable record"});
    doubt.text = "the group may have reached the open transaction at offset " +
                 std::to_string(stop) + ": " + doubt.text;
    result.unchecked.push_back({lag.partition, doubt, {}});
  }
}

// For each blocked partition, the verdict of its worst blocker.
std::map<TopicPartition, LagVerdict> blocker_verdicts(const GroupBlockers& blocking) {
  std::map<TopicPartition, LagVerdict> verdicts;
  for (const GroupBlocker& blocker : blocking.blockers) {
    LagVerdict verdict = LagVerdict::unchecked_transaction;
    if (blocker.transaction && blocker.transaction->is_certain)
      verdict = is_hanging(*blocker.transaction) ? LagVerdict::hanging_transaction
                                                 : LagVerdict::waiting_for_transaction;
    for (const TopicPartition& it : blocker.blocked) {
      LagVerdict& known = verdicts.try_emplace(it, verdict).first->second;
      if (known == LagVerdict::waiting_for_transaction ||
          verdict == LagVerdict::hanging_transaction)
        known = verdict;
    }
  }
  return verdicts;
}

LagVerdict lag_verdict(const PartitionLag& lag, std::optional<LagVerdict> blocked, bool has_member,
                       bool reads_uncommitted) {
  if (blocked == LagVerdict::hanging_transaction) return *blocked;
  if (!lag.bounds) return blocked.value_or(LagVerdict::unknown);
  if (lag.committed_offset && (*lag.committed_offset < lag.bounds->log_start_offset ||
                               *lag.committed_offset > lag.bounds->high_watermark))
    return LagVerdict::offset_out_of_range;
  if (blocked) return *blocked;
  if (lag.lag == 0) return LagVerdict::caught_up;
  if (lag.counts.readable == 0 && !reads_uncommitted)
    return lag.behind_transaction > 0 ? LagVerdict::waiting_for_transaction
                                      : LagVerdict::only_markers_or_aborted;
  if (!has_member) return LagVerdict::no_member;
  if (lag.read_failure) return LagVerdict::unknown;
  return lag.committed_offset ? LagVerdict::behind : LagVerdict::no_committed_offset;
}

void assign_verdicts(const GroupSamples& samples, const GroupLagOptions& options,
                     GroupLag& result) {
  std::map<TopicPartition, LagVerdict> blocked = blocker_verdicts(result.blocking);
  for (const PartitionProducers& it : result.blocking.unchecked)
    blocked.emplace(it.partition, LagVerdict::unknown);
  for (PartitionLag& lag : result.partitions) {
    const auto found = blocked.find(lag.partition);
    const bool has_member = options.has_members && (!options.is_assignment_known ||
                                                    options.assigned.contains(lag.partition));
    const bool reads_uncommitted = lag.bounds && reads_past_transaction(samples, lag, *lag.bounds);
    lag.verdict =
        lag_verdict(lag, found == blocked.end() ? std::nullopt : std::optional(found->second),
                    has_member, reads_uncommitted);
  }
}

// Lists the partitions with their bounds, including those that only a pending offset names.
Task<void> list_lags(ClusterClient& cluster, GroupSample* sample, GroupLag* result) {
  std::set<TopicPartition> pending;
  for (const GroupBlocker& blocker : result->blocking.blockers)
    for (const TopicPartition& it : blocker.blocked)
      if (!sample->bounds.contains(it)) pending.insert(it);
  Result<BoundsByPartition> more = co_await list_log_bounds(cluster, pending);
  if (!more) co_return more.error();
  sample->bounds.merge(*more);
  for (const auto& entry : sample->committed.failures)
    sample->bounds.insert_or_assign(entry.first, entry.second);
  for (const auto& entry : sample->bounds) {
    const Result<LogBounds>& bounds = entry.second;
    result->partitions.push_back(
        bounded_lag(entry.first, bounds.ok() ? *bounds : LogBounds(), sample->committed));
    if (bounds.ok()) continue;
    result->partitions.back().bounds.reset();
    result->blocking.unchecked.push_back({entry.first, bounds.error(), {}});
  }
  co_return Result<void>();
}

}  // namespace

Task<GroupLag> measure_group_lag(ClusterClient& cluster, std::string group,
                                 GroupLagOptions options) {
  Result<GroupSample> sample = co_await sample_group(cluster, group, options.assigned);
  if (!sample) co_return sample.error();
  GroupSamples samples;
  samples.first = *sample;
  if (has_open_transaction(samples.first)) {
    co_await cluster.clock().sleep_until(cluster.clock().now() + blocking_time_min);
    sample = co_await sample_group(cluster, group, options.assigned);
    if (!sample) co_return sample.error();
  }
  samples.last = std::move(*sample);
  GroupLag result;
  result.has_admin_apis = std::ranges::none_of(samples.last.unsearched, [](const auto& entry) {
    return entry.second.kind == ErrorKind::unsupported_version;
  });
  co_await find_offset_blockers(cluster, group, &samples, &result.blocking);
  const Result<void> listed = co_await list_lags(cluster, &samples.last, &result);
  if (!listed) co_return listed.error();
  co_await count_all_lags(cluster, &result.partitions, options.read_bytes_max);
  const Instant deadline = cluster.clock().now() + cluster.options().connection.request_timeout;
  for (PartitionLag& lag : result.partitions) {
    if (!lag.bounds) continue;
    const LogBounds bounds = *lag.bounds;
    const bool may_be_blocked = lag.counts.readable == 0 || !lag.committed_offset;
    if (may_be_blocked && is_stable_offset_stuck(samples, lag.partition, bounds) &&
        cluster.clock().now() < deadline)
      co_await search_logs_instead(cluster, lag.partition, &samples.last);
    find_record_blockers(samples, bounds, lag, result.blocking);
  }
  assign_verdicts(samples, options, result);
  if (!options.has_members) {
    const bool sees_any = !result.partitions.empty();
    const Result<void> visible = co_await require_all_topics_visible(cluster, sees_any);
    if (!visible) result.unlisted = visible.error();
  }
  co_return result;
}

}  // namespace fencepost::client

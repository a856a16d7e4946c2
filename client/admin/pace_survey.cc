#include "client/admin/pace_survey.h"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "client/admin/batched_scan.h"
#include "client/admin/partitions.h"

namespace fencepost::client {

namespace {

constexpr std::int64_t clock_lag_max_ms = 10'000;

using TransactionsByProducer = std::map<std::int64_t, const HangingTransaction*>;

const LogBounds* sampled_bounds(const GroupSample& sample, const TopicPartition& partition) {
  const auto found = sample.bounds.find(partition);
  return found != sample.bounds.end() && found->second.ok() ? &*found->second : nullptr;
}

bool has_written_since(const GroupSample& earlier, const HangingTransaction& now) {
  const std::int64_t start = now.producer.current_txn_start_offset;
  const auto open = earlier.open.find(now.partition);
  if (open != earlier.open.end() && open->second.contains(start)) {
    const ActiveProducer& before = open->second.at(start).producer;
    return before.last_sequence != now.producer.last_sequence ||
           before.last_timestamp != now.producer.last_timestamp;
  }
  const LogBounds* bounds = sampled_bounds(earlier, now.partition);
  return earlier.searched.contains(now.partition) ||
         (bounds != nullptr && start >= bounds->high_watermark);
}

// A long log has more earlier commits. Those in __consumer_offsets lie among other groups' offsets.
std::pair<bool, std::int64_t> history_rank(const HangingTransaction& it) {
  return {it.partition.topic != offsets_log_topic, it.producer.current_txn_start_offset};
}

// Notes what the samples show, and returns the best place to read for each producer.
TransactionsByProducer note_activity(const GroupSample& earlier, std::int64_t now_ms,
                                     GroupSample& now) {
  TransactionsByProducer places;
  for (const auto& open : now.open)
    for (const auto& entry : open.second) {
      const HangingTransaction& it = entry.second;
      if (!it.described || !it.reason.empty()) continue;
      const auto& state = it.described->state;
      const std::int64_t open_ms =
          std::max<std::int64_t>(now_ms - state.transaction_start_time_ms, 0);
      const PaceEvidence fresh{state.transaction_timeout_ms, open_ms, open_ms};
      PaceEvidence& evidence = now.paces.try_emplace(it.producer.producer_id, fresh).first->second;
      if (it.producer.last_timestamp >= 0 && it.producer.last_timestamp <= now_ms)
        evidence.idle_ms = std::min(evidence.idle_ms, now_ms - it.producer.last_timestamp);
      evidence.has_written = evidence.has_written || has_written_since(earlier, it);
      // With a clock that is far behind the broker's, every transaction would look young.
      if (state.transaction_start_time_ms > now_ms + clock_lag_max_ms) continue;
      const HangingTransaction*& place = places[it.producer.producer_id];
      if (place == nullptr || history_rank(it) > history_rank(*place)) place = &it;
    }
  return places;
}

// A two-phase sink commits a transaction after it has begun the next, so the scan may pass `open`.
LogScan commit_scan(const HangingTransaction& open, std::int64_t reach, GroupSample& sample) {
  const std::int64_t start = open.producer.current_txn_start_offset;
  const std::int64_t id = open.producer.producer_id;
  PaceEvidence* evidence = &sample.paces.at(id);
  evidence->own = evidence->others = EarlierCommits();
  const LogBounds* bounds = sampled_bounds(sample, open.partition);
  const std::int64_t idle_since_ms = open.described.value().state.transaction_start_time_ms +
                                     evidence->open_ms - evidence->idle_ms;
  return {open.partition, std::max(start - reach, bounds != nullptr ? bounds->log_start_offset : 0),
          [=, timer = CommitTimer(idle_since_ms)](const protocol::RecordBatchView& batch) mutable {
            timer.take(batch, id, *evidence);
            const bool reads_on = evidence->own.count == 0 && timer.awaits_other_than(id);
            return batch.header().last_offset() + 1 < start + (reads_on ? reach : 0);
          }};
}

asio::awaitable<void> read_earlier_commits(ClusterClient& cluster, TransactionsByProducer places,
                                           std::int64_t reach, GroupSample* sample,
                                           ReadBudget* budget) {
  std::erase_if(places, [sample](const auto& entry) {
    const PaceEvidence& it = sample->paces.at(entry.first);
    return it.is_on_schedule() || it.read_failure || it.pace() == Pace::overdue;
  });
  std::vector<LogScan> scans;
  scans.reserve(places.size());
  for (const auto& entry : places) scans.push_back(commit_scan(*entry.second, reach, *sample));
  co_await scan_logs(cluster, &scans, budget);
  auto scan = scans.begin();
  for (const auto& entry : places) sample->paces.at(entry.first).read_failure = scan++->failure;
}

}  // namespace

asio::awaitable<void> survey_paces(ClusterClient& cluster, const GroupSample* earlier,
                                   GroupSample* now, ReadBudget* budget) {
  // In offsets. The last commit is usually enough, and is cheap also with large records.
  constexpr std::int64_t short_reach = 4;
  constexpr std::int64_t long_reach = 256;
  const TransactionsByProducer places =
      note_activity(*earlier, to_timestamp(cluster.clock().wall_time()), *now);
  co_await read_earlier_commits(cluster, places, short_reach, now, budget);
  co_await read_earlier_commits(cluster, places, long_reach, now, budget);
}

}  // namespace fencepost::client

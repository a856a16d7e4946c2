// One coroutine per leader reads in rounds. In a round, each of its partitions gets one fetch.
#include "client/admin/lag_counts.h"

#include <algorithm>
#include <utility>

#include "client/admin/batched_scan.h"
#include "client/admin/concurrently.h"
#include "client/admin/lag_counter.h"
#include "client/admin/log_scan.h"

namespace fencepost::client {

namespace {

constexpr int empty_fetches_max = 3;

struct LagJob {
  LagReading* reading;
  LagCounter counter;
  bool wants_more = true;
  int empty_fetches = 0;
  std::int32_t fetch_bytes_min = 0;  // raised when a batch has not fitted
  std::optional<Error> failure = {};
};

// What the coroutines of all leaders share.
struct LagLimits : SharedReadLimits {
  std::int64_t jobs_wanting_more;
};

struct PlannedRead {
  LagJob* job;
  LagCounter::Read read;
};

// Each partition gets an equal share of what is left, so short lags leave more to the long ones.
std::vector<PlannedRead> plan_lag_round(std::vector<LagJob>& jobs, LagLimits& limits) {
  std::vector<PlannedRead> round;
  for (LagJob& job : jobs) {
    if (job.wants_more) --limits.jobs_wanting_more;
    const std::int64_t share = limits.budget->bytes_left / (limits.jobs_wanting_more + 1);
    const std::optional<LagCounter::Read> read = job.counter.next_read(share);
    job.wants_more = read && !job.failure;
    if (!read || job.failure) continue;
    ++limits.jobs_wanting_more;
    round.push_back({&job, {read->offset, std::max(read->bytes_max, job.fetch_bytes_min)}});
  }
  return round;
}

// For a leader that has moved, a very large batch, or a remote segment.
asio::awaitable<void> read_lag_alone(LagLimits* limits, PlannedRead planned) {
  LagJob& job = *planned.job;
  const TopicPartition partition = job.reading->partition;
  const std::int64_t offset = planned.read.offset;
  Result<FetchedBatches> fetched =
      co_await fetch_stable_batches(*limits->cluster, partition, offset, planned.read.bytes_max);
  if (fetched.ok() && fetched->batches.empty()) {
    // If all offsets up to an open transaction are gone, only its first batch shows that.
    fetched = co_await fetch_batches(*limits->cluster, partition, offset, 1);
    if (fetched.ok() && !fetched->batches.empty() &&
        fetched->batches.front().header().base_offset < job.reading->end)
      fetched->batches.clear();
  }
  if (!fetched) {
    job.failure = fetched.error();
    co_return;
  }
  limits->budget->bytes_left -= fetched->size_bytes;
  if (!job.counter.take(offset, *fetched) && ++job.empty_fetches == empty_fetches_max)
    job.failure = no_records_at(partition, offset);
}

asio::awaitable<void> read_lag_round(LagLimits* limits, std::vector<PlannedRead> round) {
  for (std::size_t next = 0; next < round.size() && limits->allow_a_read();) {
    const std::size_t first = next;
    std::map<TopicPartition, WantedBatches> wanted;
    for (std::int64_t bytes = 0; next < round.size() && bytes < limits->request_bytes_max() &&
                                 wanted.size() < shared_fetch_partitions_max;
         ++next) {
      const LagCounter::Read read = round[next].read;
      wanted[round[next].job->reading->partition] = {read.offset, read.bytes_max};
      bytes += read.bytes_max;
    }
    std::map<TopicPartition, FetchedBatches> fetched =
        co_await fetch_together(*limits->cluster, wanted, IsolationLevel::read_committed);
    for (const auto& entry : fetched) limits->budget->bytes_left -= entry.second.size_bytes;
    for (std::size_t i = first; i < next; ++i) {
      LagJob& job = *round[i].job;
      const LagCounter::Read read = round[i].read;
      const auto found = fetched.find(job.reading->partition);
      if (found != fetched.end() && job.counter.take(read.offset, found->second)) continue;
      if (found != fetched.end() && wanted.size() > 1 &&
          read.bytes_max < shared_fetch_partition_bytes_max)
        job.fetch_bytes_min = 2 * read.bytes_max;
      else if (limits->allow_a_read())
        co_await read_lag_alone(limits, round[i]);
    }
  }
}

void add_dating_scans(LagReading& reading, std::vector<LogScan>& scans) {
  CountedLog* memory = reading.memory;
  std::map<std::int64_t, DatedOffset> known;
  if (memory != nullptr) known.swap(memory->dates);
  const auto find_date = [&](std::int64_t offset, std::optional<DatedOffset>& date) {
    const bool is_remembered = memory != nullptr && date.has_value();
    const auto take = [memory, offset, &date](const DatedOffset& record) {
      date = record;
      if (memory != nullptr) memory->dates[offset] = record;
    };
    if (date && date->timestamp_ms >= 0) return take(*date);
    if (known.contains(offset)) return take(known.at(offset));
    if (is_remembered) ++memory->missing_records;
    scans.push_back({reading.partition, offset, [=](const protocol::RecordBatchView& batch) {
                       const std::optional<DatedOffset> record = first_record_from(batch, offset);
                       if (record) take(*record);
                       if (is_remembered && record && record->offset == offset)
                         --memory->missing_records;
                       return !record;
                     }});
  };
  for (auto& entry : reading.unstable) find_date(entry.first, entry.second);
  // Remembered counts have no timestamps.
  for (auto& entry : reading.counts) {
    if (memory == nullptr || !entry.second) continue;
    std::optional<DatedOffset>& oldest = entry.second->oldest_readable;
    if (oldest) find_date(oldest->offset, oldest);
  }
}

asio::awaitable<void> read_lags_of_leader(LagLimits* limits, std::vector<LagJob>* jobs) {
  while (limits->allow_a_read()) {
    std::vector<PlannedRead> round = plan_lag_round(*jobs, *limits);
    if (round.empty()) break;
    co_await read_lag_round(limits, std::move(round));
  }
  for (LagJob& job : *jobs) {
    if (!job.failure) job.counter.remember_estimates();
    for (const std::int64_t position : job.reading->positions) {
      Result<LagCounts> result = job.failure.value_or(read_limit_reached());
      // After a failure, a readable record that was seen still counts, but its absence does not.
      const std::optional<LagCounts> counts = job.counter.counts_from(position);
      if (counts && (!job.failure || !counts->is_estimate || counts->readable > 0))
        result = *counts;
      job.reading->counts.emplace(position, std::move(result));
    }
  }
}

}  // namespace

asio::awaitable<void> read_lags(ClusterClient& cluster, std::vector<LagReading*> readings,
                                ReadBudget* budget, Instant deadline) {
  std::map<Address, std::size_t> leaders;
  std::vector<std::vector<LagJob>> jobs;
  for (LagReading* it : readings) {
    const Address leader = cluster.known_leader(it->partition).value_or(Leader()).address;
    const std::size_t index = leaders.try_emplace(leader, jobs.size()).first->second;
    jobs.resize(leaders.size());
    jobs[index].push_back({it, LagCounter(it->positions, it->end, it->memory)});
  }
  LagLimits limits{{&cluster, budget, deadline, std::ssize(jobs)}, std::ssize(readings)};
  const IndexedJob job = [&](std::size_t i) { return read_lags_of_leader(&limits, &jobs[i]); };
  co_await run_concurrently(jobs.size(), job);
  std::vector<LogScan> scans;
  for (const std::vector<LagJob>& of_leader : jobs)
    for (const LagJob& it : of_leader)
      if (!it.failure) add_dating_scans(*it.reading, scans);
  if (cluster.clock().now() < deadline) co_await scan_logs(cluster, &scans, budget);
}

}  // namespace fencepost::client

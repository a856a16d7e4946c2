// One coroutine per leader reads in rounds. In a round, each of its partitions gets one fetch.
#include "client/admin/lag_counts.h"

#include <algorithm>
#include <utility>

#include "client/admin/concurrently.h"
#include "client/admin/lag_counter.h"
#include "client/admin/log_scan.h"

namespace fencepost::client {

namespace {

constexpr std::int64_t shared_fetch_bytes_max = 8 << 20;
constexpr std::size_t shared_fetch_partitions_max = 500;
constexpr int empty_fetches_max = 3;

struct LagJob {
  LagReading* reading;
  LagCounter counter;
  bool wants_more = true;
  int empty_fetches = 0;
  std::optional<Error> failure = {};
};

// What the coroutines of all leaders share.
struct LagLimits {
  ClusterClient* cluster;
  ReadBudget* budget;
  Instant deadline;
  std::int64_t jobs_wanting_more;

  [[nodiscard]] bool allow_a_read() const {
    return budget->bytes_left > 0 && cluster->clock().now() < deadline;
  }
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
    round.push_back({&job, *read});
  }
  return round;
}

// For a leader that has moved, a batch above the partition's share, or a remote segment.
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
    job.failure = Error{ErrorKind::stalled,
                        to_string(partition) + " returned no records at offset " +
                            std::to_string(offset) + ", as tiered storage does when it is slow"};
}

asio::awaitable<void> read_lag_round(LagLimits* limits, std::vector<PlannedRead> round) {
  for (std::size_t next = 0; next < round.size() && limits->allow_a_read();) {
    const std::size_t first = next;
    std::map<TopicPartition, WantedBatches> wanted;
    for (std::int64_t bytes = 0; next < round.size() && bytes < shared_fetch_bytes_max &&
                                 wanted.size() < shared_fetch_partitions_max;
         ++next) {
      const LagCounter::Read read = round[next].read;
      wanted[round[next].job->reading->partition] = {read.offset, read.bytes_max};
      bytes += read.bytes_max;
    }
    std::map<TopicPartition, FetchedBatches> fetched =
        co_await fetch_stable_together(*limits->cluster, wanted);
    for (const auto& entry : fetched) limits->budget->bytes_left -= entry.second.size_bytes;
    for (std::size_t i = first; i < next; ++i) {
      LagJob& job = *round[i].job;
      if (job.counter.take(round[i].read.offset, fetched[job.reading->partition])) continue;
      if (limits->allow_a_read()) co_await read_lag_alone(limits, round[i]);
    }
  }
}

asio::awaitable<void> date_unstable_records(LagLimits* limits, LagReading* reading) {
  for (auto& entry : reading->unstable)
    for (std::int64_t offset = entry.first; !entry.second && limits->allow_a_read();) {
      const Result<FetchedBatches> fetched =
          co_await fetch_batches(*limits->cluster, reading->partition, offset, 1);
      if (!fetched || fetched->batches.empty()) break;
      limits->budget->bytes_left -= fetched->size_bytes;
      entry.second = first_record_from(fetched->batches.front(), offset);
      offset = fetched->batches.front().header().last_offset() + 1;
    }
}

asio::awaitable<void> read_lags_of_leader(LagLimits* limits, std::vector<LagJob>* jobs) {
  while (limits->allow_a_read()) {
    std::vector<PlannedRead> round = plan_lag_round(*jobs, *limits);
    if (round.empty()) break;
    co_await read_lag_round(limits, std::move(round));
  }
  for (LagJob& job : *jobs) {
    for (const std::int64_t position : job.reading->positions) {
      Result<LagCounts> result = job.failure.value_or(read_limit_reached());
      // After a failure, a readable record that was seen still counts, but its absence does not.
      const std::optional<LagCounts> counts = job.counter.counts_from(position);
      if (counts && (!job.failure || !counts->is_estimate || counts->readable > 0))
        result = *counts;
      job.reading->counts.emplace(position, std::move(result));
    }
    if (!job.failure) co_await date_unstable_records(limits, job.reading);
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
    jobs[index].push_back({it, LagCounter(it->positions, it->end)});
  }
  LagLimits limits{&cluster, budget, deadline, std::ssize(readings)};
  const IndexedJob job = [&](std::size_t i) { return read_lags_of_leader(&limits, &jobs[i]); };
  co_await run_concurrently(jobs.size(), job);
}

}  // namespace fencepost::client

#include "tools/probe/aborted_tail.h"

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "client/admin/concurrently.h"
#include "client/admin/lag_counter.h"
#include "client/admin/log_scan.h"

namespace fencepost::tools::txn {

namespace {

constexpr std::int32_t marker_fetch_bytes = 128;
constexpr std::int64_t tail_reach_max = 4096;  // in offsets
constexpr std::size_t remembered_aborts_max = 256;

// Takes the batches that follow the tail, up to `end`.
void extend_tail(const client::FetchedBatches& fetched, std::int64_t end, AbortedTail& tail) {
  const std::vector<client::LagKind> kinds = client::lag_kinds_of(fetched);
  for (std::size_t i = 0; i < kinds.size() && tail.end_offset < end; ++i) {
    const protocol::RecordBatchHeader& header = fetched.batches[i].header();
    tail.end_offset = header.last_offset() + 1;
    if (kinds[i] == &client::LagCounts::aborted) {
      tail.records += header.record_count;
    } else if (is_marker(fetched.batches[i], protocol::ControlType::abort)) {
      ++tail.transactions;
      tail.aborts.push_back(
          {header.producer_id, header.max_timestamp, tail.end_offset, tail.records});
      if (tail.aborts.size() > remembered_aborts_max) tail.aborts.pop_front();
      tail.transactional_id.clear();
    } else {
      tail = {tail.end_offset, tail.end_offset};
    }
  }
}

class TailSurvey {
 public:
  TailSurvey(client::ClusterClient& cluster, client::ReadBudget& budget)
      : limits_{&cluster, &budget,
                cluster.clock().now() + cluster.options().connection.request_timeout, 1} {}

  void add(const TopicPartition& partition, const client::LogBounds& log,
           const AbortedTails& earlier);
  asio::awaitable<AbortedTails> run();

 private:
  struct Job {
    TopicPartition partition;
    AbortedTail known;  // what lies below the offsets to read
    std::int64_t end = 0;
    std::optional<AbortedTail> found = {};

    [[nodiscard]] bool has_found_abort() const { return found && found->first_offset < end; }
  };
  using Jobs = std::vector<Job*>;

  asio::awaitable<void> read_last_markers(const Jobs* jobs);
  asio::awaitable<void> read_back(Job* job);
  asio::awaitable<void> read_all_back(Jobs jobs);

  client::SharedReadLimits limits_;
  std::vector<Job> jobs_;
  AbortedTails tails_;
};

void TailSurvey::add(const TopicPartition& partition, const client::LogBounds& log,
                     const AbortedTails& earlier) {
  const std::int64_t end = log.last_stable_offset;
  AbortedTail known{log.log_start_offset, log.log_start_offset};
  const auto before = earlier.find(partition);
  if (before != earlier.end() && before->second.end_offset >= log.log_start_offset &&
      before->second.end_offset <= end)
    known = before->second;
  known.has_new_commit = false;
  if (known.end_offset < end)
    jobs_.push_back({partition, known, end});
  else
    tails_[partition] = known;
}

// `jobs` have one leader.
asio::awaitable<void> TailSurvey::read_last_markers(const Jobs* jobs) {
  for (auto next = jobs->begin(); next != jobs->end() && limits_.allow_a_read();) {
    auto job = next;
    std::map<TopicPartition, client::WantedBatches> wanted;
    for (; next != jobs->end() && wanted.size() < client::shared_fetch_partitions_max; ++next)
      wanted[(*next)->partition] = {(*next)->end - 1, marker_fetch_bytes};
    auto fetched = co_await client::fetch_together(*limits_.cluster, wanted,
                                                   client::IsolationLevel::read_committed);
    for (; job != next; ++job) {
      const std::int64_t end = (*job)->end;
      const client::FetchedBatches& own = fetched[(*job)->partition];
      limits_.budget->bytes_left -= own.size_bytes;
      if (!own.batches.empty())
        extend_tail(own, end, (*job)->found.emplace(AbortedTail{end - 1, end - 1}));
    }
  }
}

// Reads longer and longer stretches, until one has a commit. After a failure, the last one counts.
asio::awaitable<void> TailSurvey::read_back(Job* job) {
  for (std::int64_t reach = job->found ? 16 : 1; reach <= tail_reach_max; reach *= 16) {
    const std::int64_t start = std::max(job->end - reach, job->known.end_offset);
    const bool is_whole = start == job->known.end_offset;
    AbortedTail tail = is_whole ? job->known : AbortedTail{start, start};
    while (tail.end_offset < job->end) {
      if (!limits_.allow_a_read()) co_return;
      const auto bytes = static_cast<std::int32_t>(std::min<std::int64_t>(256 * reach, 1 << 20));
      const auto fetched = co_await client::fetch_stable_batches(*limits_.cluster, job->partition,
                                                                 tail.end_offset, bytes);
      if (!fetched || fetched->batches.empty()) co_return;
      limits_.budget->bytes_left -= fetched->size_bytes;
      extend_tail(*fetched, job->end, tail);
    }
    job->found = tail;
    if (is_whole || tail.first_offset > start) co_return;
  }
  if (!job->found) co_return;
  job->found->first_offset = job->known.first_offset;
  job->found->may_be_longer = true;
}

asio::awaitable<void> TailSurvey::read_all_back(Jobs jobs) {
  const client::IndexedJob job = [&](std::size_t i) { return read_back(jobs[i]); };
  co_await client::run_concurrently(jobs.size(), job);
}

asio::awaitable<AbortedTails> TailSurvey::run() {
  std::map<client::Address, Jobs> by_leader;
  for (Job& it : jobs_)
    if (const auto leader = limits_.cluster->known_leader(it.partition))
      by_leader[leader->address].push_back(&it);
  for (const auto& entry : by_leader) co_await read_last_markers(&entry.second);
  // Where transactions overlap, the last offset holds a batch of any size. One such partition
  // stands for its topic, and the choice changes as the logs grow.
  std::map<std::string, Jobs> unread;
  Jobs wanted;
  for (Job& it : jobs_)
    if (it.has_found_abort() || (!it.found && it.known.records > 0))
      wanted.push_back(&it);
    else if (!it.found)
      unread[it.partition.topic].push_back(&it);
  for (auto& [topic, jobs] : unread) {
    const auto chosen = jobs.begin() + jobs.front()->end % std::ssize(jobs);
    wanted.push_back(*chosen);
    jobs.erase(chosen);
  }
  co_await read_all_back(wanted);
  Jobs rest;
  for (const Job* it : wanted)
    if (const auto others = unread.extract(it->has_found_abort() ? it->partition.topic : ""))
      rest.insert(rest.end(), others.mapped().begin(), others.mapped().end());
  co_await read_all_back(rest);
  for (const Job& it : jobs_) tails_[it.partition] = it.found.value_or(AbortedTail{it.end, it.end});
  co_return std::move(tails_);
}

}  // namespace

void AbortedTail::start_after(std::int64_t commit_ms) {
  if (aborts.empty() || aborts.front().time_ms > commit_ms) return;
  Abort last;
  for (; !aborts.empty() && aborts.front().time_ms <= commit_ms; aborts.pop_front())
    last = aborts.front();
  for (Abort& it : aborts) it.records -= last.records;
  first_offset = last.end_offset;
  records -= last.records;
  transactions = std::ssize(aborts);
  may_be_longer = false;
  has_new_commit = true;
}

bool AbortedTail::has_one_culprit() const {
  return aborts.size() < 2 ||
         std::ranges::count(aborts, aborts.back().producer_id, &Abort::producer_id) > 1;
}

bool is_marker(const protocol::RecordBatchView& batch, protocol::ControlType type) {
  const auto marker = protocol::read_marker(batch);
  return marker.ok() && marker->has_value() && (*marker)->type == type;
}

asio::awaitable<AbortedTails> read_aborted_tails(client::ClusterClient& cluster,
                                                 std::map<TopicPartition, client::LogBounds> logs,
                                                 const AbortedTails* earlier,
                                                 client::ReadBudget* budget) {
  TailSurvey survey(cluster, *budget);
  for (const auto& [partition, log] : logs) survey.add(partition, log, *earlier);
  co_return co_await survey.run();
}

}  // namespace fencepost::tools::txn

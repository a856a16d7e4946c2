#include "fencing/partition/count_search.h"

#include <algorithm>
#include <asio/this_coro.hpp>
#include <memory>
#include <set>

#include "client/consumer/offset_lister.h"
#include "client/network/event.h"
#include "client/routing/explained.h"

namespace fencepost::fencing {

namespace {

constexpr Duration leader_patience_min = std::chrono::seconds(2);
constexpr Duration leader_patience_max = std::chrono::seconds(32);
// In offsets. The copy is on the last record of a flush, and each takeover since has added two.
constexpr std::int64_t tail_length_min = 16;
constexpr std::int64_t tail_growth = 32;
// Snapshots of releases before 0.5.0 have no copy, and every instance would read them all.
constexpr std::int64_t records_without_copy_max = 10'000;

struct LogTail {
  std::string metadata;      // in its last copy; empty without one
  std::int64_t records = 0;  // the committed ones
};

// A call cannot be cancelled, so the lookups run in the background, and may outlive the search.
struct LogListing {
  client::OffsetLister lister;
  client::Event done;
  std::size_t pending = 0;
  std::map<std::int32_t, Result<InputLog>> logs = {};
};

// Only a missing ACL ends the search. After any other code, the partition is left unread.
Error read_error(const std::string& request, protocol::ErrorCode code) {
  Error error = client::error_of(request, code);
  if (code != protocol::ErrorCode::topic_authorization_failed) error.kind = ErrorKind::stalled;
  return error;
}

client::Task<std::int64_t> list_boundary(client::ClusterClient& cluster, LogListing& listing,
                                         TopicPartition partition, std::int64_t timestamp) {
  client::RetryPolicy policy;
  policy.time_max = policy.missing_max = leader_patience_min;
  policy.repeat_failed_calls = false;
  const client::Attempt<client::FoundStart> attempt = [&](bool fresh_lookup) {
    return listing.lister.find_start(partition, timestamp, std::nullopt, fresh_lookup);
  };
  const Result<client::FoundStart> found =
      co_await client::run_with_retries(cluster.clock(), policy, cluster.seed(), attempt);
  if (!found) co_return found.error();
  if (found->error_code != protocol::ErrorCode::none)
    co_return read_error("ListOffsets", found->error_code);
  co_return found->offset;
}

asio::awaitable<void> list_log(client::ClusterClient& cluster, std::shared_ptr<LogListing> listing,
                               TopicPartition partition) {
  const Result<std::int64_t> end =
      co_await list_boundary(cluster, *listing, partition, client::latest_timestamp);
  Result<std::int64_t> start = end;
  if (end && *end > 0)
    start = co_await list_boundary(cluster, *listing, partition, client::earliest_timestamp);
  listing->logs.insert_or_assign(partition.partition,
                                 start ? Result<InputLog>(InputLog{*start, *end}) : start.error());
  if (--listing->pending == 0) listing->done.set();
}

Error silent_leader_error() {
  return {ErrorKind::stalled, "its leader does not respond"};
}

// Empty without one.
std::string metadata_of_copy(const protocol::Record& record) {
  const auto header =
      std::ranges::find(record.headers, position_header_name, &protocol::RecordHeader::key);
  if (header == record.headers.end() || !header->value) return "";
  return PositionCopy::parse(header->value->text()).value_or(PositionCopy()).metadata;
}

bool counts_keys(const std::string& metadata) {
  return !metadata.empty() &&
         parse_committed_state(metadata).value_or(CommittedState()).digest.keys > 0;
}

// Reads from the stream's position to `end`, or to the last stable offset if that is lower.
client::Task<LogTail> read_tail(client::PartitionStream& stream, std::int64_t end,
                                client::Clock& clock, Duration patience) {
  LogTail tail;
  for (Instant deadline = clock.now() + patience; stream.position() < end && !stream.is_at_end();) {
    const std::int64_t before = stream.position();
    const Result<client::Fetched> fetched = co_await stream.poll(deadline);
    if (!fetched) co_return fetched.error();
    if (fetched->error_code != protocol::ErrorCode::none)
      co_return read_error("Fetch", fetched->error_code);
    for (; const protocol::Record* record = stream.next(); ++tail.records)
      if (std::string metadata = metadata_of_copy(*record); !metadata.empty())
        tail.metadata = std::move(metadata);
    if (stream.position() > before) deadline = clock.now() + patience;
    if (clock.now() >= deadline) co_return silent_leader_error();
  }
  co_return tail;
}

// Another program's open transaction can hide committed keys. Waiting for it would also wait for
// the transaction of a crashed owner, which only the takeover aborts. So any copy with keys counts.
client::Task<LogTail> with_unstable_keys(client::ClusterClient& cluster, TopicPartition partition,
                                         InputLog unstable, std::int32_t bytes_max, LogTail tail) {
  for (std::int64_t offset = unstable.start; offset < unstable.end;) {
    const Result<client::Fetched> fetched = co_await client::fetch(
        cluster, partition, offset,
        {.isolation_level = client::IsolationLevel::read_uncommitted, .bytes_max = bytes_max});
    if (!fetched) co_return fetched.error();
    if (fetched->error_code != protocol::ErrorCode::none)
      co_return read_error("Fetch", fetched->error_code);
    if (fetched->position <= offset) co_return Error{ErrorKind::stalled, "Fetch returns nothing"};
    for (const protocol::Record& record : fetched->records)
      if (std::string metadata = metadata_of_copy(record); counts_keys(metadata))
        co_return LogTail{std::move(metadata)};
    offset = fetched->position;
  }
  co_return tail;
}

}  // namespace

CountSearch::CountSearch(client::ClusterClient& cluster, client::Fetcher& fetcher,
                         const PartitionTaskOptions& options)
    : cluster_(cluster),
      fetcher_(fetcher),
      group_id_(options.owner.group_id),
      snapshots_(options.owner.snapshots.topic),
      fetch_wait_(options.fetch_wait),
      fetch_bytes_max_(
          std::min(options.owner.recovery.fetch_bytes_max, options.fetcher.response_bytes_max)),
      facts_{.input = options.owner.input.topic} {}

Result<void> CountSearch::note_unread(std::int32_t partition, const Error& error) {
  facts_.unread =
      to_string(TopicPartition{snapshots_, partition}) + " cannot be read: " + error.text;
  if (error.kind == ErrorKind::refused) return Error{error.kind, facts_.unread};
  return {};
}

client::Task<CountSearch::Logs> CountSearch::list_unread_logs(std::int32_t count) {
  const asio::any_io_executor executor = co_await asio::this_coro::executor;
  const auto listing = std::make_shared<LogListing>(
      client::OffsetLister(cluster_, client::IsolationLevel::read_uncommitted),
      client::Event(executor));
  for (TopicPartition partition{snapshots_, 0}; partition.partition < count;
       ++partition.partition) {
    if (facts_.copies.contains(partition.partition)) continue;
    if (!cluster_.known_leader(partition)) {
      facts_.unread = to_string(partition) + " has no leader";
      continue;
    }
    ++listing->pending;
    listing->logs.emplace(partition.partition, silent_leader_error());
    fetcher_.run_in_background(list_log(cluster_, listing, partition));
  }
  client::Clock& clock = cluster_.clock();
  if (listing->pending > 0)
    co_await client::wait_until(listing->done, clock, clock.now() + patience_);
  Logs logs;
  for (const auto& [partition, log] : listing->logs) {
    if (log)
      logs[partition] = *log;
    else if (const Result<void> noted = note_unread(partition, log.error()); !noted)
      co_return noted.error();
    facts_.is_used |= log && log->end > 0;
  }
  co_return logs;
}

client::Task<void> CountSearch::read_tails(Logs& logs, std::int64_t length) {
  // All streams begin at once, so that they share their Fetch requests.
  std::map<std::int32_t, std::unique_ptr<client::PartitionStream>> streams;
  for (const auto& [partition, log] : logs) {
    auto& stream = streams[partition] =
        std::make_unique<client::PartitionStream>(fetcher_, TopicPartition{snapshots_, partition});
    if (log.end > log.start) stream->seek(std::max(log.start, log.end - length));
  }
  std::set<client::Address> silent;
  for (auto& [partition, stream] : streams) {
    const InputLog log = logs.at(partition);
    Result<LogTail> tail = LogTail();
    if (silent.contains(stream->leader().address))
      tail = silent_leader_error();
    else if (log.end > log.start)
      tail = co_await read_tail(*stream, log.end, cluster_.clock(), patience_ + fetch_wait_);
    const InputLog unstable{std::max(stream->end_offset(), log.start), log.end};
    stream->suspend();
    if (tail && tail->metadata.empty() && log.end - length > log.start &&
        tail->records < records_without_copy_max)
      continue;
    logs.erase(partition);
    // A hidden flush has a record and a marker, behind the record of the open transaction.
    if (tail && !counts_keys(tail->metadata) && unstable.end - unstable.start > 2)
      tail = co_await with_unstable_keys(cluster_, stream->partition(), unstable, fetch_bytes_max_,
                                         *tail);
    if (!tail) {
      if (const Result<void> noted = note_unread(partition, tail.error()); !noted) co_return noted;
      silent.insert(stream->leader().address);
      continue;
    }
    facts_.copies[partition] = tail->metadata;
    // The lowest partition with keys decides.
    if (!counts_keys(tail->metadata)) continue;
    logs.erase(logs.upper_bound(partition), logs.end());
    break;
  }
  co_return Result<void>();
}

client::Task<CountVerdict> CountSearch::judge(Uuid input_id, PartitionCounts counts,
                                              const GroupProgress& progress) {
  if (input_id != facts_.input_id) {
    facts_ = {.input = facts_.input, .input_id = input_id};
    patience_ = {};
  }
  patience_ = std::clamp(2 * patience_, leader_patience_min, leader_patience_max);
  facts_.partitions = counts.input;
  facts_.offsets.clear();
  for (const GroupProgress::Partition& partition : progress.partitions)
    if (partition.state) facts_.offsets.push_back(*partition.state);
  if (const CountVerdict verdict = judge_count({.offsets = facts_.offsets});
      verdict.check != CountCheck::unknown)
    co_return verdict;
  facts_.unread.clear();
  Result<Logs> logs = co_await list_unread_logs(counts.snapshots);
  if (!logs) co_return logs.error();
  for (std::int64_t length = tail_length_min; !logs->empty(); length *= tail_growth) {
    const Result<void> read = co_await read_tails(*logs, length);
    if (!read) co_return read.error();
  }
  if (!facts_.unread.empty()) {
    Result<std::vector<std::string>> offsets =
        co_await fetch_all_offset_metadata(cluster_, group_id_);
    if (!offsets) co_return offsets.error();
    facts_.all_offsets = std::move(*offsets);
  }
  co_return judge_count(facts_);
}

}  // namespace fencepost::fencing

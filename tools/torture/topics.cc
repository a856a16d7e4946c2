#include "tools/torture/topics.h"

#include "client/consumer/partition_reader.h"
#include "client/routing/explained.h"
#include "client/routing/retry.h"
#include "fencing/partition_owner.h"
#include "tools/torture/input.h"

namespace fencepost::tools {

namespace {

using client::Task;
using protocol::ErrorCode;

using RecordVisitor = std::function<void(const protocol::Record&)>;

// Visits all committed records up to the high watermark.
Task<void> read_all(client::ClusterClient& cluster, TopicPartition partition,
                    const RecordVisitor& visit) {
  constexpr Duration patience = std::chrono::minutes(2);
  Result<std::int64_t> end =
      co_await client::list_offset_within(cluster, partition, client::latest_timestamp,
                                          client::IsolationLevel::read_uncommitted, patience);
  if (!end) co_return end.error();
  Instant deadline = cluster.clock().now() + patience;
  client::PartitionReader reader(cluster, partition);
  const client::Attempt<client::Fetched> poll = [&reader](bool) { return reader.poll(); };
  client::RetryPolicy policy{.missing_max = patience, .repeat_unknown_outcome = true};
  while (reader.position() < *end) {
    const std::int64_t position = reader.position();
    policy.time_max = deadline - cluster.clock().now();
    auto fetched = co_await client::run_with_retries(cluster.clock(), policy, cluster.seed(), poll);
    if (!fetched) co_return fetched.error();
    if (fetched->error_code == ErrorCode::offset_out_of_range)
      co_return Error{ErrorKind::refused,
                      to_string(partition) + " no longer has offset " + std::to_string(position) +
                          ", so the run cannot be judged; if retention deleted it, raise "
                          "retention.ms or retention.bytes with --topic-config"};
    if (fetched->error_code != ErrorCode::none)
      co_return client::error_of("Fetch of " + to_string(partition), fetched->error_code);
    if (reader.position() > position) deadline = cluster.clock().now() + patience;
    if (cluster.clock().now() > deadline)
      co_return Error{ErrorKind::stalled, "reading " + to_string(partition) + " stops at " +
                                              std::to_string(reader.position()) + " of " +
                                              std::to_string(*end)};
    for (const protocol::Record& record : fetched->records)
      if (record.offset < *end) visit(record);
  }
  co_await reader.close();
  co_return Result<void>();
}

std::string field_text(const protocol::OptionalBytes& bytes) {
  return bytes.has_value() ? std::string(bytes->text()) : std::string();
}

}  // namespace

asio::awaitable<bool> is_read_to_end(client::ClusterClient& cluster, TortureTopics topics,
                                     std::function<bool()> should_stop) {
  fencing::PartitionOwnerOptions owner;
  owner.group_id = topics.group;
  owner.recovery.stall_timeout = std::chrono::seconds(5);
  owner.recovery.should_stop = should_stop;
  for (int i = 0; i < topics.partitions; ++i) {
    owner.input = {topics.input, i};
    Result<fencing::InputPosition> committed = co_await fencing::committed_offset(cluster, owner);
    Result<std::int64_t> end = co_await client::list_offset_within(
        cluster, owner.input, client::latest_timestamp, client::IsolationLevel::read_uncommitted,
        owner.recovery.stall_timeout, should_stop);
    if (!committed || !end || *committed < *end) co_return false;
  }
  co_return true;
}

asio::awaitable<bool> has_committed_past(client::ClusterClient& cluster, TortureTopics topics,
                                         std::vector<std::int64_t> offsets) {
  fencing::PartitionOwnerOptions owner;
  owner.group_id = topics.group;
  owner.recovery.stall_timeout = std::chrono::seconds(5);
  owner.input = {topics.input, 0};
  for (const std::int64_t offset : offsets) {
    const auto committed = co_await fencing::committed_offset(cluster, owner);
    if (!committed || committed->offset <= offset) co_return false;
    ++owner.input.partition;
  }
  co_return true;
}

Task<SeenPartition> read_partition(client::ClusterClient& cluster, TortureTopics topics,
                                   int partition) {
  SeenPartition seen;
  seen.index = partition;
  fencing::PartitionOwnerOptions owner;
  owner.group_id = topics.group;
  owner.input = {topics.input, partition};
  Result<fencing::InputPosition> committed = co_await fencing::committed_offset(cluster, owner);
  if (!committed) co_return committed.error();
  seen.committed_offset = committed->offset;
  const TopicPartition input{topics.input, partition};
  const RecordVisitor add_event = [&seen](const protocol::Record& it) {
    seen.events.push_back(seen_event(it));
  };
  const Result<void> events = co_await read_all(cluster, input, add_event);
  if (!events) co_return events.error();
  const TopicPartition state{topics.snapshots, partition};
  const RecordVisitor add_snapshot = [&seen](const protocol::Record& it) {
    if (fencing::is_position_record(it)) return;
    const Result<fencing::SnapshotSource> source = fencing::source_of(it);
    seen.snapshots.push_back(
        {it.offset, field_text(it.key), field_text(it.value), source ? source->offset : -1});
  };
  const Result<void> snapshots = co_await read_all(cluster, state, add_snapshot);
  if (!snapshots) co_return snapshots.error();
  co_return seen;
}

Task<std::vector<SeenOutput>> read_output(client::ClusterClient& cluster, TortureTopics topics) {
  std::vector<SeenOutput> output;
  for (int index = 0; index < topics.partitions; ++index) {
    const TopicPartition partition{topics.output, index};
    const RecordVisitor add = [&output, index](const protocol::Record& it) {
      output.push_back({index, it.offset, field_text(it.key), field_text(it.value), it.timestamp});
    };
    const Result<void> read = co_await read_all(cluster, partition, add);
    if (!read) co_return read.error();
  }
  co_return output;
}

}  // namespace fencepost::tools

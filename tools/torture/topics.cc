#include "tools/torture/topics.h"

#include "client/consumer/partition_reader.h"
#include "client/consumer/record_cursor.h"
#include "client/producer/partitioner.h"
#include "client/routing/explained.h"
#include "client/routing/retry.h"
#include "fencing/partition_owner.h"
#include "tools/simulation/record_generator.h"

namespace fencepost::tools {

namespace {

using client::Task;
using protocol::ErrorCode;

constexpr std::string_view payload_header_name = "payload";

// All committed records up to the high watermark.
Task<std::vector<protocol::Record>> read_all(client::ClusterClient& cluster,
                                             TopicPartition partition) {
  constexpr Duration patience = std::chrono::minutes(2);
  Result<std::int64_t> end =
      co_await client::list_offset_within(cluster, partition, client::latest_timestamp,
                                          client::IsolationLevel::read_uncommitted, patience);
  if (!end) co_return end.error();
  const Instant deadline = cluster.clock().now() + patience;
  std::vector<protocol::Record> records;
  client::PartitionReader reader(cluster, partition);
  const client::Attempt<client::Fetched> poll = [&reader](bool) { return reader.poll(); };
  client::RetryPolicy policy{.missing_max = patience, .repeat_unknown_outcome = true};
  while (reader.position() < *end) {
    policy.time_max = deadline - cluster.clock().now();
    auto fetched = co_await client::run_with_retries(cluster.clock(), policy, cluster.seed(), poll);
    if (!fetched) co_return fetched.error();
    if (fetched->error_code != ErrorCode::none)
      co_return client::error_of("Fetch of " + to_string(partition), fetched->error_code);
    if (cluster.clock().now() > deadline)
      co_return Error{ErrorKind::stalled, "reading " + to_string(partition) + " stops at " +
                                              std::to_string(reader.position()) + " of " +
                                              std::to_string(*end)};
    for (protocol::Record& record : fetched->records) {
      // No claim needs the payloads, which would fill the memory after a long run.
      if (!record.headers.empty() && record.headers.back().key == payload_header_name)
        record.headers.clear();
      if (record.offset < *end) records.push_back(client::owning_copy(record));
    }
  }
  co_await reader.close();
  co_return records;
}

std::string text_of(const protocol::OptionalBytes& bytes) {
  return bytes.has_value() ? std::string(bytes->text()) : std::string();
}

// The example services accept only numbers as values, so the generated value goes into a header.
protocol::NewRecord draw_event(const TortureInput& input, Random& random,
                               simulation::RecordGenerator& generator) {
  protocol::NewRecord record;
  if (input.is_under_quota) {
    record.key = SharedBytes::copy_of("k" + std::to_string(random.below(input.keys)));
  } else {
    record = to_new_record(generator.next());
    record.headers.push_back({std::string(payload_header_name), record.value});
  }
  record.value = SharedBytes::copy_of(std::to_string(1 + random.below(9)));
  return record;
}

}  // namespace

Task<std::int64_t> produce_events(client::ClusterClient& cluster, asio::any_io_executor executor,
                                  TortureTopics topics, TortureInput input,
                                  const bool* should_stop) {
  constexpr int rounds_per_second = 50;
  std::vector<std::unique_ptr<client::TransactionalProducer>> producers;  // by codec
  client::ProducerOutcome outcome;
  for (int id = 0; outcome.ok() && protocol::compression_of(id); ++id) {
    client::TransactionalProducerOptions options;
    options.pipeline.compression = static_cast<protocol::CompressionType>(id);
    producers.push_back(
        std::make_unique<client::TransactionalProducer>(executor, cluster, options));
    outcome = co_await producers.back()->init();
  }
  Random random(input.seed, "events");
  simulation::RecordGenerator generator(input.seed, {.key_count = input.keys});
  std::int64_t acknowledged = 0;
  while (outcome.ok() && !*should_stop) {
    client::TransactionalProducer& producer =
        *producers[static_cast<std::size_t>(generator.codec())];
    const int count = std::max(input.events_per_second / rounds_per_second, 1);
    for (int i = 0; i < count; ++i) {
      auto partition =
          static_cast<std::int32_t>(random.below(static_cast<std::uint64_t>(topics.partitions)));
      protocol::NewRecord record = draw_event(input, random, generator);
      if (!topics.output.empty())
        partition = client::partition_of_key(text_of(record.key), topics.partitions);
      producer.append({topics.input, partition}, std::move(record));
    }
    outcome = co_await producer.flush();
    if (outcome.ok()) acknowledged += count;
    co_await cluster.clock().sleep_until(cluster.clock().now() +
                                         milliseconds(1000 / rounds_per_second));
  }
  if (!outcome.ok()) co_return client::error_of(outcome);
  co_return acknowledged;
}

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
  Result<std::vector<protocol::Record>> events = co_await read_all(cluster, input);
  if (!events) co_return events.error();
  for (const protocol::Record& it : *events)
    seen.events.push_back(
        {it.offset, text_of(it.key), text_of(it.value), it.leader_epoch, it.timestamp});
  const TopicPartition state{topics.snapshots, partition};
  Result<std::vector<protocol::Record>> snapshots = co_await read_all(cluster, state);
  if (!snapshots) co_return snapshots.error();
  for (const protocol::Record& it : *snapshots) {
    const Result<fencing::SnapshotSource> source = fencing::source_of(it);
    seen.snapshots.push_back(
        {it.offset, text_of(it.key), text_of(it.value), source ? source->offset : -1});
  }
  co_return seen;
}

Task<std::vector<SeenOutput>> read_output(client::ClusterClient& cluster, TortureTopics topics) {
  std::vector<SeenOutput> output;
  for (int index = 0; index < topics.partitions; ++index) {
    const TopicPartition partition{topics.output, index};
    const Result<std::vector<protocol::Record>> records = co_await read_all(cluster, partition);
    if (!records) co_return records.error();
    for (const protocol::Record& it : *records)
      output.push_back({index, it.offset, text_of(it.key), text_of(it.value), it.timestamp});
  }
  co_return output;
}

}  // namespace fencepost::tools

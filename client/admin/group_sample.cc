#include "client/admin/group_sample.h"

#include <utility>
#include <vector>

#include "client/admin/log_scan.h"
#include "client/admin/open_transaction.h"
#include "client/admin/partitions.h"
#include "protocol/codec.h"
#include "protocol/coordinator_partition.h"
#include "protocol/reader.h"
#include "protocol/records/group_log.h"

namespace fencepost::client {

namespace {

asio::awaitable<void> search_open_transactions(ClusterClient& cluster, std::string group,
                                               GroupSample* sample) {
  HangingScope scope;
  scope.includes_younger = true;
  for (const auto& entry : sample->bounds)
    if (entry.second.ok()) scope.partitions.insert(entry.first);
  const Result<std::vector<TopicPartition>> logs =
      co_await list_partitions(cluster, offsets_log_topic);
  sample->offsets_log.topic = offsets_log_topic;
  sample->offsets_log.partition =
      logs.ok() ? protocol::partition_for_key(group, static_cast<std::int32_t>(logs->size())) : -1;
  if (logs.ok())
    scope.partitions.insert(sample->offsets_log);
  else
    sample->unsearched.emplace(sample->offsets_log, logs.error());
  if (scope.partitions.empty()) co_return;
  const std::int64_t now_ms = to_timestamp(cluster.clock().wall_time());
  const Result<HangingSearch> search = co_await find_hanging_transactions(cluster, scope, now_ms);
  if (!search) {
    for (const TopicPartition& it : scope.partitions)
      sample->unsearched.emplace(it, search.error());
    co_return;
  }
  for (const PartitionProducers& it : search->could_not_ask)
    if (it.failure) sample->unsearched.emplace(it.partition, *it.failure);
  for (const HangingTransaction& it : all_open(*search))
    sample->open[it.partition].emplace(it.producer.current_txn_start_offset, it);
}

void add_offset_key(const protocol::Record& record, const std::string& group,
                    std::set<TopicPartition>& partitions) {
  if (!record.key) return;
  protocol::Reader reader(*record.key);
  // Record types 0 and 1 are offset commits, and have the same key.
  protocol::LegacyOffsetCommitKey key;
  if (reader.uint16() <= 1 &&
      protocol::Codec<protocol::LegacyOffsetCommitKey>::decode(reader, 0, key) &&
      key.group == group)
    partitions.insert({key.topic, key.partition});
}

}  // namespace

Task<GroupSample> sample_group(ClusterClient& cluster, std::string group,
                               std::set<TopicPartition> assigned) {
  GroupSample sample;
  // In this order, an offset is above the high watermark only if it really is outside the log.
  Result<CommittedOffsets> committed = co_await fetch_committed_offsets(cluster, group, assigned);
  if (!committed) co_return committed.error();
  sample.committed = std::move(*committed);
  Result<BoundsByPartition> bounds = co_await list_log_bounds(cluster, sample.committed.partitions);
  if (!bounds) co_return bounds.error();
  sample.bounds = std::move(*bounds);
  co_await search_open_transactions(cluster, group, &sample);
  co_return sample;
}

asio::awaitable<void> search_logs_instead(ClusterClient& cluster, TopicPartition partition,
                                          GroupSample* sample) {
  const auto failure = sample->unsearched.find(partition);
  if (failure == sample->unsearched.end() || failure->second.kind != ErrorKind::unsupported_version)
    co_return;
  const Result<std::vector<ActiveProducer>> producers = co_await open_producers(cluster, partition);
  if (!producers) co_return;
  sample->unsearched.erase(failure);
  const Duration age_min = HangingScope().age_min;
  for (const ActiveProducer& it : *producers) {
    const std::int64_t now_ms = to_timestamp(cluster.clock().wall_time());
    const auto checked = co_await check_hanging(cluster, partition, it, age_min, now_ms);
    if (checked.ok()) sample->open[partition].emplace(it.current_txn_start_offset, *checked);
  }
}

Task<std::set<TopicPartition>> read_pending_offsets(ClusterClient& cluster, std::string group,
                                                    HangingTransaction transaction) {
  std::set<TopicPartition> pending;
  const BatchVisitor visit = [&](const protocol::RecordBatchView& batch) {
    if (batch.header().producer_id != transaction.producer.producer_id) return true;
    if (batch.header().is_control_batch()) {  // It has ended meanwhile.
      pending.clear();
      return false;
    }
    const Result<std::vector<protocol::Record>> records = batch.records();
    if (records.ok())
      for (const protocol::Record& it : *records) add_offset_key(it, group, pending);
    return true;
  };
  const Result<void> scanned = co_await scan_log(
      cluster, transaction.partition, transaction.producer.current_txn_start_offset, visit);
  if (!scanned) co_return scanned.error();
  co_return pending;
}

}  // namespace fencepost::client

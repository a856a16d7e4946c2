#include "client/admin/group_blockers.h"

#include <algorithm>
#include <map>
#include <utility>

#include "client/admin/log_scan.h"
#include "client/admin/partitions.h"
#include "client/group/group_member.h"
#include "client/routing/explained.h"
#include "client/routing/retry.h"
#include "protocol/codec.h"
#include "protocol/coordinator_partition.h"
#include "protocol/messages/offset_fetch.h"
#include "protocol/reader.h"
#include "protocol/records/group_log.h"

namespace fencepost::client {

namespace {

constexpr int last_single_group_offset_fetch = 7;
constexpr Duration blocking_time_min = std::chrono::seconds(1);

// The group's partitions and their open transactions at one moment.
struct GroupSample {
  std::set<TopicPartition> partitions;
  std::set<TopicPartition> unstable;
  std::map<std::pair<TopicPartition, std::int64_t>, HangingTransaction> open;  // by start offset
  std::vector<PartitionProducers> unchecked;
};

// Adds the result of an OffsetFetch for `partitions`, or for all committed offsets if it is empty.
Task<void> sample_offsets(ClusterClient& cluster, std::string group,
                          std::set<TopicPartition> partitions, GroupSample* sample) {
  protocol::OffsetFetchRequest request;
  request.group_id = group;
  request.require_stable = true;
  for (const TopicPartition& it : partitions) {
    if (request.topics->empty() || request.topics->back().name != it.topic)
      request.topics->emplace_back().name = it.topic;
    request.topics->back().partition_indexes.push_back(it.partition);
  }
  if (partitions.empty()) request.topics.reset();
  RetryPolicy policy;
  policy.time_max = cluster.options().connection.request_timeout;
  policy.repeat_unknown_outcome = true;
  Backoff backoff(policy, cluster.clock().now(), 0);
  while (true) {
    CallOptions call;
    call.version_max = last_single_group_offset_fetch;
    call.fresh_lookup = backoff.needs_fresh_lookup();
    const Result<protocol::OffsetFetchResponse> response =
        co_await cluster.call_coordinator(CoordinatorType::group, group, request, call);
    const Instant now = cluster.clock().now();
    const std::optional<Instant> again = response.ok() ? backoff.after(response->error_code, now)
                                                       : backoff.after(response.error(), now);
    if (again) {
      co_await cluster.clock().sleep_until(*again);
      continue;
    }
    if (!response) co_return response.error();
    if (response->error_code != protocol::ErrorCode::none)
      co_return error_of("OffsetFetch of " + group, response->error_code);
    for (const FetchedOffset& it : fetched_offsets(*response)) {
      sample->partitions.insert(it.partition);
      if (it.error_code == protocol::ErrorCode::unstable_offset_commit)
        sample->unstable.insert(it.partition);
    }
    co_return Result<void>();
  }
}

Task<GroupSample> sample_group(ClusterClient& cluster, std::string group,
                               std::set<TopicPartition> assigned) {
  GroupSample sample;
  const std::set<TopicPartition> all;
  Result<void> fetched = co_await sample_offsets(cluster, group, all, &sample);
  // A fetch of all offsets leaves out a partition whose first offset is still pending.
  if (fetched.ok() && !assigned.empty())
    fetched = co_await sample_offsets(cluster, group, assigned, &sample);
  if (!fetched) co_return fetched.error();
  HangingScope scope;
  scope.includes_younger = true;
  scope.partitions = sample.partitions;
  const Result<std::vector<TopicPartition>> logs =
      co_await list_partitions(cluster, offsets_log_topic);
  const TopicPartition whole_topic{offsets_log_topic, -1};
  if (logs.ok())
    scope.partitions.insert(
        {offsets_log_topic,
         protocol::partition_for_key(group, static_cast<std::int32_t>(logs->size()))});
  else if (is_retriable(logs.error()) || !sample.unstable.empty())  // Else no ACL is needed.
    sample.unchecked.push_back({whole_topic, logs.error(), {}});
  if (scope.partitions.empty()) co_return sample;
  const std::int64_t now_ms = to_timestamp(cluster.clock().wall_time());
  const Result<HangingSearch> search = co_await find_hanging_transactions(cluster, scope, now_ms);
  if (!search) {
    for (const TopicPartition& it : scope.partitions)
      sample.unchecked.push_back({it, search.error(), {}});
    co_return sample;
  }
  for (const PartitionProducers& it : search->could_not_ask) sample.unchecked.push_back(it);
  for (const HangingTransaction& it : all_open(*search))
    sample.open.emplace(std::pair(it.partition, it.producer.current_txn_start_offset), it);
  co_return sample;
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

// Fills in the partitions for which the blocker's transaction has pending offsets of the group.
Task<void> read_pending_offsets(ClusterClient& cluster, std::string group, GroupBlocker* blocker) {
  const HangingTransaction& transaction = *blocker->transaction;
  const BatchVisitor visit = [&](const protocol::RecordBatchView& batch) {
    if (batch.header().producer_id != transaction.producer.producer_id) return true;
    if (batch.header().is_control_batch()) {  // It has ended meanwhile.
      blocker->blocked.clear();
      return false;
    }
    const Result<std::vector<protocol::Record>> records = batch.records();
    if (records.ok())
      for (const protocol::Record& it : *records) add_offset_key(it, group, blocker->blocked);
    return true;
  };
  co_return co_await scan_log(cluster, transaction.partition,
                              transaction.producer.current_txn_start_offset, visit);
}

}  // namespace

Task<GroupBlockers> find_group_blockers(ClusterClient& cluster, std::string group,
                                        std::set<TopicPartition> assigned) {
  const Result<GroupSample> first = co_await sample_group(cluster, group, assigned);
  if (!first) co_return first.error();
  GroupBlockers result;
  result.unchecked = first->unchecked;
  if (first->open.empty() && first->unstable.empty()) co_return result;
  co_await cluster.clock().sleep_until(cluster.clock().now() + blocking_time_min);
  const Result<GroupSample> second = co_await sample_group(cluster, group, assigned);
  if (!second) co_return second.error();
  result.unchecked = second->unchecked;
  for (const auto& entry : second->open) {
    if (!first->open.contains(entry.first)) continue;
    const TopicPartition& partition = entry.second.partition;
    GroupBlocker blocker{entry.second, {}, partition.topic == offsets_log_topic};
    if (blocker.holds_offsets) {
      const Result<void> read = co_await read_pending_offsets(cluster, group, &blocker);
      if (!read) result.unchecked.push_back({partition, read.error(), {}});
    } else {
      blocker.blocked.insert(partition);
    }
    if (!blocker.blocked.empty()) result.blockers.push_back(std::move(blocker));
  }
  const bool has_read_offsets_log = std::ranges::none_of(
      result.unchecked,
      [](const PartitionProducers& it) { return it.partition.topic == offsets_log_topic; });
  if (has_read_offsets_log) co_return result;
  GroupBlocker unidentified{std::nullopt, {}, true};
  for (const TopicPartition& it : second->unstable)
    if (first->unstable.contains(it)) unidentified.blocked.insert(it);
  for (const GroupBlocker& blocker : result.blockers)
    if (blocker.holds_offsets)
      for (const TopicPartition& it : blocker.blocked) unidentified.blocked.erase(it);
  if (!unidentified.blocked.empty()) result.blockers.push_back(std::move(unidentified));
  co_return result;
}

}  // namespace fencepost::client

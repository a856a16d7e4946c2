#include "client/admin/share_groups.h"

#include <algorithm>

#include "client/admin/configs.h"
#include "client/admin/lag_counter.h"
#include "client/admin/lag_verdict.h"
#include "client/routing/explained.h"
#include "client/routing/retry.h"
#include "protocol/base/text.h"
#include "protocol/messages/describe_share_group_offsets.h"

namespace fencepost::client {

namespace {

using ShareOffsetsResponse = protocol::DescribeShareGroupOffsetsResponse;

protocol::ErrorCode share_offsets_error(const ShareOffsetsResponse& response) {
  return response.groups.empty() ? protocol::ErrorCode::unknown_server_error
                                 : response.groups.front().error_code;
}

void store_share_offsets(const ShareOffsetsResponse::Group& group, CommittedOffsets& result) {
  for (const auto& topic : group.topics)
    for (const auto& it : topic.partitions) {
      const TopicPartition partition{topic.topic_name, it.partition_index};
      result.partitions.insert(partition);
      if (it.error_code != protocol::ErrorCode::none) {
        result.failures.emplace(
            partition,
            error_of("DescribeShareGroupOffsets of " + to_string(partition), it.error_code));
      } else if (it.start_offset >= 0) {
        result.offsets[partition] = it.start_offset;
        if (it.lag >= 0) result.share_lags[partition] = it.lag;
      }
    }
}

}  // namespace

asio::awaitable<void> read_share_settings(ClusterClient& cluster, std::vector<GroupQuery>* groups) {
  const std::string locks = "share.partition.max.record.locks";
  std::set<std::string> names;
  for (const GroupQuery& it : *groups)
    if (it.options.share) names.insert(it.group);
  if (names.empty()) co_return;
  const std::vector<std::string> all_keys;
  ConfigsByName configs = co_await read_configs(cluster, ConfigResource::group, names, all_keys);
  // Before Kafka 4.3, only the brokers have a limit on record locks.
  std::set<std::string> brokers;
  if (!configs.empty() && !configs.begin()->second.contains(locks) && !cluster.brokers().empty())
    brokers.insert(std::to_string(cluster.brokers().begin()->first));
  const std::vector<std::string> keys(1, "group." + locks);
  ConfigsByName defaults = co_await read_configs(cluster, ConfigResource::broker, brokers, keys);
  for (GroupQuery& it : *groups) {
    if (!it.options.share || !configs.contains(it.group)) continue;
    ShareGroupSettings& share = *it.options.share;
    auto& values = configs.at(it.group);
    if (!defaults.empty()) values.emplace(locks, defaults.begin()->second[keys.front()]);
    share.are_known = true;
    share.is_read_committed = lower_case(values["share.isolation.level"]) == "read_committed";
    share.starts_at_earliest = lower_case(values["share.auto.offset.reset"]) == "earliest";
    share.record_locks_max =
        parse_number<std::int64_t>(values[locks]).value_or(share.record_locks_max);
  }
}

asio::awaitable<void> add_share_offsets(ClusterClient& cluster, const OffsetsQuery* query,
                                        Result<CommittedOffsets>* result) {
  protocol::DescribeShareGroupOffsetsRequest request;
  request.groups.emplace_back().group_id = query->group;
  request.groups.back().topics.reset();
  RetryPolicy policy = within_request_timeout(cluster);
  CallOptions call;
  if (query->lacks_replicas) {
    // The broker retries the share coordinators and the leaders for long before it responds.
    call.timeout = std::min<Duration>(policy.time_max, std::chrono::seconds(4));
    call.own_connection = true;
    policy.time_max = *call.timeout / 2;
  }
  const Attempt<ShareOffsetsResponse> attempt = [&](bool fresh_lookup) {
    call.fresh_lookup = fresh_lookup;
    return cluster.call_coordinator(CoordinatorType::group, query->group, request, call);
  };
  const auto response = co_await run_with_retries(cluster.clock(), policy, cluster.seed(), attempt,
                                                  share_offsets_error);
  const std::string step = "DescribeShareGroupOffsets of " + query->group;
  if (!response)
    *result = Error{response.error().kind, step + ": " + response.error().text};
  else if (share_offsets_error(*response) != protocol::ErrorCode::none)
    *result = error_of(step, share_offsets_error(*response));
  else
    store_share_offsets(response->groups.front(), **result);
}

Task<std::optional<AbortedRun>> find_aborted_run(ClusterClient& cluster, const PartitionLag* lag,
                                                 std::int64_t record_locks_max, ReadBudget* budget,
                                                 Instant deadline) {
  const LogBounds bounds = lag->bounds.value_or(LogBounds());
  const std::int64_t position = position_of(*lag, bounds);
  // The position can be too high while producers write, so the search begins at the start offset.
  const std::int64_t start = std::max(lag->committed_offset.value_or(0), bounds.log_start_offset);
  AbortedRun run{start, start};
  const auto is_full = [&] { return run.window_end - run.first_offset >= record_locks_max; };
  const auto fills_window = [&] { return is_full() && run.window_end >= position; };
  while (run.window_end < bounds.last_stable_offset &&
         bounds.last_stable_offset - run.first_offset >= record_locks_max) {
    Result<FetchedBatches> fetched = read_limit_reached();
    const auto bytes =
        static_cast<std::int32_t>(std::min<std::int64_t>(budget->bytes_left, 1 << 20));
    if (bytes > 0 && cluster.clock().now() < deadline)
      fetched = co_await fetch_stable_batches(cluster, lag->partition, run.window_end, bytes);
    if (fetched.ok() && fetched->batches.empty())
      fetched = Error{ErrorKind::stalled, "the broker returned no records"};
    if (!fetched && !fills_window() && run.first_offset <= position) co_return fetched.error();
    if (!fetched) break;
    budget->bytes_left -= fetched->size_bytes;
    const std::vector<LagKind> kinds = lag_kinds_of(*fetched);
    for (std::size_t i = 0; i < kinds.size(); ++i) {
      const std::int64_t next = fetched->batches[i].header().last_offset() + 1;
      const bool is_aborted = kinds[i] == &LagCounts::aborted;
      // Nothing can have been delivered beyond a full window.
      const bool is_acknowledged = next <= position && !is_full();
      if (is_aborted || (is_acknowledged && run.end_offset > run.first_offset)) {
        if (is_aborted && run.end_offset == run.window_end) run.end_offset = next;
        run.window_end = next;
        continue;
      }
      if (fills_window()) co_return std::optional(run);
      run = {next, next};
    }
  }
  run.may_go_on = run.window_end < bounds.last_stable_offset;
  std::optional<AbortedRun> found;
  if (fills_window()) found = run;
  co_return found;
}

}  // namespace fencepost::client

#include "client/admin/committed_offsets.h"

#include <utility>
#include <vector>

#include "client/admin/concurrently.h"
#include "client/admin/partitions.h"
#include "client/group/group_member.h"
#include "client/routing/explained.h"
#include "client/routing/retry.h"
#include "protocol/messages/describe_acls.h"
#include "protocol/messages/offset_fetch.h"

namespace fencepost::client {

namespace {

constexpr int last_single_group_offset_fetch = 7;

// The error of a partition is a result, and is not retried.
protocol::ErrorCode group_error(const protocol::OffsetFetchResponse& response) {
  return response.error_code;
}

// Fetches stable offsets for `partitions`, or all committed offsets if it is empty.
Task<std::vector<FetchedOffset>> sample_offsets(ClusterClient& cluster, std::string group,
                                                std::set<TopicPartition> partitions) {
  protocol::OffsetFetchRequest request;
  request.group_id = group;
  request.require_stable = !partitions.empty();
  for (const TopicPartition& it : partitions) {
    if (request.topics->empty() || request.topics->back().name != it.topic)
      request.topics->emplace_back().name = it.topic;
    request.topics->back().partition_indexes.push_back(it.partition);
  }
  if (partitions.empty()) request.topics.reset();
  RetryPolicy policy;
  policy.time_max = cluster.options().connection.request_timeout;
  policy.repeat_unknown_outcome = true;
  const Attempt<protocol::OffsetFetchResponse> attempt = [&](bool fresh_lookup) {
    CallOptions call;
    call.version_max = last_single_group_offset_fetch;
    call.fresh_lookup = fresh_lookup;
    return cluster.call_coordinator(CoordinatorType::group, group, request, call);
  };
  const Result<protocol::OffsetFetchResponse> response =
      co_await run_with_retries(cluster.clock(), policy, cluster.seed(), attempt, group_error);
  if (!response) co_return response.error();
  if (response->error_code != protocol::ErrorCode::none)
    co_return error_of("OffsetFetch of " + group, response->error_code);
  co_return fetched_offsets(*response);
}

void store_offsets(const std::vector<FetchedOffset>& fetched, CommittedOffsets& result) {
  for (const FetchedOffset& it : fetched) {
    if (it.error_code == protocol::ErrorCode::unstable_offset_commit)
      result.unstable.insert(it.partition);
    else if (it.error_code != protocol::ErrorCode::none && !is_missing(it.error_code))
      result.failures.emplace(it.partition,
                              error_of("OffsetFetch of " + to_string(it.partition), it.error_code));
    else if (it.offset >= 0)
      result.offsets[it.partition] = it.offset;
    else
      continue;
    result.partitions.insert(it.partition);
  }
}

// Adds the offsets of `wanted`, or all committed offsets if it is empty.
asio::awaitable<void> add_sampled_offsets(ClusterClient& cluster, std::string group,
                                          std::set<TopicPartition> wanted,
                                          Result<CommittedOffsets>* result) {
  const auto fetched = co_await sample_offsets(cluster, group, wanted);
  if (fetched.ok()) store_offsets(*fetched, **result);
  // Before OffsetFetch v7 no consumer waits for unstable offsets.
  if (!fetched && (wanted.empty() || fetched.error().kind != ErrorKind::not_encodable))
    *result = fetched.error();
}

using TopicsByName =
    std::map<std::string, const protocol::MetadataResponse::MetadataResponseTopic*>;

// A fetch of all offsets leaves out a partition whose first offset is still pending, so every
// partition of the group's topics is asked for.
asio::awaitable<void> add_unstable_offsets(ClusterClient& cluster, const OffsetsQuery* query,
                                           const TopicsByName* topics,
                                           Result<CommittedOffsets>* result) {
  if (!result->ok()) co_return;
  CommittedOffsets& offsets = **result;
  std::set<TopicPartition> wanted = offsets.partitions;
  std::set<std::string> names = query->subscribed;
  for (const TopicPartition& it : wanted) names.insert(it.topic);
  for (const std::string& name : names) {
    const auto topic = topics->find(name);
    if (topic == topics->end()) continue;
    const bool is_read = query->reads_committed_topics || query->subscribed.contains(name);
    const protocol::ErrorCode code = topic->second->error_code;
    if (is_read && code != protocol::ErrorCode::none && !is_missing(code))
      offsets.failures.emplace(TopicPartition{name, -1}, error_of("Metadata of " + name, code));
    for (const auto& it : topic->second->partitions) {
      wanted.insert({name, it.partition_index});
      if (is_read) offsets.partitions.insert({name, it.partition_index});
    }
  }
  if (!wanted.empty()) co_await add_sampled_offsets(cluster, query->group, wanted, result);
}

}  // namespace

Task<std::vector<Result<CommittedOffsets>>> fetch_offsets_of_groups(
    ClusterClient& cluster, std::vector<OffsetsQuery> queries) {
  std::vector<Result<CommittedOffsets>> results(queries.size(), CommittedOffsets());
  const IndexedJob fetch_all = [&](std::size_t i) {
    results[i]->partitions = queries[i].assigned;
    return add_sampled_offsets(cluster, queries[i].group, {}, &results[i]);
  };
  co_await run_concurrently(queries.size(), fetch_all);
  std::set<std::string> names;
  for (std::size_t i = 0; i < queries.size(); ++i) {
    if (!results[i]) continue;
    names.insert(queries[i].subscribed.begin(), queries[i].subscribed.end());
    for (const TopicPartition& it : results[i]->partitions) names.insert(it.topic);
  }
  if (names.empty()) co_return results;
  std::vector<std::string> listed(names.begin(), names.end());
  const auto metadata = co_await cluster.refresh_metadata(std::move(listed));
  if (!metadata) co_return metadata.error();
  TopicsByName topics;
  for (const auto& topic : metadata->topics) topics[topic.name.value_or("")] = &topic;
  const IndexedJob fetch_stable = [&](std::size_t i) {
    return add_unstable_offsets(cluster, &queries[i], &topics, &results[i]);
  };
  co_await run_concurrently(queries.size(), fetch_stable);
  co_return results;
}

Task<CommittedOffsets> fetch_committed_offsets(ClusterClient& cluster, std::string group,
                                               std::set<TopicPartition> assigned) {
  std::vector<OffsetsQuery> queries(1);
  queries.front().group = std::move(group);
  queries.front().assigned = std::move(assigned);
  auto results = co_await fetch_offsets_of_groups(cluster, std::move(queries));
  if (!results) co_return results.error();
  co_return std::move(results->front());
}

Task<void> require_all_topics_visible(ClusterClient& cluster, bool sees_any) {
  const Error hidden{
      ErrorKind::refused,
      "no member names the group's topics, and ACLs may hide topics with its offsets; "
      "grant this user DESCRIBE on all topics"};
  // No topic can have this name, so only a user who may describe all of them is told that.
  std::vector<std::string> topics(1, "any topic");
  const auto metadata = co_await cluster.refresh_metadata(std::move(topics));
  if (!metadata) co_return metadata.error();
  for (const auto& topic : metadata->topics)
    if (topic.error_code == protocol::ErrorCode::topic_authorization_failed) co_return hidden;
  if (sees_any) co_return Result<void>();
  protocol::DescribeAclsRequest request;
  constexpr std::int8_t any = 1;
  constexpr std::int8_t topic_resource = 2;
  request.resource_type_filter = topic_resource;
  request.pattern_type_filter = request.operation = request.permission_type = any;
  request.resource_name_filter = request.principal_filter = request.host_filter = std::nullopt;
  const auto acls = co_await cluster.call_any(std::move(request));
  if (!acls && acls.error().kind == ErrorKind::unsupported_version) co_return Result<void>();
  if (!acls) co_return acls.error();
  if (acls->error_code == protocol::ErrorCode::cluster_authorization_failed ||
      !acls->resources.empty())
    co_return hidden;
  co_return Result<void>();
}

}  // namespace fencepost::client

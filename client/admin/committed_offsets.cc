#include "client/admin/committed_offsets.h"

#include <utility>
#include <vector>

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
      co_await run_with_retries(cluster.clock(), policy, 0, attempt, group_error);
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

}  // namespace

Task<CommittedOffsets> fetch_committed_offsets(ClusterClient& cluster, std::string group,
                                               std::set<TopicPartition> assigned) {
  CommittedOffsets result;
  result.partitions = std::move(assigned);
  std::set<TopicPartition> wanted;
  const auto committed = co_await sample_offsets(cluster, group, wanted);
  if (!committed) co_return committed.error();
  store_offsets(*committed, result);
  if (result.partitions.empty()) co_return result;
  // A fetch of all offsets leaves out a partition whose first offset is still pending.
  wanted = result.partitions;
  std::vector<std::string> topics = topic_names(wanted);
  const auto metadata = co_await cluster.refresh_metadata(std::move(topics));
  if (!metadata) co_return metadata.error();
  for (const auto& topic : metadata->topics)
    for (const auto& it : topic.partitions)
      wanted.insert({topic.name.value_or(""), it.partition_index});
  const auto stable = co_await sample_offsets(cluster, group, wanted);
  // Before OffsetFetch v7 no consumer waits for unstable offsets.
  if (!stable && stable.error().kind != ErrorKind::not_encodable) co_return stable.error();
  if (stable.ok()) store_offsets(*stable, result);
  co_return result;
}

Task<void> require_all_topics_visible(ClusterClient& cluster, bool sees_any) {
  const Error hidden{ErrorKind::refused,
                     "the group has no member, and ACLs may hide topics for which it has offsets; "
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

#include "client/group/offset_reader.h"

#include <algorithm>
#include <map>

#include "client/group/offset_topics.h"

namespace fencepost::client {

namespace {

Task<std::vector<FetchedOffset>> ask_for_offsets(ClusterClient& cluster, GroupMember& group,
                                                 std::vector<TopicPartition> partitions,
                                                 bool is_stable, CallOptions call) {
  // The request names a topic by its cached id, which may be what the last attempt failed for.
  if (call.fresh_lookup) (void)co_await confirm_topic_ids(cluster, partitions);
  MemberOverrides overrides;
  overrides.call = call;
  const Result<protocol::OffsetFetchResponse> response =
      co_await group.offset_fetch(partitions, is_stable, overrides);
  if (!response) co_return response.error();
  const protocol::ErrorCode code =
      response->groups.empty() ? response->error_code : response->groups.front().error_code;
  std::map<TopicPartition, FetchedOffset> answered;
  for (const FetchedOffset& it : fetched_offsets(*response)) answered[it.partition] = it;
  std::vector<FetchedOffset> offsets;
  for (const TopicPartition& partition : partitions) {
    const auto found = answered.find(partition);
    FetchedOffset& offset = offsets.emplace_back();
    offset.error_code = protocol::ErrorCode::unknown_topic_or_partition;
    if (found != answered.end()) offset = found->second;
    if (code != protocol::ErrorCode::none) offset.error_code = code;
  }
  co_return offsets;
}

}  // namespace

Task<std::vector<FetchedOffset>> read_stable_offsets(ClusterClient& cluster, GroupMember& group,
                                                     std::vector<TopicPartition> partitions,
                                                     CallOptions call) {
  return ask_for_offsets(cluster, group, std::move(partitions), true, call);
}

Task<std::vector<FetchedOffset>> read_confirming_absence(ClusterClient& cluster, GroupMember& group,
                                                         std::vector<TopicPartition> partitions,
                                                         CallOptions call) {
  if (cluster.has_confirmed_coordinator(group.options().group_id)) call.confirms_coordinator = true;
  Result<std::vector<FetchedOffset>> offsets =
      co_await read_stable_offsets(cluster, group, partitions, call);
  const auto is_absent = [](const FetchedOffset& it) {
    return it.error_code == protocol::ErrorCode::none && it.offset < 0;
  };
  if (!offsets || call.confirms_coordinator || std::ranges::none_of(*offsets, is_absent))
    co_return offsets;
  call.fresh_lookup = false;
  call.confirms_coordinator = true;
  co_return co_await read_stable_offsets(cluster, group, std::move(partitions), call);
}

protocol::ErrorCode first_offset_error(const std::vector<FetchedOffset>& offsets) {
  for (const FetchedOffset& it : offsets)
    if (it.error_code != protocol::ErrorCode::none) return it.error_code;
  return protocol::ErrorCode::none;
}

Task<std::vector<FetchedOffset>> read_offsets(ClusterClient& cluster,
                                              const OffsetReading& reading) {
  GroupMemberOptions options;
  options.group_id = reading.group_id;
  GroupMember group(cluster, std::move(options));
  const Attempt<std::vector<FetchedOffset>> attempt = [&](bool fresh_lookup) {
    return ask_for_offsets(
        cluster, group, reading.partitions, reading.is_stable,
        {.fresh_lookup = fresh_lookup, .confirms_coordinator = reading.confirms_coordinator});
  };
  const auto code_of = [&reading](const std::vector<FetchedOffset>& offsets) {
    const protocol::ErrorCode code = first_offset_error(offsets);
    if (code == protocol::ErrorCode::unstable_offset_commit && reading.on_unstable)
      reading.on_unstable();
    return code;
  };
  Result<std::vector<FetchedOffset>> offsets =
      co_await run_with_retries(cluster.clock(), reading.retries, cluster.seed(), attempt, code_of);
  if (!offsets || first_offset_error(*offsets) == protocol::ErrorCode::none) co_return offsets;
  const std::string place =
      reading.partitions.size() == 1 ? " on " + to_string(reading.partitions.front()) : "";
  co_return error_of("OffsetFetch of group " + reading.group_id + place,
                     first_offset_error(*offsets));
}

}  // namespace fencepost::client

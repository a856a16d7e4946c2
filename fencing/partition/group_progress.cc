#include "fencing/partition/group_progress.h"

#include <algorithm>

#include "client/group/offset_reader.h"
#include "client/routing/explained.h"

namespace fencepost::fencing {

bool GroupProgress::has_offsets() const {
  return std::ranges::any_of(partitions, [](const Partition& it) { return it.offset >= 0; });
}

bool GroupProgress::has_read() const {
  return std::ranges::any_of(partitions, [](const Partition& it) {
    if (!it.state) return it.offset > 0;
    return !it.state->is_unused && (it.offset > 0 || it.state->flush_number > 0);
  });
}

bool GroupProgress::has_emptied_partition() const {
  return std::ranges::any_of(partitions,
                             [](const Partition& it) { return it.state && it.state->is_emptied; });
}

std::int32_t GroupProgress::input_partitions() const {
  std::int32_t lowest = 0;
  for (const Partition& it : partitions) {
    const std::int32_t count = it.state ? it.state->input_partitions : 0;
    if (count > 0 && (lowest == 0 || count < lowest)) lowest = count;
  }
  return lowest;
}

std::int32_t GroupProgress::used_partitions() const {
  std::size_t count = partitions.size();
  while (count > 0 && !partitions[count - 1].state) --count;
  return static_cast<std::int32_t>(count);
}

std::optional<std::int64_t> GroupProgress::keys(bool is_later_stage) const {
  std::int64_t sum = 0;
  for (const Partition& it : partitions) {
    if (it.offset < 0) continue;
    if (!it.state) return std::nullopt;
    sum += std::clamp<std::int64_t>(it.state->digest.keys, is_later_stage, INT32_MAX) -
           (is_later_stage ? 1 : 0);
  }
  return sum;
}

client::Task<GroupProgress> fetch_group_progress(client::ClusterClient& cluster,
                                                 std::string group_id, std::string input,
                                                 ProgressReading wanted) {
  GroupProgress progress;
  client::OffsetReading reading;
  reading.group_id = std::move(group_id);
  for (std::int32_t index = wanted.first;
       index < cluster.partition_count(input) && index - wanted.first < wanted.count; ++index)
    reading.partitions.push_back({input, index});
  if (reading.partitions.empty()) co_return progress;
  reading.retries.time_max = std::chrono::seconds(1);
  reading.is_stable = wanted.is_stable;
  const Uuid input_id = cluster.topic_id(input);
  const Result<std::vector<client::FetchedOffset>> fetched =
      co_await client::read_offsets(cluster, reading);
  if (!fetched) co_return fetched.error();
  for (const client::FetchedOffset& it : *fetched) {
    progress.partitions.push_back({it.offset});
    if (!is_recreated(parse_offset_metadata(it.metadata).input, input_id))
      progress.partitions.back().state = parse_committed_state(it.metadata);
  }
  co_return progress;
}

client::Task<std::vector<std::string>> fetch_all_offset_metadata(client::ClusterClient& cluster,
                                                                 std::string group_id) {
  constexpr int last_version_for_one_group = 7;
  protocol::OffsetFetchRequest request;
  request.group_id = group_id;
  request.topics.reset();
  const Result<protocol::OffsetFetchResponse> response = co_await cluster.call_coordinator(
      client::CoordinatorType::group, group_id, std::move(request),
      {.version_max = last_version_for_one_group});
  if (!response) co_return response.error();
  if (response->error_code != protocol::ErrorCode::none)
    co_return client::error_of("OffsetFetch of group " + group_id, response->error_code);
  std::vector<std::string> metadata;
  for (const client::FetchedOffset& offset : client::fetched_offsets(*response))
    metadata.push_back(offset.metadata);
  co_return metadata;
}

}  // namespace fencepost::fencing

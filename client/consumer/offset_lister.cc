#include "client/consumer/offset_lister.h"

#include <asio/this_coro.hpp>

#include "client/consumer/fetch_cursor.h"
#include "client/network/event.h"
#include "protocol/messages/list_offsets.h"

namespace fencepost::client {

struct OffsetLister::Round {
  Event done;
  std::map<TopicPartition, std::int32_t> leader_epochs = {};
  std::map<TopicPartition, ListedOffset> offsets = {};
  std::optional<Error> error = {};
};

Task<ListedOffset> OffsetLister::list(TopicPartition partition, Leader leader,
                                      std::int64_t timestamp) {
  const asio::any_io_executor executor = co_await asio::this_coro::executor;
  const Key key(leader.address, timestamp);
  const bool is_first = !next_.contains(key);
  if (is_first) next_[key] = std::make_shared<Round>(Round{Event(executor)});
  const std::shared_ptr<Round> round = next_[key];
  round->leader_epochs[partition] = leader.epoch;
  if (is_first) {
    co_await send(key, *round);
    round->done.set();
  }
  co_await round->done.wait();
  if (round->offsets.contains(partition)) co_return round->offsets.at(partition);
  co_return round->error.value_or(left_out_of("ListOffsets", partition));
}

Task<FoundStart> OffsetLister::find_start(TopicPartition partition, std::int64_t timestamp,
                                          std::optional<std::int32_t> refusing_epoch,
                                          bool fresh_lookup) {
  CallOptions call;
  call.fresh_lookup = fresh_lookup || refusing_epoch;
  Result<Leader> leader = co_await cluster_.find_leader(partition, call);
  // A deposed leader refuses the offsets that its successor has written, and still names itself.
  // After a response that repeats a doubted leader, the next lookup goes to another broker.
  constexpr std::size_t witnesses_max = 3;
  for (std::size_t asked = 1; asked < std::min(cluster_.brokers().size(), witnesses_max); ++asked) {
    if (!leader || leader->epoch < 0 || leader->epoch != refusing_epoch) break;
    leader = co_await cluster_.find_leader(partition, call);
  }
  if (!leader) co_return leader.error();
  const Result<ListedOffset> listed = co_await list(partition, *leader, timestamp);
  if (!listed) co_return listed.error();
  co_return FoundStart{listed->error_code, listed->offset, leader->topic_id,
                       refusing_epoch && leader->epoch > *refusing_epoch};
}

RetryPolicy list_offsets_policy(ClusterClient& cluster, const TopicPartition& partition,
                                Duration patience, std::function<bool()> should_stop) {
  RetryPolicy policy;
  policy.time_max = patience;
  policy.backoff_max = policy.backoff_first;
  policy.repeat_unknown_outcome = true;
  policy.should_stop = std::move(should_stop);
  policy.on_lasting_failure = warn_of_retries(cluster, "ListOffsets", to_string(partition));
  return policy;
}

Task<FoundStart> find_start_within(ClusterClient& cluster, TopicPartition partition,
                                   std::int64_t timestamp,
                                   std::optional<std::int32_t> refusing_epoch, Duration patience,
                                   std::function<bool()> should_stop) {
  OffsetLister lister(cluster, IsolationLevel::read_committed);
  const Attempt<FoundStart> attempt = [&, is_repeated = false](bool) mutable {
    return lister.find_start(partition, timestamp, refusing_epoch,
                             std::exchange(is_repeated, true));
  };
  const RetryPolicy policy =
      list_offsets_policy(cluster, partition, patience, std::move(should_stop));
  Result<FoundStart> found =
      co_await run_with_retries(cluster.clock(), policy, cluster.seed(), attempt);
  if (found && found->error_code != protocol::ErrorCode::none)
    co_return error_of("ListOffsets of " + to_string(partition), found->error_code);
  co_return found;
}

asio::awaitable<void> OffsetLister::send(Key key, Round& round) {
  // The partitions of one assignment get here within this time.
  co_await cluster_.clock().sleep_until(cluster_.clock().now() + milliseconds(1));
  const auto leader = co_await cluster_.connection_to(key.first, Purpose::data);
  next_.erase(key);
  if (!leader) {
    round.error = leader.error();
    co_return;
  }
  protocol::ListOffsetsRequest request;
  request.replica_id = -1;
  request.isolation_level = static_cast<std::int8_t>(isolation_level_);
  request.timeout_ms =
      static_cast<std::int32_t>(to_milliseconds(cluster_.options().connection.request_timeout));
  for (const auto& [id, epoch] : round.leader_epochs) {
    if (request.topics.empty() || request.topics.back().name != id.topic)
      request.topics.emplace_back().name = id.topic;
    request.topics.back().partitions.push_back({id.partition, epoch, key.second});
  }
  const auto response = co_await leader.value()->call(std::move(request));
  if (!response) {
    round.error = response.error();
    co_return;
  }
  for (const auto& topic : response->topics)
    for (const auto& it : topic.partitions)
      round.offsets[{topic.name, it.partition_index}] = {it.error_code, it.offset, it.timestamp,
                                                         it.leader_epoch};
}

}  // namespace fencepost::client

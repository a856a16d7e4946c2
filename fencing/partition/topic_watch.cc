#include "fencing/partition/topic_watch.h"

#include <algorithm>

#include "client/routing/admin_requests.h"
#include "client/routing/explained.h"
#include "client/routing/retry.h"
#include "fencing/partition/group_progress.h"
#include "fencing/partition/topic_growth.h"
#include "protocol/base/terminal_text.h"
#include "protocol/base/text.h"

namespace fencepost::fencing {

namespace {

constexpr std::int64_t keep_alive_ms_max = 3'600'000;
constexpr std::int64_t keep_alive_ms_min = 250;
constexpr std::string_view offsets_expiry_key = "offsets.retention.minutes";
constexpr std::string_view id_expiry_key = "transactional.id.expiration.ms";

protocol::DescribeConfigsRequest expiry_request(std::int32_t broker_id) {
  return client::configs_request(client::ConfigResource::broker, std::to_string(broker_id),
                                 {std::string(offsets_expiry_key), std::string(id_expiry_key)});
}

// Returns UNKNOWN_TOPIC_OR_PARTITION while `known` stays below `needed`.
client::Task<protocol::ErrorCode> count_output_partitions(client::ClusterClient& cluster,
                                                          std::string topic, std::int32_t needed,
                                                          std::int32_t* known) {
  std::vector<std::string> topics(1, topic);
  const auto metadata = co_await cluster.refresh_metadata(std::move(topics));
  if (cluster.partition_count(topic) > 0) *known = cluster.partition_count(topic);
  // If a known topic is gone, Produce says so.
  if (*known >= needed) co_return protocol::ErrorCode::none;
  if (!metadata) co_return metadata.error();
  protocol::ErrorCode code = protocol::ErrorCode::leader_not_available;
  for (const auto& it : metadata->topics)
    if (it.name == topic && it.error_code != protocol::ErrorCode::none) code = it.error_code;
  if (*known == 0 && !client::is_missing(code))
    co_return client::error_of("Metadata of output topic '" + escape_controls(topic) + "'", code);
  co_return protocol::ErrorCode::unknown_topic_or_partition;
}

}  // namespace

TopicWatch::TopicWatch(const asio::any_io_executor& executor, client::ClusterClient& cluster,
                       client::Fetcher& fetcher, const PartitionTaskOptions& options,
                       RuledOutPartitioners& ruled_out)
    : cluster_(cluster),
      ruled_out_(ruled_out),
      group_id_(options.owner.group_id),
      input_(options.owner.input.topic),
      snapshots_(options.owner.snapshots.topic),
      on_added_partitions_(options.owner.safety.on_added_partitions),
      log_(options.log),
      on_event_(options.on_event),
      idle_(executor),
      count_search_(cluster, fetcher, options) {
  idle_.set();
}

void TopicWatch::watch_deployment(const Deployment& deployment, bool is_first_stage) {
  if (const auto found = deployment.input_partitions.find(input_);
      found != deployment.input_partitions.end())
    checked_partitions_ = found->second;
  is_in_topology_ = true;
  grows_snapshots_ = is_first_stage;
}

asio::awaitable<void> TopicWatch::refresh(Instant not_before) {
  while (refreshed_at_ < not_before && is_refreshing()) co_await idle_.wait();
  if (refreshed_at_ >= not_before) co_return;
  idle_.reset();
  const Instant begin = cluster_.clock().now();
  Result<PartitionCounts> counts = co_await look_up();
  counts_ = std::move(counts);
  refreshed_at_ = begin;
  idle_.set();
}

asio::awaitable<void> TopicWatch::poll() {
  const Instant now = cluster_.clock().now();
  if (grows_snapshots_ && counts_ && refreshed_at_ > now - interval) {
    if (probed_at_ > now - period() / 2) co_return;
    probed_at_ = now;
    const bool may_have_grown = co_await may_have_partition(cluster_, input_, input_partitions_);
    if (!may_have_grown) co_return;
  }
  co_await refresh(now - period() / 2);
}

client::Task<void> TopicWatch::confirm_partitions(std::string transactional_id, Instant folded_at) {
  if (on_added_partitions_ == AddedPartitions::warn) co_return Result<void>();
  const Instant begin = cluster_.clock().now();
  const bool asks = confirmed_at_ <= folded_at;
  Result<std::int32_t> count = input_partitions_;
  if (asks)
    count = co_await count_at_coordinator(cluster_, std::move(transactional_id), input_,
                                          input_partitions_);
  if (!count) co_return count.error();
  const std::int32_t highest = std::max(*count, cluster_.partition_count(input_));
  if (highest > input_partitions_ && !refusal_) co_await refresh(cluster_.clock().now());
  if (refusal_) co_return Error{ErrorKind::refused, to_string(*refusal_)};
  if (highest > input_partitions_)
    co_return counts_
        ? Error{ErrorKind::stalled, "only some brokers list the new partitions of " + input_}
        : counts_.error();
  if (asks) confirmed_at_ = std::max(confirmed_at_, begin);
  co_return Result<void>();
}

// No topic is used before its first check. A missing output is reported by the next flush.
client::Task<void> TopicWatch::check_stage_topics() {
  for (StageTopic& it : stage_topics_) {
    const Instant now = cluster_.clock().now();
    if (it.checked_at && now < *it.checked_at + interval / 2) continue;
    const Result<std::optional<std::string>> found =
        co_await check_stage_topic(cluster_, it.name, it.needs_timestamps);
    if (found ? !found->has_value() : it.checked_at.has_value()) continue;
    if (!found && is_retriable(found.error())) co_return found.error();
    if (!found) {
      const std::string text =
          "cannot verify cleanup.policy and message.timestamp.type of a topic between stages: " +
          found.error().text;
      log_(LogLevel::warning, text);
      on_event_({EventCause::unfit_topic, text});
    } else if (const std::string problem = found->value_or(""); !problem.empty()) {
      refusal_ = ProcessorEvent{EventCause::unfit_topic, problem, EventAction::failed};
      co_return Error{ErrorKind::refused, problem};
    }
    it.checked_at = now;
  }
  co_return Result<void>();
}

client::Task<PartitionCounts> TopicWatch::look_up() {
  Result<PartitionCounts> counts = co_await count_partitions(cluster_, input_, snapshots_);
  if (!counts) co_return counts;
  const Result<void> checked = co_await check_stage_topics();
  if (!checked) co_return checked.error();
  const Uuid id = cluster_.topic_id(input_);
  const bool is_replaced = is_recreated(input_id_, id);
  if (is_replaced) checked_partitions_ = counts->input;
  std::int32_t before = is_replaced ? counts->input : input_partitions_;
  if (before == 0 && grows_snapshots_) before = checked_partitions_;
  // A new partition has no offset, so the others decide.
  if (before == 0 || is_replaced) {
    const Result<GroupProgress> progress =
        co_await fetch_group_progress(cluster_, group_id_, input_);
    if (!progress) co_return progress.error();
    if (before == 0) before = std::max(progress->input_partitions(), checked_partitions_);
    // The start of a topology has compared the count with its record.
    Result<void> fits;
    if (is_replaced || !is_in_topology_) fits = co_await check_count(id, *counts, *progress);
    if (!fits) co_return fits.error();
    compare_partitioners(*progress);
  } else if (ruled_out_.has_unseen()) {
    const Result<GroupProgress> progress =
        co_await fetch_group_progress(cluster_, group_id_, input_);
    if (progress) compare_partitioners(*progress);
  }
  if (before > 0 && counts->input > before) {
    const Result<void> handled = co_await handle_growth(*counts, before);
    if (!handled) co_return handled.error();
  }
  input_id_ = id;
  // Stale metadata may have fewer.
  input_partitions_ = std::max(before, counts->input);
  if (!expiry_ms_) co_await read_expiry();
  co_return counts;
}

void TopicWatch::compare_partitioners(const GroupProgress& progress) {
  for (std::int32_t partition = 0; const GroupProgress::Partition& it : progress.partitions) {
    const unsigned committed = it.state ? it.state->ruled_out : 0;
    ruled_out_.note_seen(committed);
    adopt_ruled_out(partition++, committed);
  }
}

void TopicWatch::adopt_ruled_out(std::int32_t partition, unsigned committed) {
  if (!refusal_) refusal_ = ruled_out_.adopt(partition, committed);
}

client::Task<void> TopicWatch::check_count(const Uuid& input_id, PartitionCounts counts,
                                           const GroupProgress& progress) {
  const Result<CountVerdict> verdict = co_await count_search_.judge(input_id, counts, progress);
  if (!verdict) co_return verdict.error();
  count_check_ = verdict->check;
  const bool refuses = on_added_partitions_ == AddedPartitions::refuse;
  if (count_check_ == CountCheck::unknown && refuses)
    co_return Error{ErrorKind::stalled,
                    verdict->reason +
                        "; nothing is folded until that is known. If the input has as many "
                        "partitions as before, you can run once with the policy "
                        "on_added_partitions set to warn instead (on.added.partitions=warn)"};
  if (count_check_ == CountCheck::unknown) {
    log_(LogLevel::warning, verdict->reason + "; going on, because on_added_partitions is warn");
    count_check_ = CountCheck::assumed;
  }
  if (count_check_ != CountCheck::moves_keys) co_return Result<void>();
  if (refuses) {
    refusal_ = ProcessorEvent{EventCause::added_partitions, verdict->reason, EventAction::refused};
    co_return Error{ErrorKind::refused, to_string(*refusal_)};
  }
  count_check_ = CountCheck::accepted;
  log_(LogLevel::warning, verdict->reason);
  on_event_({EventCause::added_partitions, verdict->reason});
  co_return Result<void>();
}

client::Task<void> TopicWatch::handle_growth(PartitionCounts& counts, std::int32_t before) {
  std::string text = "topic " + input_ + " has grown from " + std::to_string(before) + " to " +
                     std::to_string(counts.input) + " partitions";
  // The records that wait for a later stage can still give a key its state.
  bool moves_keys = true;
  bool is_state_known = true;
  if (std::ranges::count(stage_topics_, input_, &StageTopic::name) == 0) {
    const Result<GroupProgress> progress =
        co_await fetch_group_progress(cluster_, group_id_, input_);
    if (!progress) co_return progress.error();
    // The start of another instance of the topology may have accepted this count.
    moves_keys = (has_state_ || progress->keys(false) != 0 || progress->has_emptied_partition()) &&
                 !(grows_snapshots_ &&
                   std::max(checked_partitions_, progress->used_partitions()) >= counts.input);
    is_state_known = has_state_ || progress->keys(false).has_value();
  }
  text += moves_keys ? ", so keys move to other partitions, away from their state"
                     : ", and no key loses a state";
  if (moves_keys && !is_state_known)
    text +=
        ", if they have any; the group's offsets do not tell, because a reset or an old release "
        "wrote them. For a fold without state, the policy warn is exact";
  if (moves_keys && on_added_partitions_ == AddedPartitions::refuse) {
    refusal_ = ProcessorEvent{EventCause::added_partitions, text, EventAction::refused};
    co_return Error{ErrorKind::refused, to_string(*refusal_)};
  }
  Result<void> grown;
  if (grows_snapshots_ && !moves_keys) {
    grown = co_await grow_topic(cluster_, snapshots_, counts.input);
    if (!grown && is_retriable(grown.error())) co_return grown;
    if (grown) counts.snapshots = cluster_.partition_count(snapshots_);
    text += grown ? "; so has " + snapshots_ : "; " + grown.error().text;
  }
  log_(moves_keys || !grown ? LogLevel::warning : LogLevel::info, text);
  on_event_({EventCause::added_partitions, text});
  co_return Result<void>();
}

// A user who may not read a broker's configuration gets the longest interval.
asio::awaitable<void> TopicWatch::read_expiry() {
  const Result<std::shared_ptr<client::Connection>> any = co_await cluster_.any_connection();
  if (!any) co_return;
  const auto broker = std::ranges::find(cluster_.brokers(), (*any)->address(),
                                        [](const auto& it) { return to_string(it.second); });
  if (cluster_.brokers().empty()) co_return;
  const std::int32_t broker_id =
      (broker == cluster_.brokers().end() ? cluster_.brokers().begin() : broker)->first;
  protocol::DescribeConfigsRequest request = expiry_request(broker_id);
  const Result<protocol::DescribeConfigsResponse> response =
      co_await cluster_.call_broker(broker_id, std::move(request));
  if (!response && is_retriable(response.error())) co_return;
  std::int64_t expiry_ms = INT64_MAX;
  if (response && !response->results.empty()) {
    if (protocol::is_retriable(response->results.front().error_code)) co_return;
    for (const auto& config : response->results.front().configs) {
      const std::optional<std::int32_t> value =
          parse_number<std::int32_t>(config.value.value_or(""));
      if (value && config.name == offsets_expiry_key)
        expiry_ms = std::min(expiry_ms, std::int64_t{*value} * 60'000);
      if (value && config.name == id_expiry_key)
        expiry_ms = std::min(expiry_ms, std::int64_t{*value});
    }
  }
  expiry_ms_ = expiry_ms;
}

Duration TopicWatch::keep_alive_interval() const {
  return milliseconds(
      std::clamp(expiry_ms_.value_or(INT64_MAX) / 4, keep_alive_ms_min, keep_alive_ms_max));
}

client::Task<void> TopicWatch::check_input_exists() {
  const Instant begin = cluster_.clock().now();
  if (begin < input_check_at_) co_return Result<void>();
  std::vector<std::string> topics(1, input_);
  const Result<protocol::MetadataResponse> metadata =
      co_await cluster_.refresh_metadata(std::move(topics));
  has_seen_input_ |= cluster_.partition_count(input_) > 0;
  const protocol::ErrorCode code =
      metadata ? client::first_error(*metadata) : protocol::ErrorCode::none;
  if (!has_seen_input_ || !client::is_missing(code)) {
    input_missing_since_.reset();
    input_check_at_ = begin + interval;
    co_return Result<void>();
  }
  // A broker that has just restarted may not know the topic yet.
  const Instant since = input_missing_since_.value_or(begin);
  input_missing_since_ = since;
  if (begin < since + cluster_.options().connection.request_timeout) co_return Result<void>();
  co_return client::error_of("Metadata of " + input_, code);
}

void TopicWatch::note_revocation() {
  has_seen_input_ = true;
  input_check_at_ = {};
  input_missing_since_.reset();
}

client::Task<std::int32_t> TopicWatch::output_partitions(std::string topic, std::int32_t needed) {
  client::Clock& clock = cluster_.clock();
  const Instant begin = clock.now();
  OutputTopic& known = outputs_[topic];
  if (known.partitions >= needed && begin < known.checked_at + interval) co_return known.partitions;
  known.checked_at = begin;
  client::RetryPolicy policy;
  policy.backoff_first = policy.backoff_max = milliseconds(500);
  policy.time_max = new_topic_delay + policy.backoff_max;
  policy.repeat_failed_calls = false;
  const client::Attempt<protocol::ErrorCode> attempt = [&](bool) {
    return count_output_partitions(cluster_, topic, needed, &known.partitions);
  };
  const auto counted = co_await client::run_with_retries(clock, policy, cluster_.seed(), attempt);
  if (!counted) co_return counted.error();
  co_return known.partitions;
}

}  // namespace fencepost::fencing

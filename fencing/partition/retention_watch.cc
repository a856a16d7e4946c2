#include "fencing/partition/retention_watch.h"

#include <algorithm>
#include <format>
#include <utility>

#include "client/consumer/reader.h"
#include "client/routing/admin_requests.h"
#include "client/routing/explained.h"
#include "protocol/base/text.h"

namespace fencepost::fencing {

namespace {

constexpr Duration leader_patience = std::chrono::seconds(1);

// Whether the first batch has a timestamp from `since_ms` on. A later batch does not count, because
// its much newer timestamp can begin a new segment.
bool begins_since(const std::vector<PackedRecord>& records, std::int64_t since_ms,
                  std::size_t batch_bytes_max) {
  std::size_t bytes = 0;
  for (const PackedRecord& record : records) {
    const std::int64_t time_ms = record.timestamp();
    if (time_ms == protocol::no_timestamp || time_ms >= since_ms) return true;
    bytes += record.key().value_or("").size() + record.value().value_or("").size();
    if (bytes >= batch_bytes_max) break;
  }
  return records.empty();
}

std::map<std::string, std::string> values_of(const protocol::DescribeConfigsResponse& response) {
  std::map<std::string, std::string> values;
  for (const auto& result : response.results)
    for (const auto& config : result.configs) values[config.name] = config.value.value_or("");
  return values;
}

ProcessorEvent expired_output(const TopicPartition& partition, std::int64_t time_ms,
                              std::int64_t now_ms, std::int64_t retention_ms) {
  return {.cause = EventCause::expired_output,
          .detail = std::format(
              "retention would delete the output for {} at once, so it is not committed: its "
              "timestamp {} is {} ms behind this machine's clock, the topic has retention.ms={}, "
              "and that partition has no newer record. Raise retention.ms of topic {}, or set it "
              "to -1 until the results have been read, and restart. Or emit the output with a "
              "newer timestamp",
              to_string(partition), time_ms, now_ms - time_ms, retention_ms, partition.topic),
          .action = EventAction::failed,
          .topic = partition.topic};
}

}  // namespace

RetentionWatch::RetentionWatch(client::ClusterClient& cluster, const PartitionTaskOptions& options)
    : cluster_(cluster),
      batch_bytes_max_(options.owner.pipeline.batch_bytes_max),
      flush_bytes_max_(options.uncommitted_bytes_max),
      log_(options.log) {}

client::Task<std::optional<ProcessorEvent>> RetentionWatch::check(const PackedOutput& output) {
  const std::int64_t now_ms = to_timestamp(cluster_.clock().wall_time());
  for (const auto& [partition, records] : output) {
    if (begins_since(records, now_ms - to_milliseconds(recent_age), batch_bytes_max_)) continue;
    Topic& topic = topics_[partition.topic];
    if (cluster_.clock().now() >= topic.valid_until) {
      const Result<void> read = co_await read_retention(partition, topic);
      if (!read) co_return read.error();
    }
    const auto [retention_ms, segment_ms] = topic.limits;
    if (begins_since(records, now_ms - std::max(retention_ms, segment_ms), batch_bytes_max_))
      continue;
    const Result<bool> is_safe = co_await is_protected(partition, now_ms - retention_ms);
    if (!is_safe) co_return is_safe.error();
    if (!*is_safe)
      co_return std::optional(
          expired_output(partition, records.front().timestamp(), now_ms, retention_ms));
  }
  co_return std::optional<ProcessorEvent>();
}

RetentionWatch::Limits RetentionWatch::limits_of(std::map<std::string, std::string> config) const {
  const auto number = [&config](const char* key) {
    return parse_number<std::int64_t>(config[key]).value_or(-1);
  };
  if (number("retention.ms") < 0 || !config["cleanup.policy"].contains("delete") ||
      config["message.timestamp.type"] == "LogAppendTime")
    return {};
  const bool holds_flush = std::cmp_greater(number("segment.bytes"), flush_bytes_max_);
  const std::int64_t jitter_ms = std::max<std::int64_t>(number("segment.jitter.ms"), 0);
  return {number("retention.ms"), holds_flush ? number("segment.ms") - jitter_ms : 0};
}

// Any other error lets the flush go on, which reports a deleted topic or a missing ACL better.
bool RetentionWatch::is_passing(const Error& error, const TopicPartition& partition) const {
  return is_retriable(error) && !client::is_missing(cluster_.metadata().why_leaderless(partition));
}

// The flush needs this leader anyway, so no other broker's outage can hold it up.
client::Task<void> RetentionWatch::read_retention(TopicPartition partition, Topic& topic) {
  protocol::DescribeConfigsRequest request =
      client::configs_request(client::ConfigResource::topic, partition.topic,
                              {"cleanup.policy", "message.timestamp.type", "retention.ms",
                               "segment.bytes", "segment.jitter.ms", "segment.ms"});
  Result<protocol::DescribeConfigsResponse> response =
      co_await cluster_.call_leader(partition, std::move(request));
  if (!response && is_passing(response.error(), partition)) co_return response.error();
  topic.limits = response ? limits_of(values_of(*response)) : Limits();
  topic.valid_until = cluster_.clock().now() + lookup_interval;
  if (response && client::first_error(*response) == protocol::ErrorCode::none)
    co_return Result<void>();
  if (!std::exchange(topic.has_warned, true))
    log_(LogLevel::warning,
         std::format("cannot verify that topic {} keeps output with old timestamps: {}; that "
                     "check needs DescribeConfigs on the topic",
                     partition.topic,
                     response ? to_string(client::first_error(*response)) : response.error().text));
  co_return Result<void>();
}

// After a commit, its marker protects the partition, so an answer need not be fresh.
client::Task<bool> RetentionWatch::is_protected(TopicPartition partition,
                                                std::int64_t oldest_kept_ms) {
  if (const auto known = protected_until_.find(partition);
      known != protected_until_.end() && cluster_.clock().now() < known->second)
    co_return true;
  const Result<std::int64_t> kept = co_await client::list_offset_within(
      cluster_, partition, oldest_kept_ms, client::IsolationLevel::read_uncommitted,
      leader_patience);
  if (!kept && is_passing(kept.error(), partition)) co_return kept.error();
  if (kept && *kept < 0) co_return false;
  protected_until_[partition] = cluster_.clock().now() + lookup_interval;
  co_return true;
}

}  // namespace fencepost::fencing

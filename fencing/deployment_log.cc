// A proposal is "OFFSET:NUMBER:OLDEST:SHAPE", and counts only at that offset. That makes a plain
// Produce a compare-and-set, whose result does not change when the topic is compacted.
#include "fencing/deployment_log.h"

#include "client/producer/transactional_session.h"
#include "client/routing/explained.h"
#include "client/routing/response_error.h"
#include "fencing/recover_snapshots.h"
#include "protocol/base/text.h"

namespace fencepost::fencing {

namespace {

constexpr std::string_view check_in_prefix = "check-in-";
constexpr const char* absence_value = "absent";

}  // namespace

client::Task<void> DeploymentLog::read() {
  std::vector<std::string> topics(1, topic());
  const Result<protocol::MetadataResponse> metadata =
      co_await cluster_.refresh_metadata(std::move(topics));
  if (!metadata) co_return metadata.error();
  for (const auto& it : metadata->topics) {
    for (const auto& listed : it.partitions)
      if (listed.partition_index == 0 && listed.leader_id < 0)
        co_return Error{ErrorKind::stalled, to_string(partition_) + " has no leader"};
    if (it.error_code == protocol::ErrorCode::none) co_return co_await read_past(-1);
    if (!client::is_missing(it.error_code))
      co_return client::error_of("Metadata of " + topic(), it.error_code);
  }
  forget();
  co_return Result<void>();
}

client::Task<void> DeploymentLog::check_in(const std::string& group) {
  return append(group.empty() ? "check-in" : std::string(check_in_prefix) + group, "");
}

client::Task<void> DeploymentLog::note_absence(const std::string& group) {
  return append(std::string(check_in_prefix) + group, absence_value);
}

// The key is unique, or compaction would replace a proposal with one that lost against it.
client::Task<void> DeploymentLog::propose(const DeploymentStamp& next) {
  const std::string offset = std::to_string(end_);
  return append("proposal-" + offset + "-" + std::to_string(cluster_.seed()) + "-" +
                    std::to_string(to_timestamp(cluster_.clock().wall_time())),
                offset + ":" + std::to_string(next.number) + ":" + std::to_string(next.oldest) +
                    ":" + next.shape);
}

client::Task<void> DeploymentLog::append(std::string key, std::string value) {
  using protocol::ErrorCode;
  client::TransactionalSession session(cluster_);
  client::ProduceCall call;
  call.partition = partition_;
  call.records.push_back(
      {protocol::no_timestamp, SharedBytes::copy_of(key), SharedBytes::copy_of(value)});
  call.timeout = cluster_.options().connection.request_timeout / 2;
  call.overrides.call.fresh_lookup = true;
  const Result<protocol::ProduceResponse> response = co_await session.produce(std::move(call));
  if (!response) co_return response.error();
  if (const ErrorCode code = client::first_error(*response); code != ErrorCode::none) {
    Error error = client::error_of("Produce to " + topic(), code);
    // The next lookup tells whether a missing topic stays missing.
    if (protocol::is_retriable(code) || code == ErrorCode::invalid_timestamp)
      error.kind = ErrorKind::stalled;
    co_return error;
  }
  if (response->responses.empty() || response->responses[0].partition_responses.empty())
    co_return malformed("the response to a Produce to " + topic() + " lacks the partition");
  co_return co_await read_past(response->responses[0].partition_responses[0].base_offset);
}

client::Task<void> DeploymentLog::read_past(std::int64_t written) {
  const Uuid id = cluster_.topic_id(topic());
  if (is_recreated(std::exchange(topic_id_, id), id) || (written >= 0 && written < end_)) forget();
  RecoveryOptions reading;
  reading.stall_timeout = cluster_.options().connection.request_timeout;
  reading.start_offset = end_ > 0 ? end_ : -1;
  reading.replicated_offset = written;
  reading.should_stop = should_stop_;
  reading.on_record_view = [this](const protocol::Record& it) { apply(it); };
  const Result<Recovery> read = co_await recover_snapshots(cluster_, partition_, reading);
  if (read) {
    end_ = read->position;
    co_return Result<void>();
  }
  forget();
  Error error = read.error();
  if (error.kind == ErrorKind::truncated) error.kind = ErrorKind::stalled;
  co_return error;
}

void DeploymentLog::apply(const protocol::Record& entry) {
  if (!entry.value) return;
  if (entry.key && entry.key->text().starts_with(check_in_prefix)) {
    const std::string group(entry.key->text().substr(check_in_prefix.size()));
    absent_groups_.erase(group);
    if (entry.value->text() == absence_value) absent_groups_.insert(group);
  }
  const std::vector<std::string> fields = split_at(entry.value->text(), ':');
  if (fields.size() < 4 || parse_number<std::int64_t>(fields[0]) != entry.offset) return;
  const std::optional<std::int32_t> number = parse_number<std::int32_t>(fields[1]);
  const std::optional<std::int32_t> oldest = parse_number<std::int32_t>(fields[2]);
  if (!number || !oldest || *oldest > *number) return;
  if (*oldest > record_.oldest) replaced_ = record_;
  record_ = {*number, *oldest, fields[3], true};
}

void DeploymentLog::forget() {
  end_ = 0;
  record_ = replaced_ = {};
  absent_groups_.clear();
}

}  // namespace fencepost::fencing

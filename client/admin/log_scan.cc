#include "client/admin/log_scan.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "client/consumer/fetch_quota.h"
#include "client/consumer/fetch_session.h"
#include "client/consumer/reader.h"
#include "client/routing/explained.h"
#include "client/routing/retry.h"
#include "protocol/messages/fetch.h"

namespace fencepost::client {

namespace {

constexpr int last_fetch_with_topic_names = 12;
constexpr std::int64_t scan_first_fetch_bytes = 64 << 10;
constexpr std::int64_t scan_fetch_bytes_max = 1 << 20;

protocol::FetchRequest scan_request(const std::map<TopicPartition, WantedBatches>& wanted,
                                    IsolationLevel isolation_level) {
  FetchSession::Partitions partitions;
  for (const auto& [partition, batches] : wanted) {
    partitions[partition].fetch_offset = batches.offset;
    partitions[partition].partition_max_bytes = batches.bytes_max;
  }
  protocol::FetchRequest request = sessionless_fetch(partitions);
  request.isolation_level = static_cast<std::int8_t>(isolation_level);
  // Some brokers return nothing to a Fetch that may not wait. With min_bytes 0, Kafka does not
  // wait.
  request.max_wait_ms = 500;
  return request;
}

Task<protocol::FetchResponse> fetch_unfiltered(ClusterClient& cluster, TopicPartition partition,
                                               std::int64_t offset, std::int32_t bytes_max,
                                               IsolationLevel isolation_level) {
  const protocol::FetchRequest request =
      scan_request({{partition, {offset, bytes_max}}}, isolation_level);
  Attempt<protocol::FetchResponse> attempt = [&, is_retry = false](bool) mutable {
    CallOptions call;
    call.version_max = last_fetch_with_topic_names;
    call.fresh_lookup = std::exchange(is_retry, true);
    return cluster.call_leader(partition, request, call);
  };
  RetryPolicy policy = within_request_timeout(cluster);
  policy.on_lasting_failure = warn_of_retries(cluster, "Fetch", to_string(partition));
  const FetchAttempt with_retries = [&] {
    return run_with_retries(cluster.clock(), policy, cluster.seed(), attempt);
  };
  co_return co_await fetch_past_quota(cluster.clock(), policy.time_max, with_retries);
}

Result<FetchedBatches> batches_in(const protocol::FetchResponse::PartitionData& data,
                                  const std::string& step) {
  if (data.error_code != protocol::ErrorCode::none) return error_of(step, data.error_code);
  FetchedBatches fetched{{}, data.high_watermark, data.last_stable_offset};
  if (data.aborted_transactions)
    for (const auto& it : *data.aborted_transactions)
      fetched.aborted.emplace(it.first_offset, it.producer_id);
  if (!data.records) return fetched;
  fetched.size_bytes = static_cast<std::int64_t>(data.records->bytes.size());
  Result<std::vector<protocol::RecordBatchView>> batches =
      protocol::open_batches(data.records->bytes);
  if (!batches) return batches.error();
  for (const protocol::RecordBatchView& batch : *batches)
    if (!batch.is_crc_valid()) return malformed(step + " returned a batch with a wrong CRC");
  fetched.batches = std::move(*batches);
  return fetched;
}

Task<FetchedBatches> fetch_from_log_start_on(ClusterClient& cluster, TopicPartition partition,
                                             std::int64_t offset, std::int32_t bytes_max,
                                             IsolationLevel isolation_level) {
  Result<protocol::FetchResponse> response =
      co_await fetch_unfiltered(cluster, partition, offset, bytes_max, isolation_level);
  if (response.ok() && first_error(*response) == protocol::ErrorCode::offset_out_of_range) {
    Result<std::int64_t> start = co_await list_offset_within(
        cluster, partition, earliest_timestamp, IsolationLevel::read_uncommitted,
        cluster.options().connection.request_timeout);
    if (!start) co_return start.error();
    if (*start > offset)
      response = co_await fetch_unfiltered(cluster, partition, *start, bytes_max, isolation_level);
  }
  if (!response) co_return response.error();
  const std::string step = "Fetch of " + to_string(partition);
  if (first_error(*response) != protocol::ErrorCode::none)
    co_return error_of(step, first_error(*response));
  if (response->responses.empty() || response->responses.front().partitions.empty())
    co_return malformed(step + " returned no partition");
  co_return batches_in(response->responses.front().partitions.front(), step);
}

}  // namespace

Task<FetchedBatches> fetch_batches(ClusterClient& cluster, TopicPartition partition,
                                   std::int64_t offset, std::int32_t bytes_max) {
  return fetch_from_log_start_on(cluster, std::move(partition), offset, bytes_max,
                                 IsolationLevel::read_uncommitted);
}

Task<FetchedBatches> fetch_stable_batches(ClusterClient& cluster, TopicPartition partition,
                                          std::int64_t offset, std::int32_t bytes_max) {
  return fetch_from_log_start_on(cluster, std::move(partition), offset, bytes_max,
                                 IsolationLevel::read_committed);
}

asio::awaitable<std::map<TopicPartition, FetchedBatches>> fetch_together(
    ClusterClient& cluster, std::map<TopicPartition, WantedBatches> wanted,
    IsolationLevel isolation_level) {
  std::map<TopicPartition, FetchedBatches> fetched;
  if (wanted.empty()) co_return fetched;
  protocol::FetchRequest request = scan_request(wanted, isolation_level);
  CallOptions call;
  call.version_max = last_fetch_with_topic_names;
  const Result<protocol::FetchResponse> response =
      co_await cluster.call_leader(wanted.begin()->first, std::move(request), call);
  if (!response) co_return fetched;
  for (const auto& topic : response->responses)
    for (const auto& it : topic.partitions)
      if (Result<FetchedBatches> batches = batches_in(it, "Fetch"))
        fetched[{topic.topic, it.partition_index}] = std::move(*batches);
  co_return fetched;
}

bool SharedReadLimits::allow_a_read() const {
  return budget->bytes_left > 0 && cluster->clock().now() < deadline;
}

std::int64_t SharedReadLimits::request_bytes_max() const {
  return std::clamp<std::int64_t>(budget->bytes_left / leaders, 1, 8 << 20);
}

Error no_records_at(const TopicPartition& partition, std::int64_t offset) {
  return {ErrorKind::stalled, to_string(partition) + " returned no records at offset " +
                                  std::to_string(offset) +
                                  ", as tiered storage does when it is slow"};
}

bool LastBatchWatch::is_passed_by(const protocol::RecordBatchHeader& batch) {
  constexpr std::int64_t reordering_ms = 1000;
  if (batch.producer_id != producer_id_)
    return is_seen_ && batch.max_timestamp - reordering_ms > last_timestamp_;
  is_seen_ = is_seen_ || batch.max_timestamp >= last_timestamp_;
  return false;
}

Task<void> scan_log(ClusterClient& cluster, TopicPartition partition, std::int64_t offset,
                    BatchVisitor visit, ReadBudget* budget) {
  const Instant deadline = cluster.clock().now() + cluster.options().connection.request_timeout;
  std::optional<std::int64_t> end;
  for (std::int64_t bytes = scan_first_fetch_bytes; cluster.clock().now() < deadline;
       bytes = std::min(bytes * 4, scan_fetch_bytes_max)) {
    if (budget != nullptr && budget->bytes_left <= 0) {
      budget->has_stopped_a_read = true;
      co_return read_limit_reached();
    }
    // Scans that share a budget may run at once, so each takes its bytes before it fetches them.
    const auto allowed =
        static_cast<std::int32_t>(budget != nullptr ? std::min(bytes, budget->bytes_left) : bytes);
    if (budget != nullptr) budget->bytes_left -= allowed;
    Result<FetchedBatches> fetched = co_await fetch_batches(cluster, partition, offset, allowed);
    if (budget != nullptr) budget->bytes_left += allowed - (fetched.ok() ? fetched->size_bytes : 0);
    if (!fetched) co_return fetched.error();
    if (!end) end = fetched->high_watermark;
    for (const protocol::RecordBatchView& batch : fetched->batches) {
      if (!visit(batch)) co_return Result<void>();
      offset = batch.header().last_offset() + 1;
    }
    if (offset >= *end) co_return Result<void>();
    if (fetched->batches.empty()) co_return no_records_at(partition, offset);
  }
  co_return Error{ErrorKind::stalled,
                  "reading " + to_string(partition) + " took longer than the request timeout"};
}

}  // namespace fencepost::client

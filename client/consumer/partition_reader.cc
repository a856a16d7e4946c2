// The requests of a reader. FetchCursor decides what their responses mean.
#include "client/consumer/partition_reader.h"

#include <algorithm>

namespace fencepost::client {

namespace {

using protocol::ErrorCode;

// Of the one partition that was asked for; nullptr when the answer leaves it out.
const protocol::FetchResponse::PartitionData* find_partition(
    const protocol::FetchResponse& response, const TopicPartition& partition,
    const Uuid& topic_id) {
  for (const auto& topic : response.responses) {
    const bool is_wanted =
        topic.topic == partition.topic || (topic.topic.empty() && topic.topic_id == topic_id);
    if (!is_wanted) continue;
    for (const auto& it : topic.partitions)
      if (it.partition_index == partition.partition) return &it;
  }
  return nullptr;
}

}  // namespace

PartitionReader::PartitionReader(ClusterClient& cluster, TopicPartition partition,
                                 FetchOptions options)
    : cluster_(cluster), cursor_(std::move(partition)), options_(std::move(options)) {}

void PartitionReader::seek(std::int64_t offset, std::int32_t leader_epoch) {
  cursor_.seek(offset, leader_epoch);
}

Task<Fetched> PartitionReader::poll() {
  Result<void> connected = co_await connect();
  if (!connected) co_return connected.error();
  if (cursor_.is_truncated()) co_return status(ErrorCode::offset_out_of_range);
  if (cursor_.needs_validation()) {
    Result<ErrorCode> code = co_await validate();
    if (!code) co_return code.error();
    if (*code != ErrorCode::none) co_return status(*code);
  }
  Result<protocol::FetchResponse> response = co_await ask();
  if (!response) co_return response.error();
  co_return read(*response);
}

// The connection to who leads now.
Task<void> PartitionReader::connect() {
  CallOptions lookup = options_.call;
  lookup.fresh_lookup = lookup.fresh_lookup || asks_again_;
  asks_again_ = true;  // unless this goes well
  Result<Leader> found = co_await find_current_leader(cluster_, cursor_, lookup);
  if (!found) co_return found.error();
  const bool is_same_broker = found->address == cursor_.leader().address;
  cursor_.follow(*found);
  if (!is_same_broker) session_ = FetchSession();
  if (!is_same_broker || connection_ == nullptr || !connection_->is_open()) {
    session_.lose();
    connection_.reset();
    Address address = found->address;
    Result<std::shared_ptr<Connection>> opened = co_await cluster_.connection_to(
        std::move(address), Purpose::data, options_.call.own_connection);
    if (!opened) co_return opened.error();
    connection_ = *opened;
  }
  asks_again_ = false;
  co_return Result<void>();
}

// Whether the epoch that was read last still reaches the position, by the new leader's log.
Task<ErrorCode> PartitionReader::validate() {
  const std::optional<int> version = validation_version(*connection_);
  if (!version.has_value()) {
    cursor_.skip_validation();
    co_return ErrorCode::none;
  }
  protocol::OffsetForLeaderEpochRequest request;
  cursor_.add_to(&request);
  Result<protocol::OffsetForLeaderEpochResponse> response =
      co_await connection_->call_exactly(std::move(request), *version, options_.call);
  if (!response) {
    asks_again_ = true;
    co_return response.error();
  }
  for (const auto& topic : response->topics)
    for (const auto& it : topic.partitions)
      if (topic.topic == partition().topic && it.partition == partition().partition)
        co_return cursor_.validate(it);
  co_return left_out_of("OffsetForLeaderEpoch", partition());
}

// One Fetch, or two: a session that the broker has forgotten is begun anew.
Task<protocol::FetchResponse> PartitionReader::ask() {
  CallOptions call = options_.call;
  if (cursor_.leader().topic_id.is_zero())
    call.version_max =
        std::min(call.version_max.value_or(fetch_before_topic_ids), fetch_before_topic_ids);
  // The broker may keep the request for max_wait before the answer is late.
  const Duration timeout = cluster_.options().connection.request_timeout + options_.max_wait;
  if (!call.timeout.has_value()) call.timeout = timeout;
  Result<int> version = connection_->choose_version(protocol::ApiKey::fetch, call.version_max);
  if (!version) co_return version.error();
  for (bool is_first = true;; is_first = false) {
    protocol::FetchRequest request;
    request.max_wait_ms = static_cast<std::int32_t>(to_milliseconds(options_.max_wait));
    request.min_bytes = options_.min_bytes;
    request.max_bytes = options_.bytes_max;
    request.isolation_level = static_cast<std::int8_t>(options_.isolation_level);
    FetchSession::Partitions partitions;
    partitions[partition()] = cursor_.wanted(options_.bytes_max);
    if (*version < fetch_first_with_epoch_read) partitions.begin()->second.last_fetched_epoch = -1;
    session_.fill(partitions, &request);
    if (!options_.uses_session) request.session_epoch = -1;
    Result<protocol::FetchResponse> response =
        co_await connection_->call_exactly(std::move(request), *version, call);
    if (!response) {
      session_.lose();
      asks_again_ = true;
      co_return response.error();
    }
    const bool has_session = session_.take(*response);
    if (has_session || !is_first) co_return response;
  }
}

Fetched PartitionReader::status(ErrorCode code) {
  // Whoever refuses may not lead any more, or know less than the one who told us.
  asks_again_ = protocol::is_retriable(code);
  return cursor_.status(code);
}

Result<Fetched> PartitionReader::read(const protocol::FetchResponse& response) {
  if (response.error_code != ErrorCode::none) return status(response.error_code);
  const auto* answer = find_partition(response, partition(), cursor_.leader().topic_id);
  if (answer == nullptr) {
    if (session_.was_incremental() || is_withheld(response)) return status(ErrorCode::none);
    return left_out_of("Fetch", partition());
  }
  // The position stays if a record cannot be decoded.
  FetchCursor advanced = cursor_;
  const Result<FetchCursor::Step> step = advanced.advance(*answer, options_.isolation_level);
  if (!step) return step.error();
  Result<std::vector<protocol::Record>> records = decode_batches(step->batches, position());
  if (!records) return records.error();
  cursor_ = std::move(advanced);
  Fetched fetched = status(step->error_code);
  fetched.records = std::move(*records);
  return fetched;
}

asio::awaitable<void> PartitionReader::close() {
  if (!session_.is_open() || connection_ == nullptr || !connection_->is_open()) co_return;
  protocol::FetchRequest request = session_.last_request();
  CallOptions call = options_.call;
  if (cursor_.leader().topic_id.is_zero()) call.version_max = fetch_before_topic_ids;
  // Whatever the answer is: the broker forgets the session in any case, now or later.
  (void)co_await connection_->call(std::move(request), call);
  session_ = FetchSession();
}

}  // namespace fencepost::client

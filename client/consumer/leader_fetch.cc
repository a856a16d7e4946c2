// Decides what the next request asks for, and when it is sent.
#include "client/consumer/leader_fetch.h"

#include <algorithm>

#include "client/group/offset_topics.h"

namespace fencepost::client {

namespace {

// Takeovers detach one stream and attach the next a moment later.
constexpr Duration leader_linger = std::chrono::seconds(10);
constexpr Duration busy_wait_min = milliseconds(5);
// A stream that would wait longer for the long poll in flight is worth a new connection.
constexpr Duration long_poll_rest_max = milliseconds(200);
// Readers usually free memory within this time, and a full-size Fetch is cheaper than an overdraft.
constexpr Duration overdraft_delay = milliseconds(100);
constexpr std::size_t prefetched_sizes_max = 4;  // times partition_bytes_max
constexpr std::size_t prefetched_responses_max = 16;

}  // namespace

LeaderFetch::LeaderFetch(FetcherState& fetcher, Address address)
    : fetcher_(fetcher),
      address_(std::move(address)),
      work_(fetcher.executor),
      lease_end_(fetcher.now() + fetcher.cluster.options().metadata_max_age),
      quota_bytes_max_(static_cast<std::size_t>(std::max(fetcher.options.response_bytes_max, 1))) {}

asio::awaitable<void> LeaderFetch::run() {
  while (!fetcher_.is_stopped) {
    work_.reset();
    if (stream_count_ > 0) {
      co_await round();
      continue;
    }
    const Instant deadline = fetcher_.now() + leader_linger;
    const bool has_work = co_await wait_until(work_, fetcher_.cluster.clock(), deadline);
    if (!has_work) break;
  }
  stop();
}

void LeaderFetch::stop() {
  for (const auto& [partition, member] : members_)
    if (member.stream != nullptr) member.stream->detach(StreamState::Phase::suspended);
  if (connection_ != nullptr) connection_->close();
  work_.set();
}

StreamState* LeaderFetch::stream_of(const TopicPartition& partition) const {
  const auto found = members_.find(partition);
  return found == members_.end() ? nullptr : found->second.stream;
}

bool LeaderFetch::reads(const TopicPartition& partition) const {
  return stream_of(partition) != nullptr;
}

void LeaderFetch::attach(StreamState& stream) {
  members_[stream.cursor.partition()].stream = &stream;
  ++stream_count_;
  stream.leader = this;
  stream.phase = StreamState::Phase::attached;
  enqueue(stream);
}

void LeaderFetch::detach(StreamState& stream) {
  const TopicPartition& partition = stream.cursor.partition();
  members_.at(partition).stream = nullptr;
  session_.forget(partition);
  unvalidated_.erase(partition);
  unanswered_.erase(partition);
  leave_turns(stream);
  if (--stream_count_ == 0) work_.set();
}

void LeaderFetch::note_demand(StreamState& stream) {
  if (stream.buffer.fetched_bytes() == 0 && std::exchange(stream.is_in_turn, false))
    move_to_back(stream);
  const bool wants_overdraft = turns_.is_for_overdraft && may_overdraw(stream);
  if (!stream.is_in_session && (has_room(stream) || wants_overdraft)) enqueue(stream);
  if (stream.is_polling) note_free_memory();
}

void LeaderFetch::note_free_memory() {
  if (short_since_.has_value()) work_.set();
}

// A broker serves a connection in order, so only closing it ends a long poll.
void LeaderFetch::enqueue(StreamState& stream) {
  changed_.insert(stream.cursor.partition());
  work_.set();
  if (!waits_until_.has_value() || *waits_until_ <= fetcher_.now() + long_poll_rest_max) return;
  is_interrupted_ = true;
  connection_->close();
}

bool LeaderFetch::is_current() const {
  constexpr Duration delay_max = std::chrono::seconds(1);
  return answered_at_.has_value() && !is_throttled_ &&
         fetcher_.now() <= *answered_at_ + fetcher_.options.max_wait + delay_max;
}

bool LeaderFetch::has_room(const StreamState& stream) const {
  if (stream.is_deferred || stream.pause || stream.awaits_turn) return false;
  if (stream.buffer.fetched_bytes() == 0) return true;
  const auto size = static_cast<std::size_t>(fetcher_.options.partition_bytes_max);
  return fetcher_.budget.allows_prefetch() &&
         stream.buffer.fetched_bytes() < prefetched_sizes_max * size &&
         stream.buffer.response_count() < prefetched_responses_max;
}

asio::awaitable<void> LeaderFetch::round() {
  fetcher_.evict_paused();
  follow_metadata();
  update_session();
  review_turns();
  update_session();
  if (stream_count_ == 0) co_return;
  if (session_.wants_nothing() && unvalidated_.empty()) {
    co_await work_.wait();
  } else if (connection_ == nullptr || !connection_->is_open()) {
    co_await connect();
  } else if (!unvalidated_.empty()) {
    co_await validate();
  } else if (const std::optional<Allowance> allowance = allow()) {
    co_await fetch(*allowance);
  } else {
    const Instant until = fetcher_.now() + overdraft_delay;
    awaits_memory_ = true;
    co_await wait_until(work_, fetcher_.cluster.clock(), until);
    awaits_memory_ = false;
  }
}

// A deposed leader that is cut off keeps answering without errors. Only metadata reveals it.
void LeaderFetch::follow_metadata() {
  if (fetcher_.now() >= fetcher_.cluster.next_refresh())
    FetcherState::spawn(fetcher_.shared_from_this(), fetcher_.cluster.refresh_if_aged());
  const std::uint64_t changes = fetcher_.cluster.leader_changes();
  // A follower that has fallen out of sync keeps responding too.
  const bool is_lease_over = fetcher_.now() >= lease_end_;
  if (is_lease_over) lease_end_ = fetcher_.now() + fetcher_.cluster.options().metadata_max_age;
  if (std::exchange(seen_leader_changes_, changes) == changes && !is_lease_over) return;
  for (const auto& [partition, member] : members_)
    if (member.stream != nullptr &&
        ((is_lease_over && member.stream->is_on_follower) ||
         fetcher_.cluster.known_leader(partition) != member.stream->cursor.leader()))
      member.stream->locate();
}

void LeaderFetch::update_session() {
  const std::int32_t bytes_max = partition_share();
  if (std::exchange(turns_.partition_bytes, bytes_max) != bytes_max)
    for (const auto& [turn, stream] : turns_.queue) changed_.insert(stream->cursor.partition());
  for (const TopicPartition& partition : std::exchange(changed_, {})) {
    StreamState* stream = stream_of(partition);
    if (stream == nullptr) continue;
    if (stream->cursor.needs_validation()) {
      unvalidated_.insert(partition);
      continue;
    }
    const bool is_wanted = has_room(*stream);
    FetchSession::Wanted wanted = stream->cursor.wanted(bytes_max);
    wanted.turn = stream->turn;
    if (is_wanted)
      session_.want(partition, wanted);
    else
      session_.forget(partition);
    if (std::exchange(stream->is_in_session, is_wanted) == is_wanted) continue;
    stream->is_answered = false;
    busy_at_ = fetcher_.now();
    if (is_wanted)
      unanswered_.insert(partition);
    else
      unanswered_.erase(partition);
  }
}

asio::awaitable<void> LeaderFetch::connect() {
  session_.lose();
  // A connection of its own, because a long poll holds up the requests behind it.
  const Result<std::shared_ptr<Connection>> opened =
      co_await fetcher_.cluster.connection_to(address_, Purpose::data, true);
  if (opened.ok())
    connection_ = *opened;
  else
    fail_all(opened.error());
}

asio::awaitable<void> LeaderFetch::validate() {
  const std::optional<int> version = validation_version(*connection_);
  protocol::OffsetForLeaderEpochRequest request;
  for (const TopicPartition& partition : unvalidated_) {
    FetchCursor& cursor = stream_of(partition)->cursor;
    if (version.has_value())
      cursor.add_to(&request);
    else
      cursor.skip_validation();
  }
  if (!version.has_value()) {
    changed_.merge(std::exchange(unvalidated_, {}));
    co_return;
  }
  const Result<protocol::OffsetForLeaderEpochResponse> response =
      co_await connection_->call_exactly(std::move(request), *version);
  if (!response) {
    fail_all(response.error());
    co_return;
  }
  for (const auto& topic : response->topics)
    for (const auto& end : topic.partitions) {
      const TopicPartition partition{topic.topic, end.partition};
      if (unvalidated_.erase(partition) == 0) continue;
      StreamState& stream = *stream_of(partition);
      const protocol::ErrorCode code = stream.cursor.validate(end);
      if (code == protocol::ErrorCode::none)
        changed_.insert(partition);
      else
        stream.fail(stream.cursor.status(code));
    }
  for (const TopicPartition& partition : std::exchange(unvalidated_, {}))
    stream_of(partition)->fail(left_out_of("OffsetForLeaderEpoch", partition));
}

// All leaders together reserve at most a quarter of the budget for their responses.
std::size_t LeaderFetch::response_share() const {
  return std::clamp<std::size_t>(fetcher_.budget.bytes_max / 4 / fetcher_.leaders.size(), 1,
                                 quota_bytes_max_);
}

bool LeaderFetch::needs_overdraft() const {
  return short_since_ && fetcher_.now() >= *short_since_ + overdraft_delay && granted_bytes() == 0;
}

std::optional<LeaderFetch::Allowance> LeaderFetch::allow() {
  if (const std::size_t bytes = granted_bytes(); bytes > 0) {
    short_since_.reset();
    return Allowance{bytes};
  }
  const Instant now = fetcher_.now();
  if (!short_since_.has_value()) short_since_ = now;
  if (!turns_.is_for_overdraft) return std::nullopt;
  const StreamState* debtor = overdrawn_for_.has_value() ? stream_of(*overdrawn_for_) : nullptr;
  if (debtor != nullptr && debtor->buffer.fetched_bytes() > 0 && now < overdrawn_until_ &&
      !fetcher_.budget.has_spare())
    return std::nullopt;
  return Allowance{1, true};
}

// A stream that has left the session with a full buffer will soon want more, and takeovers come in
// bursts. So the wait starts short after such a change, and doubles while nothing happens.
Duration LeaderFetch::choose_wait() const {
  if (!unanswered_.empty() || turns_.is_any_waiting) return Duration::zero();
  return std::min(fetcher_.options.max_wait, std::max(busy_wait_min, fetcher_.now() - busy_at_));
}

protocol::FetchRequest LeaderFetch::make_request(int version, Duration wait,
                                                 std::size_t bytes_max) {
  protocol::FetchRequest request;
  request.max_wait_ms = static_cast<std::int32_t>(to_milliseconds(wait));
  request.min_bytes = fetcher_.options.response_bytes_min;
  request.max_bytes = static_cast<std::int32_t>(bytes_max);
  request.isolation_level = static_cast<std::int8_t>(fetcher_.options.isolation_level);
  if (fetcher_.now() >= fetcher_.omits_rack_until) request.rack_id = fetcher_.options.rack;
  session_.fill_changes({}, &request);
  if (version < fetch_first_with_epoch_read)
    for (auto& topic : request.topics)
      for (auto& partition : topic.partitions) partition.last_fetched_epoch = -1;
  // A broker answers at once if either is 0.
  if (wait == Duration::zero() && needs_time_to_read_) {
    request.min_bytes = 0;
    request.max_wait_ms = static_cast<std::int32_t>(to_milliseconds(fetcher_.options.max_wait));
  }
  return request;
}

// Before Kafka 3.1, a Fetch has no topic ids, so a response may come from a new topic of the same
// name. Such a stream leaves the session here, and its part of the response is ignored.
Task<void> LeaderFetch::confirm_topics() {
  std::vector<TopicPartition> partitions;
  for (const auto& [partition, member] : members_)
    if (member.stream != nullptr && !member.stream->cursor.leader().topic_id.is_zero())
      partitions.push_back(partition);
  Result<void> confirmed = co_await confirm_topic_ids(fetcher_.cluster, partitions);
  if (!fetcher_.is_stopped) follow_metadata();
  co_return confirmed;
}

asio::awaitable<void> LeaderFetch::fetch(Allowance allowance) {
  CallOptions call;
  if (session_.needs_topic_names()) call.version_max = fetch_before_topic_ids;
  const Result<int> version =
      connection_->choose_version(protocol::ApiKey::fetch, call.version_max);
  if (!version) {
    fail_all(version.error());
    co_return;
  }
  const Duration wait = choose_wait();
  const Instant wait_end = fetcher_.now() + std::max<Duration>(wait, milliseconds(1));
  call.timeout = fetcher_.cluster.options().connection.request_timeout + wait;
  protocol::FetchRequest request = make_request(*version, wait, allowance.bytes);
  // A new connection would evade the throttle.
  if (!is_throttled_) waits_until_ = wait_end;
  fetcher_.budget.reserved += allowance.bytes;
  const Instant sent_at = fetcher_.cluster.clock().wall_time();
  Result<protocol::FetchResponse> response =
      co_await connection_->call_exactly(std::move(request), *version, call);
  waits_until_.reset();
  if (response.ok()) detach_records(*response);
  if (response.ok() && !response->responses.empty() &&
      connection_->versions_of(protocol::ApiKey::fetch).last <= fetch_before_topic_ids) {
    const Result<void> confirmed = co_await confirm_topics();
    if (!confirmed) response = confirmed.error();
  }
  fetcher_.budget.reserved -= allowance.bytes;
  const bool was_interrupted = std::exchange(is_interrupted_, false);
  if (!response) {
    session_.lose();
    if (!was_interrupted) fail_all(response.error());
    co_return;
  }
  const std::uint64_t round_before = round_;
  const bool has_progress = take(*response, allowance.is_overdraft);
  if (round_ != round_before) asked_at_ = sent_at;
  wake_readers();
  // A broker that answers at once instead of waiting must not cause a busy loop.
  if (!has_progress) co_await wait_until(work_, fetcher_.cluster.clock(), wait_end);
}

}  // namespace fencepost::client

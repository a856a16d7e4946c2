#include "client/consumer/fetcher.h"

#include <algorithm>
#include <asio/post.hpp>
#include <asio/use_awaitable.hpp>

#include "client/consumer/fetcher_state.h"
#include "client/consumer/leader_fetch.h"

namespace fencepost::client {

namespace {

constexpr Duration shutdown_grace = milliseconds(100);

// Registers a poll with the fetcher for as long as it waits.
class PendingPoll {
 public:
  explicit PendingPoll(StreamState& stream)
      : stream_(stream),
        fetcher_(*stream.fetcher),
        place_(fetcher_.polls.insert(fetcher_.polls.end(), &stream.news)) {
    stream.is_polling = stream.was_polled = true;
    stream.is_deferred = false;
    if (stream.leader != nullptr) stream.leader->note_demand(stream);
  }
  ~PendingPoll() {
    stream_.is_polling = stream_.is_woken = false;
    fetcher_.polls.erase(place_);
    leave_memory_queue();
  }
  PendingPoll(const PendingPoll&) = delete;
  PendingPoll& operator=(const PendingPoll&) = delete;

  void queue_for_memory() {
    std::list<StreamState*>& waiters = fetcher_.memory_waiters;
    if (!memory_place_.has_value()) memory_place_ = waiters.insert(waiters.end(), &stream_);
    fetcher_.budget.first_waiter = &waiters.front()->buffer;
  }

  void leave_memory_queue() {
    if (!memory_place_.has_value()) return;
    std::list<StreamState*>& waiters = fetcher_.memory_waiters;
    waiters.erase(*memory_place_);
    memory_place_.reset();
    fetcher_.budget.first_waiter = waiters.empty() ? nullptr : &waiters.front()->buffer;
    if (!waiters.empty()) waiters.front()->news.set();
  }

 private:
  StreamState& stream_;
  FetcherState& fetcher_;
  std::list<Event*>::iterator place_;
  std::optional<std::list<StreamState*>::iterator> memory_place_;
};

// What a poll can return without waiting.
std::optional<Result<Fetched>> take_news(StreamState& stream) {
  if (stream.fetcher->is_stopped) return Error{ErrorKind::closed, "the fetcher was shut down"};
  if (stream.buffer.open()) return stream.buffer.status();
  if (const std::optional<Error>& error = stream.buffer.error()) {
    stream.detach(StreamState::Phase::suspended);
    return *error;
  }
  if (!stream.buffer.is_empty()) return std::nullopt;
  if (stream.cursor.is_truncated()) return stream.failure;
  return std::exchange(stream.failure, std::nullopt);
}

Task<Fetched> poll_stream(std::shared_ptr<StreamState> stream, Instant deadline) {
  FetcherState& fetcher = *stream->fetcher;
  PendingPoll pending(*stream);
  // A reader with a full buffer would otherwise keep the next Fetch and the other readers waiting.
  if (!stream->buffer.is_empty()) co_await asio::post(fetcher.executor, asio::use_awaitable);
  while (true) {
    std::optional<Result<Fetched>> news = take_news(*stream);
    if (news.has_value()) co_return std::move(*news);
    const Instant now = fetcher.now();
    Instant until = deadline;
    if (stream->buffer.is_empty()) pending.leave_memory_queue();
    if (!stream->buffer.is_empty()) {
      pending.queue_for_memory();
      if (fetcher.budget.first_waiter == &stream->buffer)
        until = std::min(until, fetcher.budget.overdrawn_until);
    } else if (stream->phase == StreamState::Phase::failed && now < stream->retry_at) {
      until = std::min(until, stream->retry_at);
    } else if (stream->phase == StreamState::Phase::failed) {
      stream->locate();
    } else if (stream->leader != nullptr) {
      stream->leader->note_demand(*stream);
    }
    if (stream->is_woken || now >= deadline) co_return stream->buffer.status();
    stream->news.reset();
    co_await wait_until(stream->news, fetcher.cluster.clock(), until);
  }
}

}  // namespace

Fetcher::Fetcher(asio::any_io_executor executor, ClusterClient& cluster, FetcherOptions options)
    : state_(std::make_shared<FetcherState>(std::move(executor), cluster, std::move(options))) {}

Fetcher::~Fetcher() {
  state_->stop();
}

asio::awaitable<void> Fetcher::shut_down() {
  const std::shared_ptr<FetcherState> state = state_;
  state->stop();
  while (true) {
    const Instant deadline = state->now() + shutdown_grace;
    const bool is_idle = co_await wait_until(state->idle, state->cluster.clock(), deadline);
    if (is_idle) break;
    state->cluster.interrupt();
  }
  state->cluster.release(state->lease);
}

void Fetcher::run_in_background(asio::awaitable<void> task) {
  if (!state_->is_stopped) FetcherState::spawn(state_, std::move(task));
}

std::size_t Fetcher::buffered_bytes() const {
  return state_->budget.held;
}

PartitionStream::PartitionStream(Fetcher& fetcher, TopicPartition partition)
    : state_(std::make_shared<StreamState>(fetcher.state_, std::move(partition))) {}

PartitionStream::~PartitionStream() {
  suspend();
}

void PartitionStream::seek(std::int64_t offset, std::int32_t leader_epoch) {
  suspend();
  state_->cursor.seek(offset, leader_epoch);
  state_->buffer.reset(offset, leader_epoch);
  state_->locate();
}

void PartitionStream::expect_topic(const Uuid& topic_id) {
  const bool is_same = topic_id == state_->cursor.leader().topic_id;
  state_->cursor.expect_topic(topic_id);
  if (is_same) return;
  if (state_->phase == StreamState::Phase::locating ||
      state_->phase == StreamState::Phase::attached)
    state_->locate();
}

void PartitionStream::suspend() {
  state_->suspend();
}

void PartitionStream::pause() {
  std::list<StreamState*>& paused = state_->fetcher->paused;
  if (!state_->pause) state_->pause = paused.insert(paused.end(), state_.get());
}

void PartitionStream::resume() {
  state_->end_pause();
  state_->news.set();
  if (state_->phase == StreamState::Phase::suspended) seek(position(), leader_epoch());
}

const Leader& PartitionStream::leader() const {
  return state_->cursor.leader();
}

const Uuid& PartitionStream::topic_id() const {
  return leader().topic_id;
}

Task<Fetched> PartitionStream::poll(Instant deadline) {
  return poll_stream(state_, deadline);
}

void PartitionStream::wake() {
  state_->is_woken = true;
  state_->news.set();
}

const protocol::Record* PartitionStream::next() {
  return state_->buffer.as_record(next_view());
}

const protocol::RecordView* PartitionStream::next_view() {
  StreamState& stream = *state_;
  const protocol::RecordView* record = stream.buffer.next();
  if (record == nullptr && stream.leader != nullptr) stream.leader->note_demand(stream);
  return record;
}

const SharedBytes& PartitionStream::storage() const {
  return state_->buffer.storage();
}

bool PartitionStream::open_next() {
  return state_->buffer.open();
}

void PartitionStream::defer_decompression(bool is_on) {
  state_->buffer.set_deferring(is_on);
}

std::int64_t PartitionStream::position() const {
  return state_->buffer.position();
}

std::int32_t PartitionStream::leader_epoch() const {
  return state_->buffer.leader_epoch();
}

bool PartitionStream::is_caught_up() const {
  return state_->is_answered && state_->leader->is_current() &&
         position() >= state_->cursor.last_stable_offset();
}

std::optional<Instant> PartitionStream::complete_at() const {
  if (!state_->is_answered || high_watermark() < 0 || position() < high_watermark())
    return std::nullopt;
  return state_->leader->asked_at();
}

std::int64_t PartitionStream::high_watermark() const {
  return state_->cursor.high_watermark();
}

const TopicPartition& PartitionStream::partition() const {
  return state_->cursor.partition();
}

std::int64_t PartitionStream::end_offset() const {
  const bool is_committed_only =
      state_->fetcher->options.isolation_level == IsolationLevel::read_committed;
  return is_committed_only ? state_->cursor.last_stable_offset() : high_watermark();
}

bool PartitionStream::is_at_end() const {
  return state_->buffer.status().high_watermark >= 0 && end_offset() >= 0 &&
         position() >= end_offset();
}

std::string PartitionStream::broker() const {
  return state_->leader == nullptr ? "" : to_string(state_->leader->address());
}

}  // namespace fencepost::client

// Hands the parts of a Fetch response to their streams. A part counts only for a stream that is in
// the session, because one that was sought since the request has left it.
#include <algorithm>
#include <asio/post.hpp>
#include <tuple>

#include "client/consumer/leader_fetch.h"

namespace fencepost::client {

namespace {

using protocol::ErrorCode;
using protocol::FetchResponse;

constexpr std::size_t quota_bytes_min = std::size_t{16} << 10;

std::size_t record_bytes_of(const FetchResponse::PartitionData& answer) {
  return answer.records.has_value() ? answer.records->bytes.size() : 0;
}

// For a response with records of several partitions. A slice would keep all of them in memory
// until the slowest reader is done. The size limit may also have cut off the first batch.
void detach_from_frame(FetchResponse::PartitionData& answer, BufferPool& pool) {
  constexpr std::size_t length_at = 8;
  constexpr std::size_t length_end = 12;
  const ByteView bytes = answer.records->bytes.view();
  const bool has_batch =
      bytes.size() >= length_end &&
      load_big_endian<std::uint32_t>(&bytes[length_at]) <= bytes.size() - length_end;
  const std::size_t size = has_batch ? bytes.size() : 0;
  const BufferPool::Buffer copy = pool.take(size);
  std::copy_n(bytes.data(), size, copy.get());
  answer.records->bytes = SharedBytes(copy, ByteView(copy.get(), size));
}

auto progress_of(const FetchCursor& cursor) {
  const Fetched it = cursor.status(ErrorCode::none);
  return std::tuple(it.position, it.high_watermark, it.last_stable_offset, it.log_start_offset);
}

}  // namespace

bool LeaderFetch::take(const FetchResponse& response, bool is_overdraft) {
  const bool has_session = session_.take(response);
  const bool had_session = !std::exchange(has_lost_session_, !has_session);
  if (!has_session && had_session) return true;
  if (response.error_code != ErrorCode::none) {
    for (const auto& [partition, member] : members_)
      if (member.stream != nullptr && member.stream->is_in_session)
        member.stream->fail(member.stream->cursor.status(response.error_code));
    return false;
  }
  answered_at_ = fetcher_.now();
  is_throttled_ = is_withheld(response);
  // A broker withholds a whole response that would exceed the quota. Smaller ones pass sooner.
  const auto configured =
      static_cast<std::size_t>(std::max(fetcher_.options.response_bytes_max, 1));
  const std::size_t adapted = is_throttled_ ? quota_bytes_max_ / 4 : quota_bytes_max_ / 2 * 3;
  quota_bytes_max_ = std::min(configured, std::max(adapted, quota_bytes_min));
  if (is_throttled_) return false;
  // Some brokers take max_wait_ms as their time for reading, and return nothing if it is 0.
  if (response.responses.empty() && !session_.was_incremental() &&
      !std::exchange(needs_time_to_read_, true)) {
    session_.lose();
    return true;
  }
  ++round_;
  turns_.of_caught_up = ++fetcher_.last_turn;
  turns_.served_bytes = 0;
  turns_.served_offsets = 0;
  const bool has_progress = take_partitions(response, is_overdraft);
  answer_omitted();
  return has_progress;
}

void LeaderFetch::detach_records(FetchResponse& response) {
  std::size_t total = 0;
  std::vector<PartitionData*> parts;
  for (auto& topic : response.responses)
    for (PartitionData& answer : topic.partitions) {
      total += record_bytes_of(answer);
      if (record_bytes_of(answer) > 0) parts.push_back(&answer);
    }
  const bool is_small = total < BufferPool::pooled_bytes_min;
  if (is_small) fetcher_.buffers.shrink();
  if (parts.size() < 2) return;
  const auto copy = [&] {
    for (PartitionData* it : parts) detach_from_frame(*it, fetcher_.buffers);
  };
  if (is_small || !fetcher_.options.run_unlocked) return copy();
  fetcher_.options.run_unlocked(copy);
}

bool LeaderFetch::take_partitions(const FetchResponse& response, bool is_overdraft) {
  bool has_progress = false;
  for (const auto& topic : response.responses) {
    TopicPartition partition;
    partition.topic =
        topic.topic.empty() ? fetcher_.cluster.topic_name(topic.topic_id) : topic.topic;
    for (const PartitionData& answer : topic.partitions) {
      partition.partition = answer.partition_index;
      const auto found = members_.find(partition);
      if (found == members_.end()) continue;
      Member& member = found->second;
      member = {member.stream, answer.high_watermark, answer.last_stable_offset,
                answer.log_start_offset, round_};
      if (member.stream == nullptr || !member.stream->is_in_session) continue;
      StreamState& stream = *member.stream;
      if (fetcher_.cluster.metadata().follow_hint(partition, response, answer,
                                                  stream.cursor.leader().epoch)) {
        stream.locate();
        continue;
      }
      const std::size_t bytes = record_bytes_of(answer);
      if (bytes > 0 && is_overdraft) {
        if (!may_overdraw(stream)) {
          stream.is_deferred = !stream.is_polling;
          stream.is_answered = false;
          unanswered_.erase(partition);
          changed_.insert(partition);
          has_progress = true;
          continue;
        }
        fetcher_.budget.is_contended = true;
        overdrawn_for_ = partition;
        overdrawn_in_round_ = round_;
        overdrawn_until_ = fetcher_.now() + FetchBudget::overdraft_time;
      }
      if (deliver(stream, answer)) has_progress = true;
    }
  }
  return has_progress;
}

bool LeaderFetch::deliver(StreamState& stream, const PartitionData& answer) {
  FetchCursor& cursor = stream.cursor;
  if (answer.preferred_read_replica >= 0 && answer.error_code == ErrorCode::none) {
    stream.redirect(answer.preferred_read_replica);
    return true;
  }
  // Only the leader's log can show a truncation.
  if (stream.is_on_follower && answer.diverging_epoch.epoch >= 0) {
    stream.fail(cursor.status(ErrorCode::offset_not_available));
    return true;
  }
  const auto progress_before = progress_of(cursor);
  const FetchSession::Wanted wanted_before = cursor.wanted(0);
  const std::int64_t position_before = cursor.position();
  Result<FetchCursor::Step> step = cursor.advance(answer, fetcher_.options.isolation_level);
  if (!step) {
    stream.fail(step.error());
    return true;
  }
  if (step->error_code != ErrorCode::none) {
    stream.fail(cursor.status(step->error_code));
    return true;
  }
  stream.backoff.reset();
  const bool had_backlog = turns_.queue.contains(stream.turn);
  note_turn(stream, position_before, record_bytes_of(answer));
  unanswered_.erase(cursor.partition());
  const bool is_first = !std::exchange(stream.is_answered, true);
  // A stream that only returns to the session has no news. If its poll ended, it could miss its
  // turn for an overdraft.
  if ((is_first && !had_backlog) || progress_of(cursor) != progress_before) {
    StreamBuffer::Response part;
    part.status = cursor.status(ErrorCode::none);
    part.leader_epoch = cursor.leader_epoch();
    part.bytes = record_bytes_of(answer) + step->batches.size() * sizeof(protocol::RecordBatchView);
    part.batches = std::move(step->batches);
    stream.buffer.push(std::move(part));
    to_wake_.push_back(stream.shared_from_this());
  }
  if (cursor.wanted(0) == wanted_before) return is_first;
  changed_.insert(cursor.partition());
  return true;
}

// An incremental response omits the partitions without news. A full one must hold them all.
void LeaderFetch::answer_omitted() {
  if (!session_.was_incremental())
    for (const auto& [partition, member] : members_)
      if (member.stream != nullptr && member.stream->is_in_session &&
          member.answered_in_round != round_)
        member.stream->fail(left_out_of("Fetch", partition));
  for (const TopicPartition& partition : std::exchange(unanswered_, {})) {
    const Member& member = members_.at(partition);
    PartitionData unchanged;
    unchanged.high_watermark = member.high_watermark;
    unchanged.last_stable_offset = member.last_stable_offset;
    unchanged.log_start_offset = member.log_start_offset;
    deliver(*member.stream, unchanged);
  }
}

// The detour through the executor lets the next request go out before the readers take the thread.
void LeaderFetch::wake_readers() {
  if (to_wake_.empty()) return;
  asio::post(fetcher_.executor, [streams = std::exchange(to_wake_, {})] {
    for (const std::shared_ptr<StreamState>& stream : streams) stream->news.set();
  });
}

void LeaderFetch::fail_all(const Error& error) {
  answered_at_.reset();
  for (const auto& [partition, member] : members_)
    if (member.stream != nullptr) member.stream->fail(error);
}

}  // namespace fencepost::client

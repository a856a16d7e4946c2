// One order, least recently served first, decides which streams a Fetch asks for and which leader
// gets memory. A stream keeps its place until it gets records, also outside the fetch session.
// Streams that have caught up always stay in the session.
#include <algorithm>
#include <bit>

#include "client/consumer/leader_fetch.h"

namespace fencepost::client {

namespace {

constexpr std::size_t streams_in_turn_min = 32;
// This often, one request asks for all streams, so that their watermarks and errors are known.
constexpr Duration turn_refresh_interval = std::chrono::seconds(1);

// In offsets, by the stream's last response.
std::int64_t backlog_of(const StreamState& stream) {
  const FetchCursor& cursor = stream.cursor;
  const bool is_committed_only =
      stream.fetcher->options.isolation_level == IsolationLevel::read_committed;
  const std::int64_t end =
      is_committed_only ? cursor.last_stable_offset() : cursor.high_watermark();
  return end > cursor.position() ? end - cursor.position() : 0;
}

}  // namespace

void LeaderFetch::leave_turns(StreamState& stream) {
  turns_.queue.erase(stream.turn);
  stream.awaits_turn = false;
}

void LeaderFetch::move_to_back(StreamState& stream) {
  const bool is_queued = turns_.queue.erase(std::exchange(stream.turn, ++fetcher_.last_turn)) > 0;
  if (is_queued) turns_.queue.emplace(stream.turn, &stream);
}

void LeaderFetch::note_turn(StreamState& stream, std::int64_t position_before, std::size_t bytes) {
  const std::int64_t offsets = stream.cursor.position() - position_before;
  turns_.served_offsets += static_cast<double>(offsets);
  turns_.served_bytes += bytes;
  if (offsets > 0) {
    move_to_back(stream);
    stream.is_in_turn = true;
  }
  if (backlog_of(stream) > 0)
    turns_.queue.emplace(stream.turn, &stream);
  else
    leave_turns(stream);
}

void LeaderFetch::set_waiting(StreamState& stream, bool is_waiting) {
  if (std::exchange(stream.awaits_turn, is_waiting) != is_waiting)
    changed_.insert(stream.cursor.partition());
}

void LeaderFetch::review_turns() {
  const bool was_for_overdraft = std::exchange(turns_.is_for_overdraft, needs_overdraft());
  const bool is_new_round = std::exchange(turns_.assigned_in_round, round_) != round_;
  if (turns_.is_for_overdraft)
    assign_overdraft();
  else if (is_new_round || was_for_overdraft || session_.wants_nothing())
    assign_turns();
}

// A broker searches the log of every requested partition that has a backlog, even when its response
// is full. With hundreds of them, that takes longer than sending the records.
// The sizes are estimates, so the chosen streams should fill a response twice. If they fill less
// than half of one, the next request asks for all.
void LeaderFetch::assign_turns() {
  const Instant now = fetcher_.now();
  const std::size_t share = response_share();
  if (!turns_.is_any_waiting) turns_.refresh_at = now + turn_refresh_interval;
  const bool asks_for_all = turns_.served_bytes <= share / 2 || now >= turns_.refresh_at;
  const double offset_bytes =
      static_cast<double>(turns_.served_bytes) / std::max(turns_.served_offsets, 1.0);
  double missing_bytes = 2 * static_cast<double>(share);
  std::size_t chosen = 0;
  turns_.is_any_waiting = false;
  for (const auto& [turn, stream] : turns_.queue) {
    turns_.is_any_waiting = !asks_for_all && chosen >= streams_in_turn_min && missing_bytes <= 0;
    // A broker puts returning streams behind the one that stayed in its session for an overdraft.
    const bool would_overtake =
        chosen > 0 && overdrawn_in_round_ == round_ && overdrawn_for_ == stream->cursor.partition();
    set_waiting(*stream, turns_.is_any_waiting || would_overtake);
    if (!has_room(*stream)) continue;
    ++chosen;
    missing_bytes -= std::min<double>(static_cast<double>(backlog_of(*stream)) * offset_bytes,
                                      turns_.partition_bytes);
  }
}

// The response will have one batch, and the broker would choose by its own order.
void LeaderFetch::assign_overdraft() {
  turns_.is_any_waiting = false;
  for (const auto& [turn, stream] : turns_.queue) {
    const bool is_chosen = !turns_.is_any_waiting && may_overdraw(*stream);
    set_waiting(*stream, !is_chosen);
    turns_.is_any_waiting |= is_chosen;
  }
}

// A batch beyond the budget is only for a reader that waits for it.
bool LeaderFetch::may_overdraw(const StreamState& stream) const {
  return stream.buffer.fetched_bytes() == 0 && !stream.pause && !stream.is_deferred &&
         (stream.is_polling || (stream.was_polled && fetcher_.budget.has_spare()));
}

std::uint64_t LeaderFetch::first_turn() const {
  for (const auto& [turn, stream] : turns_.queue)
    if (stream->is_in_session) return std::min(turn, turns_.of_caught_up);
  return turns_.of_caught_up;
}

// Slow readers gain nothing from large responses, a few of which would take all the memory. The
// share is rounded, because each change has to be sent to the brokers.
std::int32_t LeaderFetch::partition_share() const {
  const std::int32_t configured = fetcher_.options.partition_bytes_max;
  if (!fetcher_.budget.is_contended || configured < 1) return configured;
  std::size_t streams = 0;
  for (const auto& [key, leader] : fetcher_.leaders) streams += leader->turns_.queue.size();
  const std::size_t share = fetcher_.budget.bytes_max / 4 / std::max<std::size_t>(streams, 1);
  const auto most = static_cast<std::size_t>(configured);
  return static_cast<std::int32_t>(std::clamp(std::bit_floor(share), most / 64 + 1, most));
}

std::size_t LeaderFetch::granted_bytes() const {
  const std::size_t share = response_share();
  const auto useful = std::min(share, static_cast<std::size_t>(std::max(partition_share(), 1)));
  std::size_t room = fetcher_.budget.room_to_fetch();
  for (const auto& [key, other] : fetcher_.leaders)
    if (other->awaits_memory_ && other->first_turn() < first_turn())
      room -= std::min(room, other->response_share());
  return room < useful ? 0 : std::min(share, room);
}

}  // namespace fencepost::client

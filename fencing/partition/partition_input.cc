#include "fencing/partition/partition_input.h"

#include <algorithm>

namespace fencepost::fencing {

namespace {

// A group is large enough to be worth handing to another thread.
constexpr std::int64_t groups_bytes_max = 24 << 20;  // of all partitions
constexpr std::int64_t group_bytes_min = 4 << 10;
constexpr std::int64_t group_bytes_max = 512 << 10;
constexpr std::size_t prefetched_keys = 32;
constexpr std::int64_t skipped_offsets_min = 16;

}  // namespace

PartitionInput::PartitionInput(const PartitionTaskOptions& options, TaskServices& services,
                               const StateTable& table)
    : counters_(services.counters),
      cluster_(services.cluster),
      table_(table),
      stream_(services.fetcher, options.owner.input),
      earlier_(services.refetcher, options.owner.input) {}

void PartitionInput::seek(InputPosition position) {
  position_ = sought_ = position;
  stream_.seek(position.offset, position.leader_epoch);
  group_ = {};
  has_records_ = false;
  listed_high_watermark_ = -1;
  quiet_since_.reset();
}

void PartitionInput::return_to(InputPosition position) {
  const InputPosition sought = sought_;
  seek(position);
  sought_ = sought;
}

void PartitionInput::suspend() {
  group_ = {};
  has_records_ = false;
  stream_.suspend();
  earlier_.suspend();
  is_earlier_placed_ = false;
}

client::Task<client::Fetched> PartitionInput::poll(Instant deadline) {
  if (has_stray_offset_)
    co_return malformed("a fetched record has an offset beyond the end of its batch");
  if (std::exchange(is_paused_, false)) stream_.resume();
  Result<client::Fetched> fetched = co_await stream_.poll(deadline);
  has_records_ = fetched.ok() && fetched->error_code == protocol::ErrorCode::none;
  refill();
  co_return fetched;
}

client::Task<client::Fetched> PartitionInput::reread(WaitingRecords& waiting, Instant deadline) {
  const WaitingRecords::Offsets wanted = waiting.wanted();
  // Reading through a short gap keeps what has been fetched ahead.
  const std::int64_t gap = wanted.begin - earlier_.position();
  if (is_earlier_placed_ && gap >= 0 && gap <= wanted.end - wanted.begin + skipped_offsets_min)
    earlier_.resume();
  else
    earlier_.seek(wanted.begin);
  Result<client::Fetched> fetched = co_await earlier_.poll(deadline);
  is_earlier_placed_ = fetched.ok() && fetched->error_code == protocol::ErrorCode::none;
  // Only the gap may have been deleted.
  if (fetched.ok() && !is_earlier_placed_ && earlier_.position() < wanted.begin)
    co_return client::Fetched();
  if (!is_earlier_placed_) co_return fetched;
  std::int64_t count = 0;
  for (; earlier_.position() < wanted.end; ++count) {
    const protocol::Record* const record = earlier_.next();
    if (record == nullptr) break;
    waiting.reread(*record);
  }
  counters_.reread_records += count;
  waiting.finish_reading(earlier_.position());
  if (earlier_.position() >= wanted.end) earlier_.pause();
  co_return fetched;
}

asio::awaitable<void> PartitionInput::refresh_high_watermark() {
  const Result<client::ListedOffset> end =
      co_await client::list_offset(cluster_, stream_.partition(), client::latest_timestamp,
                                   client::IsolationLevel::read_uncommitted);
  if (end && end->error_code == protocol::ErrorCode::none) listed_high_watermark_ = end->offset;
}

void PartitionInput::refill() {
  if (!has_records_ || group_.next < group_.records.size()) return;
  if (!group_.end) group_ = {};
  const auto bytes_max = static_cast<std::size_t>(
      std::clamp(groups_bytes_max / std::max<std::int64_t>(counters_.partitions, 1),
                 group_bytes_min, group_bytes_max));
  while (!group_.end && group_.arena.bytes() < bytes_max) {
    if (const protocol::Record* const record = stream_.next()) {
      group_.records.emplace_back(group_.arena, *record);
      group_.places.emplace_back(record->offset, record->leader_epoch);
    } else {
      group_.end = InputPosition(stream_.position(), stream_.leader_epoch());
    }
  }
  peek();  // a response without records needs no worker
}

const protocol::Record* PartitionInput::peek() {
  const std::size_t next = group_.next;
  const std::size_t left = group_.records.size() - next;
  if (left == 0) {
    if (group_.end) {
      has_stray_offset_ = group_.end->offset < position_.offset;
      if (!has_stray_offset_) position_ = *group_.end;
      has_records_ = false;
      group_ = {};
    }
    return nullptr;
  }
  if (std::exchange(group_.is_next_unpacked, true)) return &record_;
  if (next % prefetched_keys == 0)
    table_.prefetch({&group_.records[next], std::min(left, prefetched_keys)});
  group_.records[next].unpack(record_);
  record_.offset = group_.places[next].offset;
  record_.leader_epoch = group_.places[next].leader_epoch;
  return &record_;
}

void PartitionInput::advance() {
  ++group_.next;
  group_.is_next_unpacked = false;
  position_ = InputPosition(record_.offset + 1, record_.leader_epoch);
  quiet_since_.reset();
}

std::int64_t PartitionInput::high_watermark() const {
  return std::max(stream_.high_watermark(), listed_high_watermark_);
}

// The evidence is never kept: newer input may have older timestamps than the last quiet moment.
WallTimes PartitionInput::wall_times() {
  const client::Clock& clock = cluster_.clock();
  WallTimes wall{to_timestamp(clock.wall_time())};
  const std::optional<Instant> complete_at = stream_.complete_at();
  if (complete_at && !has_records_)
    wall.caught_up_ms = std::min(to_timestamp(*complete_at), wall.now_ms);
  const Instant quiet_since = quiet_since_.value_or(clock.now());
  quiet_since_ = quiet_since;
  wall.quiet_ms = to_milliseconds(clock.now() - quiet_since);
  return wall;
}

}  // namespace fencepost::fencing

#include "client/admin/lag_counts.h"

#include <algorithm>
#include <cmath>
#include <set>

#include "client/admin/log_scan.h"

namespace fencepost::client {

namespace {

constexpr std::int64_t lag_fetch_bytes_max = 1 << 20;
// Most ranges are short, and a fetch cannot be limited by offset.
constexpr std::int64_t lag_first_fetch_bytes = 64 << 10;
constexpr std::int64_t lag_samples = 8;

// The offsets from `begin` up to `position` have been counted.
struct CountedRange {
  std::int64_t begin = 0;
  std::int64_t position = 0;
  std::int64_t end = 0;
  LagCounts counts;
};

std::int64_t records_within(const protocol::RecordBatchView& batch, std::int64_t begin,
                            std::int64_t end) {
  const protocol::RecordBatchHeader& header = batch.header();
  const std::int64_t overlap =
      std::min(header.last_offset() + 1, end) - std::max(header.base_offset, begin);
  const std::int64_t most = std::clamp<std::int64_t>(header.record_count, 0, overlap);
  const std::int64_t span = std::int64_t{header.last_offset_delta} + 1;
  if (overlap == span || header.record_count == span) return most;
  // Only the records of a compacted batch say which of its offsets are left.
  const Result<std::vector<protocol::Record>> records = batch.records();
  if (!records) return most;
  return std::ranges::count_if(
      *records, [&](const protocol::Record& it) { return it.offset >= begin && it.offset < end; });
}

void count_fetched(const FetchedBatches& fetched, CountedRange& range) {
  std::set<std::int64_t> aborting;
  auto next_abort = fetched.aborted.begin();
  for (const protocol::RecordBatchView& batch : fetched.batches) {
    const protocol::RecordBatchHeader& header = batch.header();
    range.counts.bytes_read += static_cast<std::int64_t>(header.size_bytes());
    for (; next_abort != fetched.aborted.end() && next_abort->first <= header.last_offset();
         ++next_abort)
      aborting.insert(next_abort->second);
    std::int64_t* kind = &range.counts.readable;
    if (header.is_control_batch()) {
      kind = &range.counts.markers;
      const auto marker = protocol::read_marker(batch);
      if (marker.ok() && marker->has_value() && (*marker)->type == protocol::ControlType::abort)
        aborting.erase(header.producer_id);
    } else if (header.is_transactional() && aborting.contains(header.producer_id)) {
      kind = &range.counts.aborted;
    }
    if (std::max(header.base_offset, range.position) < range.end &&
        header.last_offset() >= range.position && header.last_offset_delta >= 0)
      *kind += records_within(batch, range.position, range.end);
    range.position = std::clamp(header.last_offset() + 1, range.position, range.end);
  }
}

// Fetches at least once, and stops when the range has used `bytes_max`.
Task<void> count_range(ClusterClient& cluster, TopicPartition partition, CountedRange* range,
                       std::int64_t bytes_max, Instant deadline) {
  do {
    const std::int64_t read = range->counts.bytes_read;
    const std::int64_t wanted = std::clamp(read * 4, lag_first_fetch_bytes, lag_fetch_bytes_max);
    const auto bytes =
        static_cast<std::int32_t>(std::clamp<std::int64_t>(bytes_max - read, 1, wanted));
    const Result<FetchedBatches> fetched =
        co_await fetch_stable_batches(cluster, partition, range->position, bytes);
    if (!fetched) co_return fetched.error();
    const std::int64_t before = range->position;
    count_fetched(*fetched, *range);
    // Compaction can remove everything up to the last stable offset.
    if (fetched->batches.empty() && fetched->last_stable_offset >= range->end)
      range->position = range->end;
    if (range->position == before)
      co_return Error{ErrorKind::stalled, to_string(partition) + " returned no records at offset " +
                                              std::to_string(before)};
  } while (range->position < range->end && range->counts.bytes_read < bytes_max &&
           cluster.clock().now() < deadline);
  co_return Result<void>();
}

// Scales what was counted up to the whole range.
void add_extrapolated(const CountedRange& range, LagCounts& total) {
  const double scale = static_cast<double>(range.end - range.begin) /
                       static_cast<double>(range.position - range.begin);
  std::int64_t left = range.end - range.begin;
  for (const auto kind : {&LagCounts::readable, &LagCounts::markers, &LagCounts::aborted}) {
    const std::int64_t count =
        std::min<std::int64_t>(left, std::llround(static_cast<double>(range.counts.*kind) * scale));
    total.*kind += count;
    left -= count;
  }
  const LagCounts& seen = range.counts;
  const bool has_gaps = seen.readable + seen.markers + seen.aborted < range.position - range.begin;
  if (has_gaps)
    total.removed += left;
  else  // What is left is a rounding error.
    (seen.readable > 0 ? total.readable : total.aborted) += left;
  total.is_estimate = total.is_estimate || range.position < range.end;
  total.bytes_read += seen.bytes_read;
}

}  // namespace

Task<LagCounts> count_lag(ClusterClient& cluster, TopicPartition partition, std::int64_t begin,
                          std::int64_t end, std::int64_t bytes_max, Instant deadline) {
  LagCounts total;
  if (begin >= end) co_return total;
  const Instant start = cluster.clock().now();
  const Instant halfway = start + (deadline - start) / 2;
  CountedRange range{begin, begin, end, {}};
  Result<void> counted = co_await count_range(cluster, partition, &range, bytes_max / 2, halfway);
  // The second half of the limit is spread over the rest, which may differ from the beginning.
  for (std::int64_t parts = lag_samples; parts > 0 && counted.ok(); --parts) {
    const std::int64_t left = bytes_max - total.bytes_read - range.counts.bytes_read;
    const Instant now = cluster.clock().now();
    if (parts == lag_samples) range.end = range.position;
    if (range.end == end || left <= 0 || now >= deadline) break;
    add_extrapolated(range, total);
    range.begin = range.position = range.end;
    range.end += std::max<std::int64_t>((end - range.begin) / parts, 1);
    range.counts = LagCounts();
    const Instant until = now + (deadline - now) / parts;
    counted = co_await count_range(cluster, partition, &range, left / parts, until);
  }
  if (!counted) co_return counted.error();
  range.end = end;
  add_extrapolated(range, total);
  co_return total;
}

}  // namespace fencepost::client

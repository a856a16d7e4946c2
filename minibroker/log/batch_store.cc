#include "minibroker/log/batch_store.h"

#include <algorithm>
#include <bit>
#include <cstring>

#include "minibroker/log/own_batches.h"

namespace fencepost::minibroker {

using protocol::RecordBatchView;

namespace {

// A chunk is as large as what the store holds: the many partitions that hold little cost little.
constexpr std::size_t first_chunk_bytes = std::size_t{1} << 10;
constexpr std::size_t chunk_bytes_max = std::size_t{1} << 20;

}  // namespace

void BatchStore::start_chunk(std::size_t bytes_min) {
  const std::size_t held = std::bit_floor(bytes_between(0, size()));
  const std::size_t capacity =
      std::max(bytes_min, std::clamp(held, first_chunk_bytes, chunk_bytes_max));
  last_chunk_ = std::make_shared<Chunk>(capacity);
  last_chunk_used_ = 0;
}

std::span<std::uint8_t> BatchStore::copy_into_chunk(ByteView batch) {
  const bool fits = last_chunk_ && last_chunk_->used == last_chunk_used_ &&
                    last_chunk_->memory.size() - last_chunk_used_ >= batch.size();
  if (!fits) start_chunk(batch.size());
  std::uint8_t* const data = last_chunk_->memory.data() + last_chunk_used_;
  std::copy(batch.begin(), batch.end(), data);
  last_chunk_used_ += batch.size();
  last_chunk_->used = last_chunk_used_;
  return {data, batch.size()};
}

RecordBatchView BatchStore::append(ByteView batch,
                                   const std::optional<protocol::Placement>& placement) {
  const std::span<std::uint8_t> copy = copy_into_chunk(batch);
  if (placement) protocol::place(copy, *placement);
  RecordBatchView placed = open_own({last_chunk_, copy});
  adopt(placed.header(), copy, last_chunk_);
  return placed;
}

void BatchStore::adopt(const protocol::RecordBatchHeader& header, ByteView batch,
                       std::shared_ptr<const void> owner) {
  CHECK(header.size_bytes() == batch.size());
  CHECK(empty() || header.base_offset > batches_.back().header.last_offset());
  batches_.push_back({header, std::move(owner), batch.data(), end_position()});
}

const BatchStore::Stored* BatchStore::find_same(std::int64_t base_offset, ByteView batch) const {
  const std::size_t index = find(base_offset);
  if (index == size()) return nullptr;
  const Stored& stored = batches_[index];
  const bool is_same = stored.header.size_bytes() == batch.size() &&
                       std::memcmp(stored.data, batch.data(), batch.size()) == 0;
  return is_same ? &stored : nullptr;
}

RecordBatchView BatchStore::append_shared(const RecordBatchView& batch, const BatchStore& other) {
  const Stored* same = other.find_same(batch.header().base_offset, batch.bytes().view());
  if (same == nullptr) return append(batch.bytes().view());
  adopt(same->header, {same->data, batch.bytes().size()}, same->owner);
  // This store may never write again, and must not keep its last chunk alive for it.
  last_chunk_.reset();
  return open_own(bytes(size() - 1));
}

void BatchStore::share_with(const BatchStore& other) {
  for (Stored& stored : batches_) {
    const ByteView batch{stored.data, stored.header.size_bytes()};
    if (const Stored* same = other.find_same(stored.header.base_offset, batch)) {
      stored.owner = same->owner;
      stored.data = same->data;
    }
  }
}

bool BatchStore::is_contiguous(std::size_t first, std::size_t end) const {
  if (batches_[first].owner != batches_[end - 1].owner) return false;
  for (std::size_t index = first + 1; index < end; ++index) {
    const Stored& before = batches_[index - 1];
    if (batches_[index].data != before.data + before.header.size_bytes()) return false;
  }
  return true;
}

std::size_t BatchStore::end_position() const {
  return empty() ? 0 : batches_.back().log_position + batches_.back().header.size_bytes();
}

const protocol::RecordBatchHeader& BatchStore::header(std::size_t index) const {
  CHECK(index < size());
  return batches_[index].header;
}

SharedBytes BatchStore::bytes(std::size_t index) const {
  CHECK(index < size());
  const Stored& stored = batches_[index];
  return {stored.owner, {stored.data, stored.header.size_bytes()}};
}

SharedBytes BatchStore::range(std::size_t first, std::size_t end) const {
  CHECK(first <= end && end <= size());
  if (first == end) return {};
  const Stored& head = batches_[first];
  const Stored& tail = batches_[end - 1];
  if (is_contiguous(first, end))
    return {head.owner, {head.data, tail.data + tail.header.size_bytes()}};
  ByteVector copy;
  copy.reserve(bytes_between(first, end));
  for (std::size_t index = first; index < end; ++index) {
    const SharedBytes batch = bytes(index);
    copy.insert(copy.end(), batch.view().begin(), batch.view().end());
  }
  return SharedBytes(std::move(copy));
}

std::size_t BatchStore::bytes_between(std::size_t first, std::size_t end) const {
  CHECK(first <= end && end <= size());
  if (first == end) return 0;
  const std::size_t end_at = end == size() ? end_position() : batches_[end].log_position;
  return end_at - batches_[first].log_position;
}

std::size_t BatchStore::end_within(std::size_t first, std::size_t bytes) const {
  CHECK(first <= size());
  if (first == size()) return first;
  const std::size_t end_at = batches_[first].log_position + bytes;
  const auto it =
      std::partition_point(batches_.begin() + static_cast<std::ptrdiff_t>(first), batches_.end(),
                           [&](const Stored& stored) { return stored.log_position < end_at; });
  return static_cast<std::size_t>(it - batches_.begin());
}

std::size_t BatchStore::find(std::int64_t offset) const {
  const auto it = std::partition_point(batches_.begin(), batches_.end(), [&](const Stored& stored) {
    return stored.header.last_offset() < offset;
  });
  return static_cast<std::size_t>(it - batches_.begin());
}

void BatchStore::drop_front(std::size_t count) {
  CHECK(count <= size());
  batches_.erase(batches_.begin(), batches_.begin() + static_cast<std::ptrdiff_t>(count));
  // A log that was long once is not paid for for ever.
  if (batches_.size() < batches_.capacity() / 4) batches_.shrink_to_fit();
}

void BatchStore::truncate(std::size_t count) {
  CHECK(count <= size());
  if (count == size()) return;
  batches_.erase(batches_.begin() + static_cast<std::ptrdiff_t>(count), batches_.end());
  // What was cut off may still be read by others: the next batch begins a new chunk.
  last_chunk_.reset();
  last_chunk_used_ = 0;
}

void BatchStore::replace_front(std::size_t count, const std::vector<SharedBytes>& batches) {
  CHECK(count <= size());
  BatchStore replaced;
  for (const SharedBytes& batch : batches) replaced.append(batch.view());
  for (std::size_t index = count; index < size(); ++index) {
    replaced.batches_.push_back(batches_[index]);
    replaced.batches_.back().log_position = 0;
    if (const std::size_t at = replaced.size() - 1; at > 0)
      replaced.batches_[at].log_position =
          replaced.batches_[at - 1].log_position + replaced.batches_[at - 1].header.size_bytes();
  }
  // What follows is appended where it was before, or after what has replaced everything.
  if (count < size()) {
    replaced.last_chunk_ = last_chunk_;
    replaced.last_chunk_used_ = last_chunk_used_;
  }
  *this = std::move(replaced);
}

}  // namespace fencepost::minibroker

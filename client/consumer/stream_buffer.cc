#include "client/consumer/stream_buffer.h"

#include <utility>

namespace fencepost::client {

void StreamBuffer::reset(std::int64_t offset, std::int32_t leader_epoch) {
  close_batch();
  ++resets_;
  responses_.clear();
  is_open_ = false;
  batch_index_ = 0;
  error_.reset();
  status_ = Fetched();
  position_ = offset;
  leader_epoch_ = leader_epoch;
  budget_.release(std::exchange(fetched_bytes_, 0));
}

void StreamBuffer::push(Response response) {
  // A response without records supersedes another, so a reader that is away collects only one.
  if (!responses_.empty() && responses_.back().batches.empty() &&
      responses_.back().status.last_stable_offset <= response.status.last_stable_offset)
    responses_.pop_back();
  if (response.batches.empty()) response.bytes = 0;
  fetched_bytes_ += response.bytes;
  budget_.held += response.bytes;
  responses_.push_back(std::move(response));
}

bool StreamBuffer::open() {
  if (responses_.empty() || error_.has_value()) return false;
  is_open_ = true;
  status_ = responses_.front().status;
  if (responses_.front().batches.empty()) {
    finish_response();
    return true;
  }
  return records_.is_open() || open_batch();
}

Fetched StreamBuffer::status() const {
  Fetched fetched = status_;
  fetched.position = position_;
  return fetched;
}

const protocol::RecordView* StreamBuffer::next_after_gap(bool is_batch_over) {
  while (is_open_ && !error_.has_value()) {
    if (is_batch_over) {
      close_batch();
      if (error_.has_value()) break;
      if (batch_index_ == responses_.front().batches.size()) finish_response();
      if (!is_open_ || !open_batch()) break;
    }
    const protocol::RecordView* record = records_.next_view();
    if (record != nullptr && record->offset >= position_) return hand_out(record);
    is_batch_over = record == nullptr;
  }
  return nullptr;
}

bool StreamBuffer::open_batch() {
  const protocol::RecordBatchView batch = responses_.front().batches[batch_index_];
  if (batch.header().compression_id() != 0 && !budget_.allows_decompression(*this, clock_.now()))
    return false;
  if (is_deferring_ && BatchOpener::is_worth_deferring(batch)) return false;
  const std::size_t bytes_max = std::max(budget_.bytes_max, protocol::default_unpacked_bytes_max);
  const std::uint64_t resets = resets_;
  Result<protocol::RecordIterator> opened = opener_.open(batch, bytes_max);
  if (resets != resets_) return false;
  if (!opened) {
    error_ = in_batch(batch, opened.error());
    if (batch.header().compression_id() != 0)
      error_->text +=
          " (a batch may decompress to 256 MiB, or to queued.max.messages.kbytes if that is more)";
    return false;
  }
  records_.open(batch, std::move(*opened));
  budget_.held += records_.decompressed_bytes();
  if (records_.decompressed_bytes() > 0 && budget_.held >= budget_.bytes_max) {
    budget_.overdrawn_by = this;
    budget_.overdrawn_until = clock_.now() + FetchBudget::overdraft_time;
  }
  return true;
}

void StreamBuffer::close_batch() {
  if (!records_.is_open()) return;
  const std::size_t bytes = records_.decompressed_bytes();
  if (const Result<void> closed = records_.close(); !closed)
    error_ = in_batch(responses_.front().batches[batch_index_], closed.error());
  ++batch_index_;
  if (budget_.overdrawn_by == this) budget_.overdrawn_by = nullptr;
  budget_.release(bytes);
}

void StreamBuffer::finish_response() {
  const std::size_t bytes = responses_.front().bytes;
  position_ = responses_.front().status.position;
  leader_epoch_ = responses_.front().leader_epoch;
  responses_.pop_front();
  is_open_ = false;
  batch_index_ = 0;
  fetched_bytes_ -= bytes;
  budget_.release(bytes);
}

}  // namespace fencepost::client

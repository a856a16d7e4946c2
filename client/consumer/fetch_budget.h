// The memory that the streams of one Fetcher share. Fetching stops at three quarters of it, so that
// what was fetched can still be decompressed.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <functional>

#include "protocol/base/time.h"

namespace fencepost::client {

class StreamBuffer;

struct FetchBudget {
  // One batch may exceed the budget. If its stream has not read it after this time, so may another.
  static constexpr Duration overdraft_time = std::chrono::seconds(1);

  std::size_t bytes_max = 0;
  std::size_t held = 0;      // by streams, fetched and decompressed
  std::size_t reserved = 0;  // for responses to requests in flight
  // The buffer whose decompressed batch exceeds the budget.
  const StreamBuffer* overdrawn_by = nullptr;
  Instant overdrawn_until{};
  // The buffer whose poll has waited longest to decompress. The next overdraft is reserved for it.
  const StreamBuffer* first_waiter = nullptr;
  std::function<void()> on_release;
  // The readers are slower than the brokers: from an overdraft until most of the memory is free.
  bool is_contended = false;

  [[nodiscard]] std::size_t room_to_fetch() const {
    const std::size_t limit = bytes_max - bytes_max / 4;
    return limit - std::min(limit, held + reserved);
  }
  [[nodiscard]] bool allows_prefetch() const { return held < bytes_max / 2; }
  // Whether streams that have nothing may still fetch single batches without waiting for each
  // other.
  [[nodiscard]] bool has_spare() const { return held < bytes_max - bytes_max / 8; }
  [[nodiscard]] bool allows_decompression(const StreamBuffer& buffer, Instant now) const {
    if (held < bytes_max) return true;
    if (first_waiter != nullptr && first_waiter != &buffer) return false;
    return overdrawn_by == nullptr || now >= overdrawn_until;
  }
  void release(std::size_t bytes) {
    if (bytes == 0) return;
    held -= bytes;
    if (held < bytes_max / 4) is_contended = false;
    on_release();
  }
};

}  // namespace fencepost::client

// Reuses the memory of large batches. Fresh memory costs a page fault for every 4 KiB, which is
// about half of a busy producer's CPU time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

namespace fencepost::client {

// Not thread-safe. A buffer is free again when its last other reference is gone.
class BufferPool {
 public:
  using Buffer = std::shared_ptr<std::uint8_t[]>;

  // Returns at least that many bytes, not cleared.
  Buffer take(std::size_t bytes) {
    for (const Kept& it : kept_)
      if (it.bytes >= bytes && it.buffer.use_count() == 1) return it.buffer;
    Buffer buffer = std::make_shared_for_overwrite<std::uint8_t[]>(bytes);
    if (kept_bytes_ + bytes > kept_bytes_max) return buffer;
    kept_.push_back({buffer, bytes});
    kept_bytes_ += bytes;
    return buffer;
  }

 private:
  static constexpr std::size_t kept_bytes_max = std::size_t{32} << 20;
  struct Kept {
    Buffer buffer;
    std::size_t bytes = 0;
  };

  std::vector<Kept> kept_;
  std::size_t kept_bytes_ = 0;
};

}  // namespace fencepost::client

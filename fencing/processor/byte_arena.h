// Copies many small texts into few allocations. A chunk lives as long as any copy in it.
#pragma once

#include <algorithm>
#include <memory>
#include <string_view>

#include "protocol/base/bytes.h"

namespace fencepost::fencing {

class ByteArena {
 public:
  SharedBytes copy(std::string_view text) {
    if (chunk_ == nullptr || chunk_->size() + text.size() > chunk_->capacity()) {
      chunk_bytes_ = std::min(chunk_bytes_ * 2, chunk_bytes_max);
      chunk_ = std::make_shared<std::string>();
      chunk_->reserve(std::max(chunk_bytes_, text.size()));
    }
    const std::size_t begin = chunk_->size();
    chunk_->append(text);
    return {chunk_, {reinterpret_cast<const std::uint8_t*>(chunk_->data()) + begin, text.size()}};
  }

 private:
  static constexpr std::size_t chunk_bytes_max = std::size_t{64} << 10;

  std::shared_ptr<std::string> chunk_;  // never grows past its capacity
  std::size_t chunk_bytes_ = 128;
};

}  // namespace fencepost::fencing

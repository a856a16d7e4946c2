// Compression for a caller with many batches. A new codec context and new memory for each batch can
// cost as much as the codec itself.
#pragma once

#include "protocol/records/compression.h"

namespace fencepost::protocol {

// Keeps the contexts and one buffer between calls. Not thread-safe.
class Codecs {
 public:
  struct Workspace;

  Codecs();
  ~Codecs();
  Codecs(const Codecs&) = delete;
  Codecs& operator=(const Codecs&) = delete;

  // For later calls of compress(), in the terms of zlib, LZ4 or zstd; nothing selects the default.
  // A level beyond the codec's range counts as the nearest, and snappy has none.
  void set_level(std::optional<int> level) { level_ = level; }
  // As the functions of compression.h. A decompressed result has no spare capacity.
  ByteVector compress(CompressionType type, ByteView bytes);
  Result<ByteVector> decompress(CompressionType type, ByteView bytes,
                                std::size_t unpacked_bytes_max);

 private:
  std::unique_ptr<Workspace> workspace_;
  std::optional<int> level_;
};

}  // namespace fencepost::protocol

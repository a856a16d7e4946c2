// Sizes and contents for the property tests of code that cuts, grows or joins buffers.
#pragma once

#include <cstdlib>
#include <string>
#include <vector>

#include "tests/effort.h"
#include "tools/simulation/record_generator.h"

namespace fencepost::tests {

inline constexpr protocol::CompressionType all_codecs[] = {
    protocol::CompressionType::none, protocol::CompressionType::gzip,
    protocol::CompressionType::snappy, protocol::CompressionType::lz4,
    protocol::CompressionType::zstd};

enum class Content { constant, json, random };
inline constexpr Content all_contents[] = {Content::constant, Content::json, Content::random};

inline std::uint64_t sweep_seed() {
  const char* text = std::getenv("FENCEPOST_SEED");
  return text == nullptr ? 1 : std::strtoull(text, nullptr, 10);
}

// A fixture: every test case starts from FENCEPOST_SEED, whichever others run.
struct Sweep {
  // Returns every size within `radius` of a power of two up to `largest`, and one random size
  // between each two powers. All our buffers begin, grow or change their strategy at such a power.
  std::vector<std::size_t> sizes(std::size_t largest, std::size_t radius) {
    std::vector<std::size_t> all;
    std::size_t next = 0;
    for (std::size_t power = 1; power <= largest; power *= 2) {
      if (next + radius < power) {
        all.push_back(next + random.below(power - radius - next));
        next = power - radius;
      }
      while (next <= power + radius) all.push_back(next++);
    }
    return all;
  }

  SharedBytes bytes(std::size_t size, Content content = Content::random) {
    if (content == Content::constant) return SharedBytes::copy_of(std::string(size, 'a'));
    // Slices of one buffer keep the unoptimized builds fast.
    SharedBytes& pool = content == Content::json ? json_pool : random_pool;
    if (pool.size() < size + 256) {
      const std::size_t pool_size = 2 * size + 256;
      pool = SharedBytes::copy_of(content == Content::json ? generator.json(pool_size)
                                                           : generator.binary(pool_size));
    }
    return pool.slice(random.below(pool.size() - size), size);
  }

  // The size of one read or write, from 1 to 128 KiB. Each order of magnitude is equally likely.
  std::size_t piece_size() { return 1 + random.below(std::size_t{1} << random.below(18)); }

  Random random{sweep_seed(), "sweep"};
  simulation::RecordGenerator generator{sweep_seed(), {.value_bytes_max = 70'000}};
  SharedBytes json_pool;
  SharedBytes random_pool;
};

inline std::string error_text(const auto& result) {
  return result.ok() ? "" : result.error().text;
}

}  // namespace fencepost::tests

// Realistic records for the simulations, `torture` and the benchmarks. A failure is replayed from
// its seed, so a seed must give the same records on every platform.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocol/base/random.h"
#include "protocol/records/record_batch.h"

namespace fencepost::simulation {

struct RecordGeneratorOptions {
  // With the default, the largest record still fits Kafka's and librdkafka's default limits.
  std::size_t value_bytes_max = 990'000;
  std::uint64_t key_count = 10'000;  // at least 1
};

struct DrawnRecord {
  std::optional<std::string> key;
  std::optional<std::string> value;
  std::vector<protocol::RecordHeader> headers;
  bool operator==(const DrawnRecord&) const = default;
};

class RecordGenerator {
 public:
  explicit RecordGenerator(std::uint64_t seed, RecordGeneratorOptions options = {});

  // Draws a record. One key in 32 and one value in 64 are null.
  DrawnRecord next();

  // Draws a number below `key_count`. The frequency of n is roughly proportional to 1 / (n + 1).
  std::uint64_t key_index();
  // Draws "key-N", where N is a `key_index()`.
  std::string key();
  // Draws a value: three in four are JSON, and the others binary. Most have fewer than 512 bytes,
  // some are empty, and a few are within 2% of `value_bytes_max`.
  std::string value();
  // Draws up to four headers; half of the lists are empty. Names can repeat, and values can be
  // null.
  std::vector<protocol::RecordHeader> headers();
  // Draws one of the five codecs, including `none`.
  protocol::CompressionType codec();

  // Returns exactly `size` bytes of JSON on one line.
  std::string json(std::size_t size);
  // Returns exactly `size` incompressible bytes.
  std::string binary(std::size_t size);

 private:
  std::size_t value_size();

  Random random_;
  RecordGeneratorOptions options_;
};

// Copies the record into the form that producers and `build_batch` take.
protocol::NewRecord to_new_record(const DrawnRecord& record);

}  // namespace fencepost::simulation

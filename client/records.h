// The records of the blocking interface. They are views: sending copies the bytes once, into the
// request, and consuming does not copy them at all.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <source_location>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "client/loop_iterator.h"
#include "protocol/base/bytes.h"

namespace fencepost::client {

// Any bytes; std::nullopt is Kafka's null.
using NullableBytes = std::optional<std::string_view>;

struct Header {
  std::string_view key;
  NullableBytes value = {};
};

// Its bytes need to live only until send() returns.
struct OutgoingRecord {
  std::string_view topic;
  NullableBytes key = {};
  NullableBytes value = {};
  std::span<const Header> headers = {};
  std::optional<std::int32_t> partition = {};  // default: as the setting `partitioner` says
  std::optional<std::int64_t> timestamp = {};  // milliseconds since 1970; default: now
};

// Its bytes belong to its Batch.
struct ConsumedRecord {
  std::string_view topic;
  std::int32_t partition = 0;
  std::int32_t leader_epoch = -1;
  std::int64_t offset = 0;
  std::int64_t timestamp = -1;  // milliseconds since 1970
  NullableBytes key;
  NullableBytes value;
  std::span<const Header> headers;
};

// The consumer has read all of this partition, for now.
struct PartitionEnd {
  std::string_view topic;  // belongs to its Batch
  std::int32_t partition = 0;
  std::int64_t offset = 0;  // of the next record
};

// The records of one poll, in offset order within each partition. They stay valid until the batch
// is polled into again or destroyed, even if it is moved or the consumer is closed.
// If an exception ends a range-based `for` over the batch, or a `break` or `return` ends a thread's
// last one, the record in hand and those after it are unfinished. They come again, and a commit
// that would include them returns fix. The client does not follow indexes, and follows iterators,
// algorithms and views only up to an exception.
class Batch {
 public:
  using Iterator = LoopIterator<ConsumedRecord>;  // contiguous; it converts to a pointer

  Batch() = default;
  Batch(Batch&&) = default;
  Batch& operator=(Batch&&) = default;

  [[nodiscard]] Iterator begin(
      std::source_location caller = std::source_location::current()) const {
    return {records_.data(), source_.get(), caller};
  }
  [[nodiscard]] Iterator end(std::source_location caller = std::source_location::current()) const {
    return {records_.data() + records_.size(), nullptr, caller};
  }
  // Lets all of this batch be committed, even if a loop leaves it early. Thread-safe.
  void skip_rest() const;
  [[nodiscard]] std::size_t size() const { return records_.size(); }
  [[nodiscard]] bool empty() const { return records_.empty(); }
  const ConsumedRecord& operator[](std::size_t index) const { return records_[index]; }
  // With enable.partition.eof=true: the ends that were reached after these records, once for each
  // offset. A batch without records may have some.
  [[nodiscard]] std::span<const PartitionEnd> ends() const { return ends_; }

 private:
  friend class BatchWriter;
  std::vector<ConsumedRecord> records_;
  std::vector<Header> headers_;
  std::vector<PartitionEnd> ends_;
  std::vector<SharedBytes> storage_;
  std::set<std::string, std::less<>> names_;  // of topics
  std::shared_ptr<BatchSource> source_;
};

}  // namespace fencepost::client

// The one function that an application gives to a Processor. States and records are bytes; their
// serialization is the application's.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>

#include "protocol/records/record_batch.h"

namespace fencepost::fencing {

// The views are valid until the fold returns.
struct InputRecord {
  std::string_view key;                   // empty for a record without a key
  std::optional<std::string_view> value;  // nothing for a tombstone
  std::int32_t partition = 0;
  std::int64_t offset = 0;
  std::int32_t leader_epoch = -1;
  // Milliseconds since 1970. In event time it is the record's time; a record without one gets the
  // partition's time, which is 0 at first.
  std::int64_t timestamp = -1;
  std::span<const protocol::RecordHeader> headers = {};
  bool is_late = false;  // in event time: its time is behind the watermark
  bool has_key = true;

  // The key to emit so that a record without one stays without one.
  [[nodiscard]] std::optional<std::string_view> nullable_key() const {
    return has_key ? std::optional(key) : std::nullopt;
  }
};

using KeyState = std::optional<std::string_view>;  // nothing: the key has no state
using NewState = std::optional<std::string>;       // nothing: remove the key

// Throw it from a fold, a timer callback or event_time for a failure that will pass, such as a
// database that is down. The call has no effect, and its partition repeats it until it succeeds.
class RetryLater : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

// Each record takes effect exactly once, but the fold may be called for it again after a failure,
// so it should have no side effects. Any other exception makes the record a bad one; see
// BadRecordPolicy.
using Fold = std::function<NewState(KeyState state, const InputRecord& record)>;

// Returns a record's time in milliseconds since 1970, or 0 or less if it has none. It must depend
// on the record alone. It may throw as a fold may.
using EventTimeFunction = std::function<std::int64_t(const InputRecord& record)>;

inline InputRecord to_input_record(const protocol::Record& record, std::int32_t partition) {
  return {record.key ? record.key->text() : std::string_view(),
          record.value ? std::optional(record.value->text()) : std::nullopt,
          partition,
          record.offset,
          record.leader_epoch,
          record.timestamp,
          record.headers,
          false,
          record.key.has_value()};
}

}  // namespace fencepost::fencing

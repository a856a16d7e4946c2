// Decides, without I/O, what it means that a group's offsets for a topic are gone. Kafka shows an
// expiry and a deletion alike. After an expiry, the backlog still waits for its consumer.
#pragma once

#include <cstdint>
#include <optional>

namespace fencepost::tools::txn {

enum class OffsetsFate { deleted, expired, unknown };

struct VanishedOffsets {
  std::int64_t idle_ms = 0;     // since TopicMemory::alive_ms, or else since it was first seen
  bool was_seen_alive = false;  // if not, it has been idle for longer
  std::optional<std::int64_t> retention_ms = {};  // offsets.retention.minutes, if it can be read

  [[nodiscard]] OffsetsFate fate() const {
    if (idle_ms >= retention_ms.value_or(default_retention_ms)) return OffsetsFate::expired;
    return was_seen_alive && retention_ms ? OffsetsFate::deleted : OffsetsFate::unknown;
  }

  static constexpr std::int64_t default_retention_ms = std::int64_t{7} * 86'400'000;
};

}  // namespace fencepost::tools::txn

// The order in which Kafka's Scala code visits partitions, where a response depends on it.
#pragma once

#include <cstdint>
#include <utility>

#include "minibroker/base/java_hash.h"
#include "protocol/topic_partition.h"

namespace fencepost::minibroker {

// The sort key of a partition in a Scala 2.13 mutable.HashMap that still has its 16 buckets.
inline std::pair<std::uint32_t, std::int32_t> scala_map_position(const TopicPartition& partition) {
  std::uint32_t hash =
      31 * (31 + static_cast<std::uint32_t>(partition.partition)) + java_hash(partition.topic);
  hash ^= hash >> 16U;
  return {hash % 16, static_cast<std::int32_t>(hash)};
}

}  // namespace fencepost::minibroker

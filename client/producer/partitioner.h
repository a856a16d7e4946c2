// Chooses the partition of a keyed record as Kafka's Java producer does, so that records of both
// clients with the same key meet in one partition.
#pragma once

#include <cstdint>
#include <string_view>

namespace fencepost::client {

// The key's MurmurHash2 without its sign bit, modulo `partition_count`, which must be positive.
std::int32_t partition_of_key(std::string_view key, std::int32_t partition_count);

}  // namespace fencepost::client

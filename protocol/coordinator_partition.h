// Maps a group or a transactional.id to its partition of __consumer_offsets or __transaction_state.
#pragma once

#include <cstdint>
#include <string_view>

namespace fencepost::protocol {

// The absolute value of Java's String.hashCode() modulo `partition_count`, which must be positive.
std::int32_t partition_for_key(std::string_view key, std::int32_t partition_count);

}  // namespace fencepost::protocol

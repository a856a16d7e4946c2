// hashCode() as Java has it: it decides where Kafka puts things that have no other order.
#pragma once

#include <cstdint>
#include <string_view>

#include "protocol/base/uuid.h"

namespace fencepost::minibroker {

// Of a String, over its UTF-16 units.
std::uint32_t java_hash(std::string_view utf8);
// Of Kafka's Uuid.
std::uint32_t java_hash(const Uuid& uuid);

}  // namespace fencepost::minibroker

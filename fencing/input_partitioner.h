// The partitioners that the producers of a Processor's input can be checked against.
#pragma once

#include <array>
#include <string_view>

#include "client/producer/partitioner.h"

namespace fencepost::fencing {

struct InputPartitioner {
  client::Partitioner partitioner = client::Partitioner::murmur2_random;
  std::string_view name;        // as a value of input.partitioner
  std::string_view default_of;  // a client library
};

inline constexpr std::array<InputPartitioner, 3> default_partitioners = {{
    {client::Partitioner::murmur2_random, "murmur2_random", "Java"},
    {client::Partitioner::consistent_random, "consistent_random", "librdkafka"},
    {client::Partitioner::fnv1a_random, "fnv1a_random", "sarama"},
}};

}  // namespace fencepost::fencing

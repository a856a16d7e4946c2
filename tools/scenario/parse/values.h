// Scalars of a scenario file: durations with their unit, partitions, records, and the values of
// arguments by their type.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "protocol/base/result.h"
#include "tools/cli/scalars.h"
#include "tools/scenario/scenario.h"

namespace fencepost::scenario {

using tools::parse_duration;
using tools::parse_partition;

// "k1=s1"; "k1" alone is a tombstone.
KeyValue parse_record(std::string_view text);

// The value of an argument; errors have no place yet.
Result<ArgumentValue> parse_argument(const ArgumentSpec& spec, const Node& node);

}  // namespace fencepost::scenario

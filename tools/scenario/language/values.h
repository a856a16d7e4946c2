// Scalars of a scenario file: durations with their unit, partitions, records, and the values of
// arguments by their type.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "protocol/base/result.h"
#include "tools/cli/scalars.h"
#include "tools/scenario/language/records.h"
#include "tools/scenario/language/scenario.h"

namespace fencepost::scenario {

using tools::parse_duration;
using tools::parse_partition;

// A single value stands for a list of one.
std::span<const Node> as_list(const Node& node);

// The value of an argument; errors have no place yet.
Result<ArgumentValue> parse_argument(const ArgumentSpec& spec, const Node& node);

}  // namespace fencepost::scenario

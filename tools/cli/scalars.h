// Durations and partitions as the command line and scenario files write them.
#pragma once

#include <optional>
#include <string_view>

#include "protocol/base/result.h"
#include "protocol/base/time.h"
#include "protocol/topic_partition.h"

namespace fencepost::tools {

// 500ms, 60s, 2m, 1h, 0s. Errors say which units there are.
Result<Duration> parse_duration(std::string_view text);
// "state-0": the last dash separates. Nothing when it is not of that form.
std::optional<TopicPartition> parse_partition(std::string_view text);

}  // namespace fencepost::tools

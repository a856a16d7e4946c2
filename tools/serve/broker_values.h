// Applies a setting that a real broker starts with, where this cluster supports less: the key may
// belong to another release, and the value may name a Java class or exceed our range.
#pragma once

#include <string>
#include <string_view>

#include "minibroker/settings.h"
#include "protocol/base/result.h"

namespace fencepost::tools {

// Whether any emulated release has the key, as a public or an internal one.
bool is_broker_key_of_any_release(std::string_view key);

// Sets the key to the value or to its nearest equivalent, or skips it. Returns a warning if the
// result differs from a real broker's, or an empty string. Errors: invalid_argument for an unknown
// key, and for a value that Kafka refuses too.
Result<std::string> apply_broker_setting(minibroker::ClusterSettings& settings,
                                         const std::string& key, const std::string& given);

}  // namespace fencepost::tools

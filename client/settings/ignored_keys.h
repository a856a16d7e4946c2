// The settings of Java's clients (4.4) and librdkafka (2.0) that Configuration accepts and ignores.
#pragma once

#include <string_view>

namespace fencepost::client {

bool is_ignored_key(std::string_view name);

}  // namespace fencepost::client

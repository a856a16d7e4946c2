// Kafka's config providers (KIP-297, KIP-421): ${file:PATH:KEY}, ${directory:PATH:FILE} and
// ${env:NAME}, under the names that config.providers declares.
#pragma once

#include <string>
#include <string_view>

#include "client/settings/settings.h"

namespace fencepost::client {

// Replaces the variables in a value. Replacements are not expanded again, and text that names no
// provider stays as it is. Errors: invalid_argument, io; they never quote what a provider returned.
Result<std::string> expand_variables(std::string_view value, const Settings& settings);

}  // namespace fencepost::client

// The sasl.* settings of Java's client and of librdkafka.
#pragma once

#include "client/network/sasl.h"
#include "client/settings/settings.h"

namespace fencepost::client {

// Selects the mechanism and its credentials. No token is fetched yet. Errors: invalid_argument, io.
Result<SaslOptions> read_sasl_settings(const Settings& settings);

}  // namespace fencepost::client

// The timeouts of steps that name none. On an existing cluster, they move into its limits.
#pragma once

#include "protocol/base/time.h"

namespace fencepost::scenario {

inline constexpr Duration default_transaction_timeout = std::chrono::seconds(60);
inline constexpr Duration default_session_timeout = std::chrono::seconds(45);
inline constexpr Duration default_processor_session_timeout = std::chrono::seconds(6);

}  // namespace fencepost::scenario

// The history of a served cluster, cut into steps for the live page.
#pragma once

#include <cstddef>
#include <memory>

#include "minibroker/server/timeline_source.h"

namespace fencepost::scenario {

// Keeps between `bytes_max` / 2 and about `bytes_max` of the newest steps, and the state before
// them.
std::shared_ptr<minibroker::server::TimelineSource> make_live_timeline(
    std::size_t bytes_max = 8U << 20U);

}  // namespace fencepost::scenario

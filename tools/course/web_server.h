// Serves the course's pages and POST /engine on loopback. It checks Host and Origin, and limits
// requests, as the control API does.
#pragma once

#include <functional>

#include "tools/course/content.h"

namespace fencepost::course {

// Calls `on_listening` with the port (0 picks a free one), and serves until the process ends.
// Returns only if it cannot listen.
void serve_course(int port, const ContentOptions& options,
                  const std::function<void(int)>& on_listening);

}  // namespace fencepost::course

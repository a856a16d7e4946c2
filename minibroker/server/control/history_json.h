// History entries as JSON. A field that a message does not have is left out.
#pragma once

#include "minibroker/server/control/state_json.h"
#include "minibroker/sim/history.h"

namespace fencepost::minibroker::server {

Json to_json(const sim::HistoryEntry& entry);

}  // namespace fencepost::minibroker::server

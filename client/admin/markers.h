// Writes a transaction marker to one partition, bypassing the coordinator.
#pragma once

#include "client/admin/transaction_admin.h"

namespace fencepost::client {

enum class MarkerType { abort, commit };

// Sends WriteTxnMarkers (API 27) to the leader, in version 0 before Kafka 2.8. It never retries,
// because a second marker could end the producer's next transaction. Errors are those of a call.
Task<protocol::ErrorCode> write_marker(ClusterClient& cluster, AbortMarker target, MarkerType type);

}  // namespace fencepost::client

// Repeats a single Fetch while a quota withholds its partitions (KIP-219). A reader that polls
// needs none of this, because its next poll is the repetition.
#pragma once

#include <functional>

#include "client/network/clock.h"
#include "client/network/connection.h"
#include "protocol/messages/fetch.h"

namespace fencepost::client {

// A plain function that starts a named coroutine.
using FetchAttempt = std::function<Task<protocol::FetchResponse>()>;

// Returns the first response that is not withheld, or that has a fetch session, whose requests
// cannot be repeated. Errors: stalled if the pauses would exceed `wait_max`; those of the attempt.
Task<protocol::FetchResponse> fetch_past_quota(Clock& clock, Duration wait_max,
                                               const FetchAttempt& attempt);

// Connection::exchange(), which treats a Fetch in that way.
Task<SharedBytes> exchange_past_quota(Connection& broker, Clock& clock, Duration wait_max,
                                      protocol::ApiKey key, int version, Frame body,
                                      CallOptions options);

}  // namespace fencepost::client

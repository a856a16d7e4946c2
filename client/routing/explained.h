// An error code in a sentence for a person: its name, and for those that ask for somebody to act,
// what to check. And as an error, for who cannot go on after it: refused for good, or not now.
#pragma once

#include <string>

#include "protocol/base/result.h"
#include "protocol/error_code.h"

namespace fencepost::client {

// "TOPIC_AUTHORIZATION_FAILED (the user lacks an ACL for the topic)"
std::string explained(protocol::ErrorCode code);

// A topic that is being made is missing for a moment, and one that is deleted for good: who has
// asked again for a while (RetryPolicy::missing_max) takes it for refused.
bool is_missing(protocol::ErrorCode code);

// "Fetch of in-0 is answered with TOPIC_AUTHORIZATION_FAILED (...)": the error of whoever does not
// ask again after that answer. `refused` when neither waiting nor beginning anew helps, else
// `stalled`.
Error error_of(const std::string& step, protocol::ErrorCode code);

}  // namespace fencepost::client

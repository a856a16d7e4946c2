// What a broker answers when it refuses a whole request with one error: the same in every place
// that the answer has for one.
#pragma once

#include <optional>
#include <vector>

#include "protocol/api.h"
#include "protocol/base/bytes.h"
#include "protocol/error_code.h"
#include "protocol/messages/metadata.h"

namespace fencepost::minibroker {

// Kafka's sentence for INVALID_REQUEST.
inline constexpr const char* invalid_request_message =
    "This most likely occurs because of a request being malformed by the client library or the "
    "message was sent to an incompatible broker. See the broker logs for more details.";

// For the requests whose handlers refuse that way; Kafka's getErrorResponse.
template <class Request>
typename Request::Response error_response(const Request& request, int version,
                                          protocol::ErrorCode error);

bool can_answer_with_error(protocol::ApiKey key);

using MetadataBrokers = std::vector<protocol::MetadataResponse::MetadataResponseBroker>;
// The answer, with the error wherever the API has one. Nothing for a request that cannot be read or
// wants no answer, for a version without a place for the error, and for an API of which
// can_answer_with_error() does not hold. `brokers` go into an answer to Metadata.
std::optional<Frame> error_answer(const SharedBytes& request_frame, protocol::ErrorCode error,
                                  const MetadataBrokers& brokers = {});

}  // namespace fencepost::minibroker

#include "client/routing/response_error.h"

#include "protocol/messages/metadata.h"

namespace fencepost::client {

using protocol::ErrorCode;

ErrorCode first_error(const protocol::MetadataResponse& response) {
  if (response.error_code != ErrorCode::none) return response.error_code;
  for (const auto& topic : response.topics)
    if (topic.error_code != ErrorCode::none) return topic.error_code;
  return ErrorCode::none;
}

}  // namespace fencepost::client

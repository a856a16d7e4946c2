// SyncGroup: the coordinator decides, see group/sync.cc.
#include "minibroker/handlers/authorization.h"
#include "minibroker/handlers/error_answers.h"
#include "minibroker/handlers/handlers.h"

namespace fencepost::minibroker::handlers {

void sync_group(Broker& broker, Turn& turn, const RequestContext& context,
                const protocol::SyncGroupRequest& request) {
  constexpr std::int16_t needs_protocol_version_min = 5;
  const bool lacks_protocol = context.api_version >= needs_protocol_version_min &&
                              !(request.protocol_type && request.protocol_name);
  protocol::ErrorCode error = protocol::ErrorCode::none;
  if (lacks_protocol)
    error = protocol::ErrorCode::inconsistent_group_protocol;
  else if (!allows_group(turn, context, Operation::read, request.group_id))
    error = protocol::ErrorCode::group_authorization_failed;
  if (error != protocol::ErrorCode::none)
    return broker.reply(context, error_response(request, context.api_version, error));
  broker.groups().sync_group(context, request, turn.now);
}

}  // namespace fencepost::minibroker::handlers

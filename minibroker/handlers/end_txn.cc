// EndTxn: the coordinator decides, see transaction/end_txn.cc.
#include "minibroker/handlers/authorization.h"
#include "minibroker/handlers/error_answers.h"
#include "minibroker/handlers/handlers.h"

namespace fencepost::minibroker::handlers {

void end_txn(Broker& broker, Turn& turn, const RequestContext& context,
             const protocol::EndTxnRequest& request) {
  if (!allows_transactional_id(turn, context, Operation::write, request.transactional_id))
    return broker.reply(context,
                        error_response(request, context.api_version,
                                       protocol::ErrorCode::transactional_id_authorization_failed));
  broker.transactions().end_txn(context, request, turn.now);
}

}  // namespace fencepost::minibroker::handlers

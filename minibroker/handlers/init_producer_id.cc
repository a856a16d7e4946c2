// InitProducerId: the coordinator decides, see transaction/init_producer_id.cc.
#include "minibroker/handlers/authorization.h"
#include "minibroker/handlers/error_answers.h"
#include "minibroker/handlers/handlers.h"

namespace fencepost::minibroker::handlers {

namespace {

// An idempotent producer needs the right to write to some topic.
protocol::ErrorCode check_authorization(const Turn& turn, const RequestContext& context,
                                        const protocol::InitProducerIdRequest& request) {
  if (request.transactional_id) {
    const auto may = [&](Operation operation) {
      return allows_transactional_id(turn, context, operation, *request.transactional_id);
    };
    return may(Operation::write) && (!request.enable2_pc || may(Operation::two_phase_commit))
               ? protocol::ErrorCode::none
               : protocol::ErrorCode::transactional_id_authorization_failed;
  }
  const bool is_allowed = allows_cluster(turn, context, Operation::idempotent_write) ||
                          turn.controller.authorizer().allows_on_some(
                              *context.identity, Operation::write, ResourceType::topic);
  return is_allowed ? protocol::ErrorCode::none : protocol::ErrorCode::cluster_authorization_failed;
}

}  // namespace

void init_producer_id(Broker& broker, Turn& turn, const RequestContext& context,
                      const protocol::InitProducerIdRequest& request) {
  const protocol::ErrorCode denial = check_authorization(turn, context, request);
  if (denial != protocol::ErrorCode::none)
    return broker.reply(context, error_response(request, context.api_version, denial));
  broker.transactions().init_producer_id(context, request, turn.now);
}

}  // namespace fencepost::minibroker::handlers

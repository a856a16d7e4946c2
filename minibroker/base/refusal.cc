#include "minibroker/base/refusal.h"

namespace fencepost::minibroker {

namespace {

bool is_normal_operation(protocol::ErrorCode error) {
  using enum protocol::ErrorCode;
  switch (error) {
    case none:
    case fenced_member_epoch:
    case group_id_not_found:
    case illegal_generation:
    case invalid_producer_epoch:
    case member_id_required:
    case offset_out_of_range:
    case operation_not_attempted:
    case producer_fenced:
    case rebalance_in_progress:
    case stale_member_epoch:
    case topic_already_exists:
    case unknown_member_id:
      return true;
    // Clients retry these, but a wrong setting or batch makes them last.
    case corrupt_message:
    case not_enough_replicas:
      return false;
    default:
      return protocol::is_retriable(error);
  }
}

}  // namespace

std::optional<ResponseRefusal> find_refusal(protocol::MessagePart response) {
  std::optional<ResponseRefusal> found;
  response.for_each_part([&found](protocol::MessagePart part) {
    const auto error = part.get<protocol::ErrorCode>(protocol::FieldRole::error);
    if (!found && !is_normal_operation(error))
      found = ResponseRefusal{error, part.get<std::string>(protocol::FieldRole::error_message)};
  });
  return found;
}

}  // namespace fencepost::minibroker

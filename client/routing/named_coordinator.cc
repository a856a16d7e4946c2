#include "client/routing/named_coordinator.h"

#include "protocol/messages/find_coordinator.h"

namespace fencepost::client {

Task<NamedCoordinator> coordinator_named_by(Connection& broker, protocol::CoordinatorType type,
                                            std::string key) {
  const bool takes_lists = broker.versions_of(protocol::ApiKey::find_coordinator).last >= 4;
  protocol::FindCoordinatorRequest request;
  request.key_type = static_cast<std::int8_t>(type);
  (takes_lists ? request.coordinator_keys.emplace_back() : request.key) = key;
  const Result<protocol::FindCoordinatorResponse> response =
      co_await broker.call(std::move(request));
  if (!response) co_return response.error();
  const auto named_in = [](const auto& it) {
    return NamedCoordinator{it.error_code, {it.host, it.port}};
  };
  if (!takes_lists) co_return named_in(*response);
  if (response->coordinators.empty())
    co_return Error{ErrorKind::malformed, "FindCoordinator returned no coordinator for " + key};
  co_return named_in(response->coordinators.front());
}

}  // namespace fencepost::client

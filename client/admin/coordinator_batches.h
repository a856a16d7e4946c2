// Sorts groups by their coordinator, so that one request serves many. A batch is a single attempt:
// the caller asks about each group that it did not settle, with lookups and retries.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "client/routing/cluster_client.h"

namespace fencepost::client {

struct CoordinatorBatch {
  Address coordinator;
  std::map<std::string, std::size_t> groups;  // each with the caller's index

  template <class Request>
  Task<typename Request::Response> call(ClusterClient& cluster, Request request,
                                        CallOptions options) const {
    const auto connection = co_await cluster.connection_to(coordinator, Purpose::coordination);
    if (!connection) co_return connection.error();
    co_return co_await connection.value()->call(std::move(request), options);
  }
};

// Adds the group to a batch of the coordinator that the client has looked up, or else of the broker
// that listed it. Does nothing if neither is known.
void add_to_batch(const ClusterClient& cluster, const std::string& group,
                  const std::optional<Address>& listed_by, std::size_t index,
                  std::vector<CoordinatorBatch>& batches);

}  // namespace fencepost::client

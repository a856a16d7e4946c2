// Blocking requests straight to the brokers, past the proxy, so that no fault rule sees them. The
// scenario's actors keep running during a call.
#pragma once

#include <map>
#include <memory>
#include <vector>
#include "tools/real_cluster/local_cluster.h"
#include "tools/simulation/world.h"

namespace fencepost::kafka {

class AdminChannel {
 public:
  AdminChannel(scenario::World& world, LocalCluster& cluster) : world_(world), cluster_(cluster) {}

  template <class Request>
  Result<typename Request::Response> call(int broker, const Request& request) {
    const Result<int> version = connect(broker, protocol::api_key_of<Request>);
    if (!version) return version.error();
    Result<Frame> body = protocol::Codec<Request>::encode(request, *version);
    if (!body) return body.error();
    const Result<SharedBytes> response =
        exchange(broker, protocol::api_key_of<Request>, *version, std::move(*body));
    if (!response) return response.error();
    return protocol::Codec<typename Request::Response>::decode(*response, *version);
  }

  // For all topics.
  Result<protocol::MetadataResponse> metadata(int broker);
  // The brokers that run and can reach the controller.
  std::vector<int> healthy_brokers();
  // A broker that takes requests for the controller. Error refused if there is none.
  Result<int> controller_gateway();

 private:
  // Returns the version to use for the API.
  Result<int> connect(int broker, protocol::ApiKey api);
  Result<SharedBytes> exchange(int broker, protocol::ApiKey api, int version, Frame body);

  scenario::World& world_;
  LocalCluster& cluster_;
  std::map<int, std::shared_ptr<client::Connection>> connections_;
};

}  // namespace fencepost::kafka

// The history behind the live page, which the control API serves at /v1/timeline. The server calls
// it on its loop only.
#pragma once

#include <cstdint>
#include <string>

namespace fencepost::minibroker {
class Cluster;
}

namespace fencepost::minibroker::server {

class TimelineSource {
 public:
  virtual ~TimelineSource() = default;

  // Called before the first request, and again whenever the cluster is replaced.
  virtual void follow(Cluster& cluster) = 0;
  // The number of the newest step.
  virtual std::int64_t newest() = 0;
  // The steps after that number, as a JSON object.
  virtual std::string steps_after(std::int64_t number) = 0;
};

}  // namespace fencepost::minibroker::server

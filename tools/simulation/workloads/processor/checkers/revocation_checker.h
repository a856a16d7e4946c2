// Checks that one process gives a partition up in time, whatever the brokers do, and then writes
// nothing more for it.
#pragma once

#include <map>
#include <optional>

#include "tools/simulation/host/hosted_processor.h"
#include "tools/simulation/search/findings.h"

namespace fencepost::simulation {

class RevocationChecker {
 public:
  static void check_request(const HostedProcessor& process, const SharedBytes& request,
                            Findings& findings);
  // Call it after every step of the world.
  void observe(const HostedProcessor& process, Instant now, Findings& findings);

 private:
  // Both leave out the time for which the process or its application was held.
  std::optional<Instant> stopping_since_;
  std::map<TopicPartition, Instant> revoked_since_;
};

}  // namespace fencepost::simulation

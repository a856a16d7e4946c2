// Learns what an existing cluster offers, before a command starts on it. A user with prefixed ACLs
// cannot read the brokers' settings, so the survey finds the limits by trying requests.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "client/routing/cluster_client.h"
#include "tools/scenario/view/offer.h"

namespace fencepost::scenario {

// What a command is going to use. The survey asks about nothing else.
struct ClusterWishes {
  std::string prefix;  // of all names of this run
  bool creates_topics = true;
  std::set<Duration> transaction_timeouts = {};
  std::set<Duration> session_timeouts = {};
  std::vector<std::string> settings = {};  // read from each broker if the user may
};

// It creates no topic and no group. If it may not read transaction.max.timeout.ms, it initializes
// the transactional id PREFIXsurvey. `wishes` must outlive the call. Errors: those of a connection.
client::Task<ClusterOffer> survey_cluster(client::ClusterClient& cluster,
                                          const ClusterWishes& wishes);

}  // namespace fencepost::scenario

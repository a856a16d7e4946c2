// Creates a file's topics on an existing cluster, before its first step.
#pragma once

#include <string>

#include "tools/scenario/stage/stage.h"

namespace fencepost::scenario {

struct TopicSetup {
  enum class Kind {
    ready,
    not_allowed,  // by a policy or limit of the cluster
    failed,
    unreachable,
  };
  Kind kind = Kind::ready;
  std::string reason = {};
};

// Returns when every broker knows the topics.
TopicSetup set_up_topics(Stage& stage, const Scenario& scenario, const ClusterOffer& offer);

}  // namespace fencepost::scenario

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
  bool was_refused = false;     // by CreateTopics, so it may work when the run has fewer topics
  bool lacks_replicas = false;  // some are not in sync
  Duties leaders = {};
};

struct TopicWishes {
  Duties leaders = {};  // the cluster chooses the others, and all if it refuses replica assignments
  Duration refusal_wait{};  // a limit on partitions may still count topics that were just deleted
};

// Returns when every broker knows the topics, and they have enough replicas in sync.
TopicSetup set_up_topics(Stage& stage, const Scenario& scenario, const ClusterOffer& offer,
                         const TopicWishes& wishes = {});

}  // namespace fencepost::scenario

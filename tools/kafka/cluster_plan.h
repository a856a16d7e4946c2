// Derives from a variant the real cluster that it needs, or the reason why none can run it.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>
#include "tools/kafka/process/distribution.h"
#include "tools/scenario/scenario.h"

namespace fencepost::kafka {

using Properties = std::map<std::string, std::string>;

// All that is fixed when a cluster starts.
struct ClusterShape {
  int brokers = 1;
  Properties settings;
  std::vector<std::string> features;  // NAME=LEVEL
  // The controller never fails in a scenario. If no broker does either, it runs in broker 1.
  bool has_separate_controller = false;

  bool operator==(const ClusterShape&) const = default;
};

struct ClusterPlan {
  ClusterShape shape;
  minibroker::TopicSettings offsets_topic, transaction_topic;
  std::vector<minibroker::TopicSettings> topics;
  Duration session_timeout{};
  bool names_producer_ids = false;
  // With names of its own, the variant can neither see nor disturb other runs on the cluster.
  bool can_share_cluster = false;

  // Whether the topic's settings make the broker sync every write.
  [[nodiscard]] bool syncs_every_write(const std::string& topic) const;
};

ClusterPlan plan_cluster(const scenario::Scenario& scenario, const scenario::Variant& variant);

// The first step of the variant that cannot be done to this release, with its line.
std::optional<std::string> unsupported_step(const scenario::Scenario& scenario,
                                            const scenario::Variant& variant,
                                            const Distribution& distribution);

}  // namespace fencepost::kafka

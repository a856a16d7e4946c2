// The real cluster that a run needs: its brokers, settings and topics.
#pragma once

#include <algorithm>
#include <map>
#include <string>
#include <vector>
#include "minibroker/settings.h"

namespace fencepost::kafka {

constexpr const char* topic_flush_key = "flush.messages";
constexpr const char* broker_flush_key = "log.flush.interval.messages";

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
  [[nodiscard]] bool syncs_every_write(const std::string& topic) const {
    const auto at = std::ranges::find(topics, topic, &minibroker::TopicSettings::name);
    return shape.settings.contains(broker_flush_key) ||
           (at != topics.end() && at->config.contains(topic_flush_key));
  }
};

}  // namespace fencepost::kafka

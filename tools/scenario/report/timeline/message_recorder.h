// Turns a cluster's messages into timeline events. Lookups and replication appear only when a fault
// hits them, and a heartbeat or fetch only when it differs from the one before.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "minibroker/cluster.h"
#include "minibroker/controller/metadata_image.h"
#include "minibroker/faults/observer.h"
#include "tools/scenario/report/timeline/event.h"
#include "tools/scenario/traffic/topic_names.h"

namespace fencepost::scenario {

class MessageRecorder {
 public:
  // The cluster must outlive the recorder.
  MessageRecorder(const minibroker::Cluster& cluster, TimelineSink sink)
      : cluster_(cluster), sink_(std::move(sink)) {}

  void on_request(const minibroker::sim::Message& message, const minibroker::sim::Party& from,
                  minibroker::sim::Delivery delivery);
  // A response, or the close of a connection.
  void on_response(const minibroker::sim::Message& message, minibroker::sim::Delivery delivery);
  // The next heartbeat and fetch of every client will appear again.
  void forget_polls() { polls_.clear(); }

 private:
  struct Pending {
    protocol::ApiKey key = protocol::ApiKey::api_versions;
    int version = 0;
    TimelineEvent request;
    bool is_routine = false;
    bool is_shown = false;
  };

  const TopicNames& topic_names();
  void describe_response(const Pending& pending, const minibroker::sim::Message& message,
                         TimelineEvent& event);

  const minibroker::Cluster& cluster_;
  TimelineSink sink_;
  TopicNames names_;
  std::int64_t names_version_ = -1;
  minibroker::TopicImages named_topics_;
  std::map<std::pair<std::int64_t, std::int32_t>, Pending> pending_;  // by connection and request
  std::map<std::pair<std::int64_t, protocol::ApiKey>, std::string> polls_;
};

}  // namespace fencepost::scenario

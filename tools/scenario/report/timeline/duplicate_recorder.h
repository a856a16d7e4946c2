// Reports a batch that a leader acknowledges without appending it. No log changes then, so the sign
// is a response whose offset was in the log before its request arrived.
#pragma once

#include <map>
#include <utility>
#include <vector>

#include "minibroker/cluster.h"
#include "minibroker/faults/observer.h"
#include "tools/scenario/report/timeline/event.h"

namespace fencepost::scenario {

class DuplicateRecorder {
 public:
  // The cluster must outlive the recorder.
  explicit DuplicateRecorder(const minibroker::Cluster& cluster) : cluster_(cluster) {}

  // Call it for each request that a broker is about to handle.
  void on_request(const minibroker::sim::Message& message);
  // Returns a notice for each duplicate that the response acknowledges.
  std::vector<TimelineEvent> on_response(const minibroker::sim::Message& message);

 private:
  struct SentBatch {
    TopicPartition partition;
    Uuid topic_id;
    std::int64_t producer_id = 0;
    std::int32_t base_sequence = 0;
    std::int64_t log_end_offset = 0;  // when the batch arrived
  };
  struct SentRequest {
    int broker_id = 0;
    int version = 0;
    std::vector<SentBatch> batches = {};
  };

  const minibroker::Cluster& cluster_;
  // By connection and correlation id.
  std::map<std::pair<std::int64_t, std::int32_t>, SentRequest> unanswered_;
};

}  // namespace fencepost::scenario

// Observes a cluster and reports its messages and changes in the order in which they happen.
#pragma once

#include "tools/scenario/report/timeline/duplicate_recorder.h"
#include "tools/scenario/report/timeline/message_recorder.h"
#include "tools/scenario/report/timeline/state_recorder.h"

namespace fencepost::scenario {

// Pass it to Cluster::observe(). Call on_progress() after changing the cluster from outside.
class TimelineRecorder : public minibroker::sim::Observer {
 public:
  TimelineRecorder(const minibroker::Cluster& cluster, bool has_messages, TimelineSink sink);

  void on_message(const minibroker::sim::Message& message, const minibroker::sim::Party& from,
                  const minibroker::sim::Party& to, minibroker::sim::Delivery delivery) override;
  void on_progress() override { state_.scan(); }
  void on_event(const std::string& text) override;
  void forget_polls() { messages_.forget_polls(); }

 private:
  void emit_after_changes(TimelineEvent event);

  bool has_messages_;
  TimelineSink sink_;
  StateRecorder state_;
  DuplicateRecorder duplicates_;
  MessageRecorder messages_;
};

}  // namespace fencepost::scenario

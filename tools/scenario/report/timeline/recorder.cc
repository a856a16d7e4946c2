#include "tools/scenario/report/timeline/recorder.h"

namespace fencepost::scenario {

TimelineRecorder::TimelineRecorder(const minibroker::Cluster& cluster, bool has_messages,
                                   TimelineSink sink)
    : has_messages_(has_messages),
      sink_(std::move(sink)),
      state_(cluster, sink_),
      duplicates_(cluster),
      messages_(cluster, [this](TimelineEvent event) { emit_after_changes(std::move(event)); }) {}

void TimelineRecorder::on_message(const minibroker::sim::Message& message,
                                  const minibroker::sim::Party& from, const minibroker::sim::Party&,
                                  minibroker::sim::Delivery delivery) {
  const bool is_request = message.kind == minibroker::sim::MessageKind::request;
  if (is_request && delivery == minibroker::sim::Delivery::delivered)
    duplicates_.on_request(message);
  if (!is_request)
    for (TimelineEvent& it : duplicates_.on_response(message)) emit_after_changes(std::move(it));
  if (!has_messages_) return;
  if (is_request)
    messages_.on_request(message, from, delivery);
  else
    messages_.on_response(message, delivery);
}

// A crash follows the writes before it, but a fenced broker explains the elections that it causes.
void TimelineRecorder::on_event(const std::string& text) {
  state_.scan_logs();
  sink_({.kind = TimelineEvent::Kind::notice, .text = text});
}

void TimelineRecorder::emit_after_changes(TimelineEvent event) {
  state_.scan();
  sink_(std::move(event));
}

}  // namespace fencepost::scenario

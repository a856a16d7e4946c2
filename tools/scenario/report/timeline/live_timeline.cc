// A step starts with a client's request, or with whatever happens after a pause. Steps are kept in
// two segments, each with the state before it, so that dropping the older one needs no replay.
#include "tools/scenario/report/timeline/live_timeline.h"

#include <deque>

#include "minibroker/server/control/state_json.h"
#include "minibroker/sim/world.h"
#include "tools/scenario/report/timeline/recorder.h"
#include "tools/scenario/report/timeline/state_recorder.h"

namespace fencepost::scenario {

namespace {

class LiveTimeline : public minibroker::server::TimelineSource {
 public:
  explicit LiveTimeline(std::size_t bytes_max) : bytes_max_(bytes_max) {}

  void follow(minibroker::Cluster& cluster) override {
    cluster_ = &cluster;
    start_ = cluster.world().now();
    recorder_.emplace(cluster, true, [this](TimelineEvent event) { add(std::move(event)); });
    recorder_->on_progress();
    cluster.observe(&*recorder_);
    events_.clear();
    segments_.clear();
    restart_ = newest_;
    start_segment();
    add({.label = "Start", .text = "The cluster is ready. Connect a client to it."});
    end_step();
  }

  std::int64_t newest() override {
    recorder_->on_progress();
    end_step();
    return newest_;
  }

  std::string steps_after(std::int64_t number) override {
    std::string json = "{\"cluster_started_ms\":" + std::to_string(to_timestamp(start_)) + ",";
    if (number > newest() || number <= restart_ || number < segments_.front().after) {
      json += "\"base\":" + segments_.front().base + ",";
      number = 0;
    }
    json += "\"steps\":[";
    for (const Segment& segment : segments_)
      for (auto i = static_cast<std::size_t>(std::max<std::int64_t>(number - segment.after, 0));
           i < segment.steps.size(); ++i)
        json.append(json.back() == '[' ? "" : ",").append(segment.steps[i]);
    return json + "]}";
  }

 private:
  struct Segment {
    std::int64_t after = 0;  // the number of the step before it
    std::string base;
    std::vector<std::string> steps = {};
    std::size_t bytes = 0;
  };

  void add(TimelineEvent event) {
    const Instant now = cluster_->world().now();
    // A waiting fetch is recorded when a write wakes it, and belongs to the step of that write.
    const protocol::Api* api = protocol::find_api(event.label);
    const bool is_woken =
        api != nullptr && traits_of(api->key).use == protocol::ApiUse::fetch && now == last_write_;
    if (event.kind == TimelineEvent::Kind::log) last_write_ = now;
    if (event.kind == TimelineEvent::Kind::request && event.lane.starts_with("client:") &&
        !is_woken)
      end_step();
    if (now - step_start_ > milliseconds(100)) end_step();
    // A message is recorded after all earlier changes, so the cluster is as the steps describe it.
    if (events_.empty() && event.is_message() && segments_.back().bytes > bytes_max_ / 2)
      start_segment();
    if (events_.empty()) step_start_ = now;
    events_.push_back(std::move(event));
  }

  void start_segment() {
    if (segments_.size() == 2) segments_.pop_front();
    segments_.push_back({newest_, minibroker::server::to_text(picture_of(*cluster_))});
  }

  void end_step() {
    if (events_.empty()) return;
    Segment& segment = segments_.back();
    segment.steps.push_back(
        minibroker::server::to_text({{"step", ++newest_},
                                     {"started_ms", to_milliseconds(step_start_ - start_)},
                                     {"timeline", timeline_json(events_)}}));
    segment.bytes += segment.steps.back().size();
    events_.clear();
  }

  std::size_t bytes_max_;
  const minibroker::Cluster* cluster_ = nullptr;
  std::optional<TimelineRecorder> recorder_;
  std::vector<TimelineEvent> events_;  // of the step that has not ended
  std::deque<Segment> segments_;
  Instant start_, step_start_, last_write_;
  std::int64_t newest_ = 0;
  std::int64_t restart_ = 0;  // the last step of the previous cluster
};

}  // namespace

std::shared_ptr<minibroker::server::TimelineSource> make_live_timeline(std::size_t bytes_max) {
  return std::make_shared<LiveTimeline>(bytes_max);
}

}  // namespace fencepost::scenario

#include "tools/scenario/report/cluster_watch.h"

#include "tools/scenario/report/step_json.h"
#include "tools/scenario/view/direct_view.h"

namespace fencepost::scenario {

namespace {

// A client can retry for hours of virtual time within one step.
constexpr std::size_t step_messages_max = 200;

}  // namespace

ClusterWatch::ClusterWatch(minibroker::Cluster& cluster, const Report& report) : cluster_(cluster) {
  if (report.shows_whole_logs()) tracker_.report_whole_logs();
  if (!report.shows_timeline()) return;
  recorder_.emplace(cluster, report.shows_messages(),
                    [this](TimelineEvent event) { add(std::move(event)); });
  recorder_->on_progress();
  cluster.observe(&*recorder_);
}

void ClusterWatch::add(TimelineEvent event) {
  const bool is_traffic = event.is_message() || event.kind == TimelineEvent::Kind::notice;
  if (!is_traffic || ++messages_ <= step_messages_max)
    events_.push_back(std::move(event));
  else if (messages_ == step_messages_max + 1)
    events_.push_back({.text = "further messages of this step are not shown"});
}

ClusterView ClusterWatch::view_for(const Scenario& scenario) const {
  return direct_view(cluster_, scenario, tracker_.state().partitions);
}

ClusterView ClusterWatch::peek(const Scenario& scenario) {
  peeked_ = cluster_.partitions();
  return direct_view(cluster_, scenario, peeked_);
}

void ClusterWatch::describe(StepReport& step, bool /*is_busy*/) {
  step.changes = tracker_.update(cluster_);
  step.state = lines_.lines_for(*step.changes);
  if (!recorder_) return;
  recorder_->on_progress();
  recorder_->forget_polls();
  add_actor_faults(step);
  step.timeline = std::exchange(events_, {});
  messages_ = 0;
}

// A step's `hold` and `lose_reply` act in the actor's transport, where the cluster cannot see them.
void ClusterWatch::add_actor_faults(const StepReport& step) {
  if (step.step->lose_reply)
    to_lose_.emplace("client:" + step.step->actor, to_string(*step.step->verb->api));
  for (const Exchange& it : step.exchanges)
    if (it.is_answer_lost && step.step->in_worker)
      to_lose_.emplace("client:" + it.actor, to_string(it.key));
  for (TimelineEvent& it : events_)
    if (it.kind == TimelineEvent::Kind::response && to_lose_.erase({it.to, it.label}) != 0)
      it.fate = "lost";
  for (const Exchange& it : step.exchanges)
    if (it.is_held) add_messages(it, events_);
}

}  // namespace fencepost::scenario

#include "fencing/deployment/deployment.h"

#include <algorithm>
#include <span>

#include "client/routing/retry.h"
#include "client/routing/warning_limiter.h"
#include "fencing/deployment/survey.h"
#include "fencing/deployment/topology_topics.h"
#include "fencing/deployment_log.h"
#include "fencing/partition/topic_growth.h"
#include "protocol/base/text.h"

namespace fencepost::fencing {

namespace {

using client::Task;

// Brokers refuse an offset with more than offset.metadata.max.bytes, 4096 by default.
constexpr std::size_t shape_bytes_max = 2'000;

std::string describe(const std::vector<Objection>& objections) {
  std::vector<std::string> texts;
  std::set<std::string> entries;
  for (const Objection& it : objections) {
    texts.push_back(it.text);
    entries.insert(it.accept);
  }
  return join(texts, ". Also, ") + ". To start anyway, set deployment.accept=" + join(entries, ",");
}

// Repeats the check until the record and the topics fit the topology, or the change is refused.
class DeploymentStart {
 public:
  DeploymentStart(client::ClusterClient& cluster, const Topology& topology,
                  const DeploymentHooks& hooks, Deployment& deployment)
      : cluster_(cluster), topology_(topology), hooks_(hooks), deployment_(deployment) {
    hooks.board->set_phase(ProcessorPhase::starting, stalls_at_);
    reading_.stall_timeout = hooks.stop_timeout;
    reading_.should_stop = hooks.should_stop;
    reading_.on_warning = [this](const std::string& text) { warn("transaction", text); };
  }

  Task<void> run(const Survey& declared) {
    client::Backoff backoff({.backoff_first = milliseconds(20)}, clock_.now(), cluster_.seed());
    // Brokers that start with the application get the request timeout to come up.
    const Instant deadline = clock_.now() + cluster_.options().connection.request_timeout;
    while (true) {
      const Result<bool> has_begun = co_await attempt(declared);
      if (hooks_.should_stop())
        co_return Error{ErrorKind::closed, "the topology was stopped at its start"};
      if (has_begun && *has_begun) co_return Result<void>();
      if (!has_begun) {
        const Error& error = has_begun.error();
        if (!is_retriable(error) || (cluster_.brokers().empty() && clock_.now() >= deadline))
          co_return error;
        if (backoff.is_lasting(clock_.now())) warn("outage", error.text + "; retrying");
      }
      co_await clock_.sleep_until(backoff.next(clock_.now()));
    }
  }

 private:
  // These return false if the survey has to be repeated.
  Task<bool> attempt(Survey declared) {
    if (has_log_) {
      const Result<void> read = co_await await_log(log_.read());
      if (!read) co_return after_log_error(read.error());
      declared.newest = log_.record();
      declared.replaced = Shape::parse(log_.replaced().shape);
      declared.absent_groups = log_.absent_groups();
    }
    const Result<Survey> survey = co_await survey_cluster(cluster_, std::move(declared), reading_);
    if (!survey) co_return survey.error();
    const ChangeVerdict verdict = judge_change(*survey);
    if (!verdict.objections.empty()) co_return co_await hold_up(verdict.objections);
    hooks_.on_objections(verdict.objections);
    for (const std::string& it : verdict.warnings)
      if (warned_.insert(it).second) hooks_.log(LogLevel::warning, it);
    if (hooks_.should_stop()) co_return false;
    if (std::ranges::all_of(survey->stages, &FoundStage::has_topics))
      co_return co_await commit(*survey, verdict);
    const Result<void> created = co_await create_topics(cluster_, topology_, hooks_.should_stop);
    if (!created) co_return created.error();
    co_return false;
  }

  // Objections hold only against the record that is still in force.
  Task<bool> hold_up(const std::vector<Objection>& objections) {
    if (has_log_) {
      const std::int64_t judged = log_.record().number;
      const Result<void> read = co_await log_.read();
      if (!read) co_return after_log_error(read.error());
      if (log_.record().number != judged) co_return false;
    }
    hooks_.on_objections(objections);
    stalls_at_ = clock_.now();
    hooks_.board->set_phase(ProcessorPhase::stalled);
    held_since_ = std::min(held_since_, clock_.now());
    Instant end = held_since_;
    // A broker may not have heard yet of what another instance has just done.
    if (!has_log_ || std::ranges::count(objections, Harm::lost_topic, &Objection::harm) > 0)
      end += TopicWatch::new_topic_delay;
    if (std::ranges::all_of(objections, &Objection::may_pass))
      end = held_since_ + hooks_.stop_timeout;
    const std::string subject = "topology " + topology_.name;
    if (clock_.now() >= end)
      co_return Error{ErrorKind::refused, subject + " does not start, and has written nothing: " +
                                              describe(objections)};
    warn("objections", subject + " waits up to " +
                           std::to_string(to_milliseconds(end - clock_.now()) / 1000) +
                           " s before it refuses to start: " + describe(objections));
    co_return false;
  }

  // More snapshot partitions harm no other instance, and show that the ACL Alter is there. More
  // partitions between the stages move keys, so they come after the record.
  Task<bool> commit(const Survey& survey, const ChangeVerdict& verdict) {
    Result<void> done;
    for (const FoundStage& it : survey.stages)
      if (done) done = co_await grow(verdict, it.snapshots);
    DeploymentStamp& stamp = deployment_.stamp = next_stamp(survey, verdict, has_log_);
    if (done && has_log_) {
      const Result<std::string> risk =
          co_await ensure_log_topic(cluster_, topology_, hooks_.should_stop);
      if (!risk) co_return after_log_error(risk.error());
      if (!risk->empty() && warned_.insert(*risk).second) hooks_.log(LogLevel::warning, *risk);
      Task<void> writing = stamp == log_.record() ? log_.check_in() : log_.propose(stamp);
      done = co_await await_log(std::move(writing));
      if (!done) co_return after_log_error(done.error());
      if (stamp != log_.record()) co_return false;
    }
    for (const FoundStage& it : survey.stages)
      if (done) done = co_await grow(verdict, it.shape.input);
    if (!done) co_return done.error();
    for (const StageShape& it : std::span(verdict.shape.stages).first(survey.stages.size())) {
      deployment_.input_partitions[it.input] = it.partitions;
      deployment_.first_partitions[verdict.shape.group_of(it.name)] = it.first_partitions;
    }
    if (has_log_) deployment_.log_topic = log_.topic();
    // A lost record takes the notes about its spared stages with it, so the copy omits those.
    Shape copy = verdict.shape;
    if (has_log_) copy.stages.resize(survey.stages.size());
    stamp.shape = copy.text();
    if (stamp.shape.size() > shape_bytes_max) stamp.shape.clear();
    if (stamp.shape.empty() && !has_log_)
      warn("shape", "the shape is too long for an offset, so its changes are not checked");
    co_return true;
  }

  Task<void> grow(const ChangeVerdict& verdict, const std::string& topic) {
    if (!verdict.growth.contains(topic)) co_return Result<void>();
    const std::int32_t count = verdict.growth.at(topic);
    Result<void> grown = co_await grow_topic(cluster_, topic, count);
    if (grown)
      hooks_.log(LogLevel::info,
                 "topic " + topic + " has grown to " + std::to_string(count) + " partitions");
    co_return grown;
  }

  // Brokers that have never responded may still be starting, which is not the log's fault.
  Task<void> await_log(Task<void> call) {
    if (cluster_.brokers().empty()) {
      std::vector<std::string> topics(1, log_.topic());
      const auto metadata = co_await cluster_.refresh_metadata(std::move(topics));
      if (!metadata) co_return metadata.error();
    }
    const Instant deadline = std::min(stalls_at_, clock_.now() + deployment_log_stall_time);
    hooks_.board->set_phase(ProcessorPhase::starting, deadline);
    Result<void> done = co_await std::move(call);
    if (!done && is_retriable(done.error())) {
      stalls_at_ = deadline;
      hooks_.board->set_error(done.error().text);
    }
    hooks_.board->set_phase(ProcessorPhase::starting, stalls_at_);
    co_return done;
  }

  // The ACLs of a deployment from an earlier release may not cover the record's topic.
  Result<bool> after_log_error(const Error& error) {
    if (error.kind != ErrorKind::refused || cluster_.brokers().empty()) return error;
    has_log_ = false;
    warn("record",
         "topology " + topology_.name +
             " runs without its record, so an old instance can work beside a changed one: " +
             error.text + "; grant Create, Read and Write on topic " + log_.topic());
    return false;
  }

  void warn(const std::string& kind, const std::string& text) {
    hooks_.board->set_error(text);
    if (const std::optional<std::string> line = warnings_.admit(kind, text, clock_.now()))
      hooks_.log(LogLevel::warning, *line);
  }

  client::ClusterClient& cluster_;
  const Topology& topology_;
  const DeploymentHooks& hooks_;
  Deployment& deployment_;
  client::Clock& clock_ = cluster_.clock();
  DeploymentLog log_{cluster_, deployment_topic_of(topology_.name), hooks_.should_stop};
  bool has_log_ = true;
  Instant stalls_at_ = clock_.now() + StatusBoard::stall_time;
  Instant held_since_ = Instant::max();
  client::WarningLimiter warnings_;
  std::set<std::string> warned_;
  RecoveryOptions reading_;
};

}  // namespace

// Coordinators look for expired transactions every 10 s.
Duration stop_timeout_of(const AsyncProcessorOptions& options) {
  return std::max(options.membership.member.session_timeout,
                  options.task.owner.transaction_timeout) +
         std::chrono::seconds(15);
}

Task<void> begin_deployment(client::ClusterClient& cluster, const Topology& topology,
                            const DeploymentHooks& hooks, Deployment& deployment) {
  const Result<Survey> declared = declared_survey(topology);
  if (!declared) co_return declared.error();
  DeploymentStart start(cluster, topology, hooks, deployment);
  co_return co_await start.run(*declared);
}

}  // namespace fencepost::fencing

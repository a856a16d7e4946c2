#include "fencing/deployment/deployment.h"

#include <algorithm>

#include "client/routing/retry.h"
#include "client/routing/warning_limiter.h"
#include "fencing/deployment/survey.h"
#include "fencing/deployment/topology_topics.h"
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
  std::string text = join(texts, ". Also, ");
  if (!entries.contains(""))
    text += ". To start anyway, set deployment.accept=" + join(entries, ",");
  return text;
}

// Repeats the check while the brokers or the previous deployment may still change its result.
class DeploymentStart {
 public:
  DeploymentStart(client::ClusterClient& cluster, const DeploymentHooks& hooks)
      : cluster_(cluster),
        hooks_(hooks),
        clock_(cluster.clock()),
        backoff_(client::RetryPolicy(), clock_.now(), cluster.seed()) {
    reading_.stall_timeout = hooks.stop_timeout;
    reading_.should_stop = hooks.should_stop;
    reading_.on_warning = [this](const std::string& text) { warn("transaction", text); };
  }

  Task<Survey> wait_for_consent(const Survey& declared) {
    std::optional<Instant> deadline;
    bool would_have_refused = false;
    while (true) {
      Result<Survey> survey = co_await survey_cluster(cluster_, declared, reading_);
      if (hooks_.should_stop()) co_return stopped();
      if (!survey && !can_wait_out(survey.error())) co_return survey;
      if (survey) {
        const std::vector<Objection> objections = judge_change(*survey).objections;
        if (objections.empty()) co_return survey;
        hooks_.on_objections(objections);
        const Instant end = deadline.value_or(clock_.now() + hooks_.stop_timeout);
        deadline = end;
        const bool would_refuse =
            clock_.now() >= end || !std::ranges::all_of(objections, &Objection::may_pass);
        // Another instance may have begun this change during the survey, so a second must agree.
        if (!std::exchange(would_have_refused, would_refuse) && would_refuse) continue;
        if (would_refuse)
          co_return Error{ErrorKind::refused,
                          "topology " + declared.name +
                              " does not start, and has written nothing: " + describe(objections)};
        warn("objections", "topology " + declared.name + " waits up to " +
                               std::to_string(to_milliseconds(end - clock_.now()) / 1000) +
                               " s before it refuses to start: " + describe(objections));
      }
      co_await clock_.sleep_until(backoff_.next(clock_.now()));
    }
  }

  Task<void> grow(std::string topic, std::int32_t count) {
    while (true) {
      Result<void> grown = co_await grow_topic(cluster_, topic, count);
      if (hooks_.should_stop()) co_return stopped();
      if (grown)
        hooks_.log(LogLevel::info,
                   "topic " + topic + " has grown to " + std::to_string(count) + " partitions");
      if (grown || !can_wait_out(grown.error())) co_return grown;
      co_await clock_.sleep_until(backoff_.next(clock_.now()));
    }
  }

 private:
  static Error stopped() { return {ErrorKind::closed, "the topology was stopped at its start"}; }

  void warn(const std::string& kind, const std::string& text) {
    if (const std::optional<std::string> line = warnings_.admit(kind, text, clock_.now()))
      hooks_.log(LogLevel::warning, *line);
  }

  // Brokers that start with the application get the request timeout to come up.
  bool can_wait_out(const Error& error) {
    const Instant deadline = backoff_.begin() + cluster_.options().connection.request_timeout;
    if (!is_retriable(error) || (cluster_.brokers().empty() && clock_.now() >= deadline))
      return false;
    if (backoff_.is_lasting(clock_.now())) warn("outage", error.text + "; retrying");
    return true;
  }

  client::ClusterClient& cluster_;
  const DeploymentHooks& hooks_;
  client::Clock& clock_;
  client::Backoff backoff_;
  client::WarningLimiter warnings_;
  RecoveryOptions reading_;
};

}  // namespace

// Coordinators look for expired transactions every 10 s.
Duration stop_timeout_of(const AsyncProcessorOptions& options) {
  return std::max(options.membership.member.session_timeout,
                  options.task.owner.transaction_timeout) +
         std::chrono::seconds(15);
}

Task<Deployment> begin_deployment(client::ClusterClient& cluster, const Topology& topology,
                                  const DeploymentHooks& hooks) {
  const Result<Survey> declared = declared_survey(topology);
  if (!declared) co_return declared.error();
  DeploymentStart start(cluster, hooks);
  const Result<Survey> survey = co_await start.wait_for_consent(*declared);
  if (!survey) co_return survey.error();
  const ChangeVerdict verdict = judge_change(*survey);
  for (const std::string& it : verdict.warnings) hooks.log(LogLevel::warning, it);

  Result<void> ready;
  for (const auto& it : verdict.growth)
    if (ready) ready = co_await start.grow(it.first, it.second);
  if (ready) ready = co_await create_topics(cluster, topology, hooks.should_stop);
  if (!ready) co_return ready.error();

  Deployment deployment;
  Shape shape = survey->shape();
  for (StageShape& it : shape.stages) {
    // Partitions that were added since the survey have not been judged.
    if (const auto grown = verdict.growth.find(it.input); grown != verdict.growth.end())
      it.partitions = grown->second;
    if (it.partitions == 0) it.partitions = cluster.partition_count(it.input);
    deployment.input_partitions[it.input] = it.partitions;
  }
  deployment.stamp = next_stamp(*survey, shape);
  if (deployment.stamp.shape.size() > shape_bytes_max) {
    hooks.log(LogLevel::warning, "the shape of topology " + shape.name +
                                     " is too long to store, so its changes are not checked");
    deployment.stamp = {deployment.stamp.number};
  }
  co_return deployment;
}

}  // namespace fencepost::fencing

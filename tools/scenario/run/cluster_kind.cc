#include "tools/scenario/run/cluster_kind.h"

#include <fmt/format.h>

#include "protocol/base/terminal_text.h"
#include "tools/scenario/guest/cluster_offer.h"
#include "tools/scenario/language/settings.h"
#include "tools/scenario/report/observed_watch.h"

namespace fencepost::scenario {

namespace {

std::optional<std::string> simulation_only(const Scenario& scenario, const Variant& variant) {
  if (const auto& defect = variant.defect ? variant.defect : scenario.defect)
    return "only the simulation can inject the defect " + *defect;
  for (const std::string& name : simulated_setting_names())
    if (!name.starts_with("simulated.feature.") &&
        (scenario.settings.contains(name) || variant.settings.contains(name)))
      return "only the simulation has the setting " + name;
  return std::nullopt;
}

// A shortened wait would confirm nothing about what happens in the full time.
std::optional<std::string> excessive_wait(const Scenario& scenario, const Variant& variant,
                                          Duration wait_max) {
  const auto in_seconds = [](Duration it) { return std::chrono::duration<double>(it).count(); };
  std::optional<std::string> reason;
  Duration longest = wait_max;
  if (!variant.workers.empty() && time_to_decide(scenario) > wait_max)
    reason = fmt::format("a worker may wait {}s for a transaction, and --max-wait is {}s",
                         in_seconds(time_to_decide(scenario)), in_seconds(wait_max));
  for (const Step& step : scenario.steps) {
    if (step.verb->kind != VerbKind::world || !step.runs_in(variant.name)) continue;
    const Duration wait = step.arguments.duration(step.verb->id == Verb::slow ? "latency" : "by")
                              .value_or(Duration{});
    if (wait <= longest) continue;
    longest = wait;
    reason = fmt::format("line {} waits {}s, and --max-wait is {}s", step.place.line,
                         in_seconds(wait), in_seconds(wait_max));
  }
  return reason;
}

}  // namespace

std::unique_ptr<ClusterKind> cluster_for(const RunRequest& request) {
  if (request.options.source != nullptr) return started_cluster_for(request);
  return request.options.bootstrap.empty() ? simulated_cluster_for(request)
                                           : visited_cluster_for(request);
}

std::optional<std::string> real_cluster_obstacle(const RunRequest& request,
                                                 std::optional<std::string> own) {
  if (auto reason = simulation_only(request.scenario, request.variant)) return reason;
  if (own) return own;
  return excessive_wait(request.scenario, request.variant, request.options.wait_max);
}

std::optional<std::string> ClusterKind::missing_offer() const {
  if (variant.needs.empty() && !scenario.guarantee) return std::nullopt;
  const std::optional<ClusterOffer> known = offer();
  return known ? unmet_need(scenario, variant, *known) : std::nullopt;
}

std::optional<std::string> ClusterKind::skip_reason() const {
  if (auto reason = missing_offer()) return reason;
  return obstacle();
}

std::string ClusterKind::replay_command() const {
  std::string command = "fencepost run " + shell_quoted(scenario.file);
  if (!variant.name.empty() && (scenario.guarantee || !options.variants.empty()))
    command += " --variant " + shell_quoted(variant.name);
  return command + replay_arguments();
}

std::string ClusterKind::release_argument() const {
  return options.as_version ? " --as-version " + *options.as_version : "";
}

TopicSetup ClusterKind::set_up(Stage& stage, bool has_topics) {
  return has_topics ? TopicSetup() : set_up_topics(stage, scenario, {});
}

std::unique_ptr<Watch> ClusterKind::watch(Stage& stage, const Report& report, bool has_properties) {
  if (!has_properties && !report.shows_cluster()) return std::make_unique<Watch>();
  return std::make_unique<ObservedWatch>(stage.world(), stage.used_names(), report);
}

TimeoutWait ClusterKind::timeout_wait(Duration needed) const {
  return {std::min(needed, options.wait_max), std::chrono::seconds(1), options.wait_max < needed};
}

}  // namespace fencepost::scenario

#include "tools/probe/exporter/exporter.h"

#include <mutex>
#include <ranges>
#include <set>
#include <utility>

#include "client/version.h"
#include "tools/cli/complain.h"
#include "tools/cli/status_server.h"
#include "tools/probe/exporter/exporter_metrics.h"
#include "tools/probe/exporter/state_file.h"
#include "tools/probe/group_summary.h"
#include "tools/probe/lag_report.h"

namespace fencepost::tools::txn {

namespace {

constexpr Duration exporter_watch = std::chrono::seconds(30);
constexpr Duration exporter_watch_max = std::chrono::minutes(2);

std::string landing_page() {
  return "<!DOCTYPE html>\n<html lang=\"en\">\n<title>Fencepost exporter</title>\n"
         "<h1>Fencepost exporter</h1>\n<p>Version " +
         std::string(client::software_version) + "</p>\n<p><a href=\"metrics\">Metrics</a></p>\n";
}

// All that the server's threads share with the checks.
class PublishedMetrics {
 public:
  void replace(std::string text) {
    const std::scoped_lock lock(mutex_);
    text_.swap(text);
  }
  StatusPage page(const std::string& path) {
    if (path == "/") return {200, landing_page(), "text/html; charset=utf-8"};
    if (path != "/metrics") return {404, "use /metrics\n"};
    const std::scoped_lock lock(mutex_);
    return {200, text_ + build_metrics(), metrics_content_type};
  }

 private:
  std::mutex mutex_;
  std::string text_;
};

// Prints an obstacle when it appears, and not again while it lasts.
void log_obstacles(const Result<void>& result, const GroupChecks& checks, const Result<void>& saved,
                   std::set<std::string>& logged) {
  std::set<std::string> lines;
  if (!result) lines.insert(result.error().text);
  if (!saved) lines.insert("--state-file: " + saved.error().text);
  if (checks.budget.has_stopped_a_read) lines.insert(client::read_limit_reached().text);
  for (const Error& doubt : checks.doubts()) lines.insert(doubt.text);
  for (const Error& gap : checks.gaps) lines.insert(gap.text);
  for (const GroupCheck& check : checks.groups)
    for (const Error& gap : lag_gaps(check.lag))
      lines.insert("group " + check.description.group + ": " + gap.text);
  for (const std::string& line : lines)
    if (!logged.contains(line)) complain("fencepost probe: {}\n", line);
  if (lines.empty() && !logged.empty()) complain("fencepost probe: checks are complete again\n");
  logged = std::move(lines);
}

}  // namespace

Result<void> run_exporter(ClusterCommand& command, const ExporterOptions& options,
                          GroupCheckOptions checking) {
  Result<client::Address> address = parse_http_address(options.http.value_or(""));
  if (!address) return address.error();
  const Duration watch = checking.watch > Duration() ? checking.watch : exporter_watch;
  if (watch > exporter_watch_max)
    return invalid_argument(
        "with --http, --watch can be at most 2m; to allow for rare commits, raise --stalled-after");
  const Result<StallLimits> limits = StallLimits::parse(options.stalled_after, watch);
  if (!limits) return limits.error();
  StateFile file;
  Result<GroupMemories> groups =
      options.state_file.empty() ? GroupMemories() : file.open(options.state_file);
  if (!groups) return Error{groups.error().kind, "--state-file: " + groups.error().text};
  forget_unwanted(checking, *limits, to_timestamp(command.clock().wall_time()), *groups);

  PublishedMetrics metrics;
  metrics.replace(progress_metrics(*groups, {}));
  StatusServer server([&metrics](const std::string& path) { return metrics.page(path); });
  address = server.start(*address);
  if (!address) return address.error();
  say("serving http://" + to_string(*address) + "/metrics");

  std::set<std::string> logged;
  bool has_listed_groups = false;
  // The first check does not watch, so that the first scrape finds a result.
  for (checking.watch = {};; checking.watch = watch) {
    const Instant next = command.clock().now() + checking.watch;
    GroupChecks checks;
    const std::optional<Result<void>> result =
        command.run(check_and_remember(command.cluster(), &checking, &*limits, &*groups, &checks));
    if (!result) return {};
    const Result<void> saved = file.save(*groups);
    metrics.replace(progress_metrics(*groups, checks) +
                    problem_metrics(*groups, checks, *result, saved.ok()) +
                    (options.is_per_partition ? lag_metrics(checks) : ""));
    log_obstacles(*result, checks, saved, logged);
    if (result->ok() && !std::exchange(has_listed_groups, true))
      for (const std::string& it :
           limits->unused(std::ranges::to<std::vector>(std::views::keys(*groups))))
        complain("fencepost probe: --stalled-after '{}' applies to no group so far\n", it);
    if (!command.wait(next - command.clock().now())) return {};
  }
}

}  // namespace fencepost::tools::txn

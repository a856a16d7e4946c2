#include "tests/tools/guest/guest_run.h"

#include "tests/catch.h"
#include "tests/live_cluster.h"
#include "tests/tools/guest/drawn_clusters.h"
#include "tools/scenario/guest/guest_ledger.h"
#include "tools/scenario/run/world_choice.h"

namespace fencepost::tests {

GuestRun run_as_guest(const DrawnCluster& cluster, const scenario::Scenario& file,
                      const std::vector<int>& brokers) {
  LiveCluster live(start_cluster(cluster));
  scenario::RunOptions options;
  options.host = {std::shared_ptr<void>(), live.world.get()};
  options.bootstrap = live.world->bootstrap();
  options.run_name = std::string(tenant_prefix) + "run";
  options.ledger = std::make_shared<scenario::GuestLedger>(options.run_name + "-");
  options.brokers = brokers;
  options.cleans = true;
  options.topic_config = cluster.topic_config;
  const auto survey = [&live](const scenario::ClusterWishes& wishes) {
    return live.run(scenario::survey_cluster(live.client, wishes));
  };
  if (const Result<void> surveyed = scenario::survey_for({file}, survey, options); !surveyed)
    return {surveyed.error().text};
  GuestRun run;
  // As in the command, no observer draws the logs of a guarantee.
  scenario::Report report(file.guarantee ? scenario::ReportMode::quiet : scenario::ReportMode::text,
                          false, [&run](std::string_view text) { run.text += text; });
  CHECK(scenario::run_scenario(file, options, report));
  run.variants = report.results();
  if (cluster.settings.era.defect == minibroker::Defect::none)
    CHECK(contents_of(*live.world) == std::vector<std::string>());
  return run;
}

}  // namespace fencepost::tests

// The simulated cluster, which can run every variant and shows all of its state.
#include <fmt/format.h>

#include "tools/scenario/guest/cluster_offer.h"
#include "tools/scenario/report/cluster_watch.h"
#include "tools/scenario/run/cluster_kind.h"
#include "tools/scenario/run/setting_notes.h"

namespace fencepost::scenario {

namespace {

std::string describe_simulation(const minibroker::ClusterSettings& settings) {
  std::string brokers = settings.era.name;
  for (const minibroker::DefectInfo& it : minibroker::defects())
    if (settings.era.has(it.defect)) brokers += " with " + std::string(it.name);
  return fmt::format("{}, {} broker{}, seed {}", brokers, settings.broker_count,
                     settings.broker_count == 1 ? "" : "s", settings.seed);
}

class SimulatedKind : public ClusterKind {
 public:
  using ClusterKind::ClusterKind;

  Result<OpenedWorld> open() override {
    const minibroker::ClusterSettings chosen = settings();
    return OpenedWorld{make_simulated_world(chosen), describe_simulation(chosen)};
  }
  [[nodiscard]] std::vector<std::string> notes() const override {
    return setting_notes(scenario, variant, settings());
  }
  std::unique_ptr<Watch> watch(Stage& stage, const Report& report, bool) override {
    return std::make_unique<ClusterWatch>(*stage.world().cluster(), report);
  }
  [[nodiscard]] TimeoutWait timeout_wait(Duration needed) const override {
    return {needed, needed};
  }
  std::uint64_t digest(Stage& stage) const override { return stage.world().cluster()->digest(); }

 private:
  [[nodiscard]] minibroker::ClusterSettings settings() const {
    return cluster_settings(scenario, variant, options.as_version, options.seed);
  }
  [[nodiscard]] std::optional<ClusterOffer> offer() const override {
    return simulated_offer(settings());
  }
  [[nodiscard]] std::optional<std::string> obstacle() const override { return std::nullopt; }
  [[nodiscard]] std::string replay_arguments() const override {
    return " --seed " + std::to_string(options.seed.value_or(scenario.seed)) + release_argument();
  }
};

}  // namespace

std::unique_ptr<ClusterKind> simulated_cluster_for(const RunRequest& request) {
  return std::make_unique<SimulatedKind>(request);
}

}  // namespace fencepost::scenario

#include "tests/tools/scenario/hidden_cluster.h"

#include <algorithm>

#include "tools/scenario/run/world_source.h"
#include "tools/scenario/stage/stage.h"
#include "tools/scenario/verbs/cluster_steps.h"
#include "tools/scenario/verbs/simulated_faults.h"

namespace fencepost::scenario {

namespace {

class HidingWorld : public World {
 public:
  explicit HidingWorld(World& inner) : inner_(inner) {}

  asio::io_context& io() override { return inner_.io(); }
  client::Transport& network() override { return inner_.network(); }
  client::Clock& clock() override { return inner_.clock(); }
  [[nodiscard]] std::vector<client::Address> bootstrap() const override {
    return inner_.bootstrap();
  }
  bool run_until(const std::function<bool()>& done) override { return inner_.run_until(done); }
  void settle() override { inner_.settle(); }
  void advance(Duration duration) override { inner_.advance(duration); }
  minibroker::Cluster* cluster() override { return nullptr; }
  [[nodiscard]] bool can_be_copied() const override { return false; }
  [[nodiscard]] std::unique_ptr<World> copy() const override { return nullptr; }

  // It knows of crashes, as --kafka does. A paused broker stands for one that fails unannounced.
  std::optional<client::Address> observer_address(const client::Address& advertised) override {
    for (const minibroker::BrokerState& it : inner_.cluster()->brokers())
      if (advertised.host == "broker-" + std::to_string(it.id) &&
          (it.state == minibroker::NodeState::up || it.state == minibroker::NodeState::paused))
        return advertised;
    return std::nullopt;
  }

 private:
  World& inner_;
};

struct HidingSource : WorldSource {
  [[nodiscard]] std::optional<std::string> skip_reason(const Scenario&,
                                                       const Variant&) const override {
    return std::nullopt;
  }
  Result<OpenedWorld> open(const Scenario&, const Variant&) override {
    faults.emplace(*world->cluster(), world->clock().now());
    return OpenedWorld{std::make_unique<HidingWorld>(*world), "hidden", prefix, &*faults};
  }

  std::string prefix;
  std::unique_ptr<World> world;
  std::optional<SimulatedFaults> faults;
};

}  // namespace

Ran run_observed(const Scenario& scenario, const ClusterMeddling& meddle, ReportMode mode) {
  HidingSource source;
  if (std::ranges::none_of(scenario.steps,
                           [](const Step& it) { return is_cluster_step(*it.verb); }))
    source.prefix = "run-";
  minibroker::ClusterSettings settings =
      cluster_settings(scenario, scenario.variants.at(0), {}, {});
  for (minibroker::TopicSettings& it : settings.topics) it.name.insert(0, source.prefix);
  source.world = make_simulated_world(settings);
  RunOptions options;
  options.source = &source;
  options.wait_max = Duration::max();
  options.after_step = [&](Stage& stage, int step) {
    source.faults.emplace(*source.world->cluster(), stage.now());
    if (meddle) meddle(*source.world->cluster(), stage.now(), step);
  };
  Scenario unsuspecting = scenario;
  unsuspecting.defect.reset();
  return run(unsuspecting, options, mode);
}

}  // namespace fencepost::scenario

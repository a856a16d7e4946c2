// A real cluster that a WorldSource starts for the run, so that its brokers may fail.
#include "tools/scenario/guest/cluster_offer.h"
#include "tools/scenario/run/cluster_kind.h"

namespace fencepost::scenario {

namespace {

class StartedKind : public ClusterKind {
 public:
  using ClusterKind::ClusterKind;

  Result<OpenedWorld> open() override { return options.source->open(scenario, variant); }

 private:
  [[nodiscard]] std::optional<ClusterOffer> offer() const override {
    return simulated_offer(
        cluster_settings(scenario, variant, options.source->release(scenario, variant), {}));
  }
  [[nodiscard]] std::optional<std::string> obstacle() const override {
    return real_cluster_obstacle(*this, options.source->skip_reason(scenario, variant));
  }
  [[nodiscard]] std::string replay_arguments() const override {
    return options.client_arguments + release_argument();
  }
};

}  // namespace

std::unique_ptr<ClusterKind> started_cluster_for(const RunRequest& request) {
  return std::make_unique<StartedKind>(request);
}

}  // namespace fencepost::scenario

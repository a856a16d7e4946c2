// An existing cluster that belongs to somebody else. The run uses names of its own, fits itself to
// the cluster's limits, and injects faults only into the requests of its own actors.
#include <fmt/format.h>

#include <algorithm>

#include "tools/faults/vocabulary.h"
#include "tools/real_cluster/real_world.h"
#include "tools/scenario/guest/cluster_fit.h"
#include "tools/scenario/guest/cluster_offer.h"
#include "tools/scenario/guest/guest_plan.h"
#include "tools/scenario/guest/guest_world.h"
#include "tools/scenario/guest/transaction_pace.h"
#include "tools/scenario/run/cluster_kind.h"
#include "tools/scenario/run/world_choice.h"

namespace fencepost::scenario {

namespace {

bool affects_whole_cluster(const Step& step) {
  return is_cluster_step(*step.verb) || step.verb->id == Verb::update_features ||
         (step.verb->id == Verb::alter_configs && !step.arguments.has("topic"));
}

// Whether the step is a fault rule that can only match requests of the scenario's actors.
bool faults_only_actors(const Step& step, int brokers) {
  if (!is_cluster_step(*step.verb) || !tools::find_message_fault(step.verb->name)) return false;
  if (step.arguments.has("broker") || step.arguments.has("from_broker")) return false;
  if (step.arguments.has("actor")) return true;
  const ApiKey api = protocol::find_api(step.arguments.text("api").value_or(""))->key;
  if (api == ApiKey::fetch || api == ApiKey::offset_for_leader_epoch) return brokers == 1;
  return api != ApiKey::write_txn_markers && api != ApiKey::add_partitions_to_txn &&
         (api < ApiKey::initialize_share_group_state ||
          api > ApiKey::read_share_group_state_summary);
}

std::optional<std::string> guest_skip_reason(const Scenario& scenario, const Variant& variant,
                                             const ClusterOffer& offer) {
  for (const Step& step : scenario.steps)
    if (step.runs_in(variant.name) && affects_whole_cluster(step) &&
        !faults_only_actors(step, variant.brokers.value_or(scenario.brokers)))
      return fmt::format(
          "'{}' needs the simulated cluster or --kafka{}", step.verb->name,
          step.arguments.has("api") ? ", unless it names an actor and no broker" : "");
  // Nobody asks the cluster about a variant that waits too long anyway.
  if (offer.brokers.empty()) return std::nullopt;
  if (auto difference = cluster_difference(scenario, variant, offer)) return difference;
  return exceeded_limit(scenario, variant, offer);
}

OpenedWorld open_guest_world(const Scenario& scenario, const Variant& variant,
                             const RunOptions& options) {
  const std::string prefix = options.run_name + "-";
  std::shared_ptr<World> host = options.host;
  if (host == nullptr)
    host = std::make_shared<RealWorld>(options.bootstrap,
                                       std::make_unique<client::TcpTransport>(options.transport),
                                       options.connection, options.while_waiting);
  auto world = std::make_unique<GuestWorld>(
      std::move(host), options.ledger ? options.ledger : std::make_shared<GuestLedger>(prefix));
  if (options.cleans) world->remove_at_end(prefix);
  const bool has_faults = std::ranges::any_of(scenario.steps, [&variant](const Step& it) {
    return is_cluster_step(*it.verb) && it.runs_in(variant.name);
  });
  FaultTarget* faults = has_faults ? &world->enable_faults(prefix) : nullptr;
  return {.world = std::move(world),
          .description = "against " + options.bootstrap_text,
          .name_prefix = prefix,
          .faults = faults,
          .has_topics = false};
}

class VisitedKind : public ClusterKind {
 public:
  using ClusterKind::ClusterKind;

  Result<OpenedWorld> open() override { return open_guest_world(scenario, variant, options); }
  [[nodiscard]] std::vector<std::string> notes() const override {
    return real_name_lines(scenario, variant, prefix());
  }

  TopicSetup set_up(Stage& stage, bool has_topics) override {
    stage.fit_to(options.offer.get());
    if (has_topics) return {};
    TopicSetup setup = set_up_topics(stage, scenario, offer().value_or(ClusterOffer()));
    if (options.ledger) options.ledger->take_new_topics();  // they have been awaited
    return setup;
  }

  void add_final_errors(const Step& step, std::vector<std::string>& errors) const override {
    if (options.offer && too_few_replicas(scenario, step, *options.offer))
      errors.emplace_back("NOT_ENOUGH_REPLICAS");
  }

  void explain(const Step& step, Answer& answer) const override {
    const std::string acl =
        missing_acl(acl_verb_of(step), answer.outcome + answer.detail, prefix());
    if (!acl.empty()) answer.detail += (answer.detail.empty() ? "" : "; ") + acl;
  }

  // A result that follows from the cluster's settings or distance is no finding.
  std::optional<std::string> excuse(const StepReport& report, Instant began,
                                    const Stage& stage) override {
    if (!options.offer) return std::nullopt;
    pace_.note(*report.step, began, stage, *options.offer);
    if (!report.mismatch) return std::nullopt;
    return report.answer->outcome == "NOT_ENOUGH_REPLICAS"
               ? too_few_replicas(scenario, *report.step, *options.offer)
               : pace_.overrun();
  }

 private:
  [[nodiscard]] std::string prefix() const { return options.run_name + "-"; }
  [[nodiscard]] std::optional<ClusterOffer> offer() const override {
    return options.offer ? std::optional(*options.offer) : std::nullopt;
  }
  [[nodiscard]] std::optional<std::string> obstacle() const override {
    if (options.offer)
      return real_cluster_obstacle(*this, guest_skip_reason(scenario, variant, *options.offer));
    const std::vector<Mistake> refused = bootstrap_refusals(scenario, variant);
    if (refused.empty()) return real_cluster_obstacle(*this, std::nullopt);
    return real_cluster_obstacle(*this, refused.front().text + " or --kafka");
  }
  [[nodiscard]] std::string replay_arguments() const override {
    return " --bootstrap " + options.bootstrap_text + options.client_arguments;
  }

  TransactionPace pace_;
};

}  // namespace

std::unique_ptr<ClusterKind> visited_cluster_for(const RunRequest& request) {
  return std::make_unique<VisitedKind>(request);
}

std::vector<Mistake> bootstrap_refusals(const Scenario& scenario, const Variant& variant) {
  std::vector<Mistake> mistakes;
  const auto add = [&mistakes](Place place, std::string_view what) {
    mistakes.push_back({place, fmt::format("'{}' needs the simulated cluster", what)});
  };
  for (const Step& step : scenario.steps)
    if (affects_whole_cluster(step) && step.runs_in(variant.name)) add(step.place, step.verb->name);
  if (variant.as_version || scenario.as_version) add(variant.place, "as_version");
  if (variant.defect || scenario.defect) add(variant.place, "defect");
  if (variant.brokers || scenario.brokers != 1) add(variant.place, "brokers");
  if (!variant.settings.empty() || !scenario.settings.empty()) add(variant.place, "settings");
  return mistakes;
}

std::optional<std::string> skip_reason_on_any_cluster(const Scenario& scenario,
                                                      const Variant& variant,
                                                      const RunOptions& options) {
  return real_cluster_obstacle({scenario, variant, options},
                               guest_skip_reason(scenario, variant, {}));
}

}  // namespace fencepost::scenario

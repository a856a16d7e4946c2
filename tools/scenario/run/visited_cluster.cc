// An existing cluster that belongs to somebody else. The run uses names of its own, fits itself to
// the cluster's limits, and injects faults only into the requests of its own actors.
#include <fmt/format.h>

#include <algorithm>

#include "client/routing/problem.h"
#include "tools/faults/vocabulary.h"
#include "tools/real_cluster/real_world.h"
#include "tools/real_cluster/run_in.h"
#include "tools/scenario/guest/cluster_fit.h"
#include "tools/scenario/guest/cluster_offer.h"
#include "tools/scenario/guest/coordinator_search.h"
#include "tools/scenario/guest/guest_plan.h"
#include "tools/scenario/guest/guest_world.h"
#include "tools/scenario/guest/transaction_pace.h"
#include "tools/scenario/language/default_timeouts.h"
#include "tools/scenario/run/cluster_kind.h"
#include "tools/scenario/run/guarantee_rounds.h"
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

std::unique_ptr<GuestWorld> make_guest_world(const RunOptions& options, const std::string& prefix,
                                             const std::function<void()>& while_waiting) {
  std::shared_ptr<World> host = options.host;
  if (host == nullptr)
    host = std::make_shared<RealWorld>(options.bootstrap,
                                       std::make_unique<client::TcpTransport>(options.transport),
                                       options.connection, while_waiting);
  return std::make_unique<GuestWorld>(
      std::move(host), options.ledger ? options.ledger : std::make_shared<GuestLedger>(prefix));
}

class VisitedKind : public ClusterKind {
 public:
  using ClusterKind::ClusterKind;

  Result<OpenedWorld> open() override {
    std::unique_ptr<GuestWorld> world = make_guest_world(options, prefix(), [this] { poll(); });
    offer_ = offer().value_or(ClusterOffer());
    world_ = world.get();
    if (options.cleans) world->remove_at_end(prefix());
    if (options.round != nullptr) choose_coordinators(*options.round);
    const bool has_faults = std::ranges::any_of(scenario.steps, [this](const Step& it) {
      return is_cluster_step(*it.verb) && it.runs_in(variant.name);
    });
    FaultTarget* faults = has_faults ? &world->enable_faults(naming_) : nullptr;
    return OpenedWorld{.world = std::move(world),
                       .description = "against " + options.bootstrap_text,
                       .name_prefix = prefix(),
                       .faults = faults,
                       .has_topics = false};
  }

  [[nodiscard]] std::vector<std::string> notes() const override {
    std::vector<std::string> lines = real_name_lines(scenario, variant, naming_);
    const TopicConfig& given = options.topic_config;
    merged_config(inherited_config(scenario, variant, given), given, "the file", &lines);
    for (const minibroker::TopicSettings& it : scenario.topics)
      merged_config(it.config, given, "topic " + it.name, &lines);
    return lines;
  }

  TopicSetup set_up(Stage& stage, bool has_topics) override {
    if (!lost_brokers_.empty())
      return {TopicSetup::Kind::failed,
              brokers_text(lost_brokers_) + " went down during the run; run it again"};
    for (const auto& [key, value] : inherited_config(scenario, variant, offer_.topic_config))
      offer_.topic_config[key] = value;
    if (options.offer) stage.fit_to(&offer_);
    stage.set_naming(naming_);
    Round* round = options.round;
    TopicWishes wishes{.refusal_wait = options.refusal_wait};
    if (round != nullptr && offer_.brokers.size() > 1) wishes.leaders = round->plan.next_duties();
    if (!has_topics) setup_ = set_up_topics(stage, scenario, offer_, wishes);
    if (options.ledger) options.ledger->take_new_topics();  // they have been awaited
    was_cut_off_ = setup_.kind == TopicSetup::Kind::unreachable;
    if (round == nullptr || setup_.kind != TopicSetup::Kind::ready) return setup_;
    round->actual.merge(setup_.leaders);
    round->state =
        round->plan.accepts(round->actual) ? Round::State::played : Round::State::drawn_again;
    if (round->state == Round::State::played) return setup_;
    world_->remove_at_end(prefix());
    return {TopicSetup::Kind::not_allowed, "the topics have leaders that this round does not need"};
  }

  void add_final_errors(const Step& step, std::vector<std::string>& errors) const override {
    if (options.offer && replica_shortage(step)) errors.emplace_back("NOT_ENOUGH_REPLICAS");
  }

  void explain(const Step& step, Answer& answer) const override {
    const std::string acl =
        missing_acl(acl_verb_of(step), answer.outcome + answer.detail, prefix());
    if (!acl.empty()) answer.detail += (answer.detail.empty() ? "" : "; ") + acl;
  }

  // A result that follows from the cluster's settings, quotas or distance is no finding.
  std::optional<std::string> excuse(const StepReport& report, Instant began,
                                    const Stage& stage) override {
    if (!options.offer) return std::nullopt;
    const Hindrances& hindrances = world_->hindrances();
    const Duration throttled =
        hindrances.throttled - std::exchange(throttled_, hindrances.throttled);
    pace_.note(*report.step, began, throttled, stage, offer_);
    if (!report.mismatch) return std::nullopt;
    const std::string& outcome = report.answer->outcome;
    was_cut_off_ = outcome == "CANNOT_CONNECT";
    if (outcome == "NOT_ENOUGH_REPLICAS") return replica_shortage(*report.step);
    if (auto reason = refused_by_compaction(*report.step, outcome, offer_)) return reason;
    // Occasional throttling does not explain a read that waits for a transaction.
    const bool is_starved =
        hindrances.withheld_in_a_row >= 10 || 2 * throttled > stage.now() - began;
    if ((outcome == "STALLED" && is_starved) || is_evicted_by_quota(outcome))
      return fmt::format(
          "quotas throttled the run for {} s, so line {} got {}; raise the user's "
          "consumer_byte_rate or producer_byte_rate",
          to_milliseconds(throttled_) / 1000, report.step->place.line, outcome);
    return pace_.overrun();
  }

  Refusal finish() override {
    may_give_way_ = false;
    if (setup_.was_refused) return Refusal::topic;
    return was_cut_off_ || has_refusing_broker() ? Refusal::connection : Refusal::none;
  }

 private:
  // A bootstrap address of a broker that is down refuses too, but hinders nothing.
  [[nodiscard]] bool has_refusing_broker() const {
    return std::ranges::any_of(offer_.brokers, [this](const auto& it) {
      return world_->was_refused_by(it.second.address);
    });
  }

  void poll() {
    if ((may_give_way_ && has_refusing_broker()) ||
        (options.is_interrupted && options.is_interrupted()))
      world_->cut_off();
    if (options.while_waiting) options.while_waiting();
  }

  void find_lost_brokers(const Round& round) {
    const auto metadata =
        run_in(*world_, world_->lookup_client().refresh_metadata(std::vector<std::string>()));
    if (!metadata) return;
    for (const int id : round.plan.next_brokers()) lost_brokers_.insert(id);
    for (const auto& it : metadata->brokers) lost_brokers_.erase(it.node_id);
  }

  void choose_coordinators(Round& round) {
    find_lost_brokers(round);
    if (!lost_brokers_.empty()) return;
    for (BrokerDuty it : round.plan.next_duties()) {
      if (it.role == BrokerRole::leader) continue;
      // After a failure the duty has no broker, and the steps show what is wrong.
      if (options.offer->brokers.size() > 1)
        static_cast<void>(
            run_in(*world_, choose_coordinator(world_->lookup_client(), it, naming_)));
      round.actual.insert(std::move(it));
    }
  }

  [[nodiscard]] std::optional<std::string> replica_shortage(const Step& step) const {
    if (auto reason = too_few_replicas(scenario, step, offer_)) return reason;
    // If the user may read min.insync.replicas, the set-up has compared it already.
    if (!setup_.lacks_replicas || offer_.shows_topic_settings) return std::nullopt;
    return "the new topics have too few replicas in sync for min.insync.replicas, because a broker "
           "is down";
  }

  [[nodiscard]] bool is_evicted_by_quota(const std::string& outcome) const {
    const auto code = protocol::parse_error_code(outcome).value_or(protocol::ErrorCode::none);
    return code != protocol::ErrorCode::none &&
           client::cause_of(code) == client::Cause::rebalanced &&
           2 * throttled_ > offer_.session_timeout.nearest(default_session_timeout);
  }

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

  GuestWorld* world_ = nullptr;  // the stage owns it
  Naming naming_{prefix()};
  ClusterOffer offer_;  // with the topic settings for this variant
  TopicSetup setup_;
  TransactionPace pace_;
  Duration throttled_{};  // up to the end of the last step
  bool was_cut_off_ = false;
  bool may_give_way_ = options.gives_way;
  std::set<int> lost_brokers_;  // that the survey found, and that this round needs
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

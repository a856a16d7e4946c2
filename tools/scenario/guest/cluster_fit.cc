#include "tools/scenario/guest/cluster_fit.h"

#include <fmt/format.h>

#include <algorithm>

#include "client/routing/problem.h"
#include "minibroker/config/config_keys.h"
#include "protocol/base/text.h"
#include "tools/scenario/guest/guest_plan.h"
#include "tools/scenario/language/cluster_settings.h"
#include "tools/scenario/language/default_timeouts.h"

namespace fencepost::scenario {

namespace {

bool is_refusal_by_setting(const std::string& outcome) {
  using enum protocol::ErrorCode;
  const auto code = protocol::parse_error_code(outcome).value_or(none);
  return code == invalid_session_timeout || code == invalid_transaction_timeout ||
         (code != none && client::cause_of(code) == client::Cause::denied);
}

// The actors' steps, without those that are there to meet a limit or an ACL.
std::vector<const Step*> steps_to_fit(const Scenario& scenario, const Variant& variant) {
  std::vector<const Step*> steps;
  std::set<std::string> refused_later;
  for (const Step& step : scenario.steps) {
    if (!step.runs_in(variant.name)) continue;
    const Outcome* expected = step.expect ? step.expect->in(variant.name) : nullptr;
    if (expected == nullptr || std::ranges::none_of(expected->errors, is_refusal_by_setting)) {
      if (!step.actor.empty()) steps.push_back(&step);
    } else if (const auto name = step.arguments.text("name")) {
      refused_later.insert(*name);
    }
  }
  std::erase_if(steps, [&](const Step* it) {
    return refused_later.contains(it->as.value_or(it->hold.value_or("")));
  });
  return steps;
}

// A coordinator ignores the timeout of a two-phase transaction.
std::optional<Duration> named_transaction_timeout(const Step& step) {
  if (step.arguments.boolean("enable_2pc").value_or(false)) return std::nullopt;
  return step.arguments.duration("transaction_timeout");
}

std::optional<std::string> exceeded_timeout(const Step& step, const ClusterOffer& offer) {
  const auto text = [&step](const char* argument, Duration wanted, const char* key,
                            Duration limit) {
    return fmt::format("line {} needs a {} of {} ms, and the cluster has {}={}", step.place.line,
                       argument, to_milliseconds(wanted), key, to_milliseconds(limit));
  };
  const TimeoutLimits& transactions = offer.transaction_timeout;
  if (const auto it = named_transaction_timeout(step); it && transactions.nearest(*it) != *it)
    return text("transaction_timeout", *it,
                *it > transactions.max ? "transaction.max.timeout.ms" : "a minimum in ms",
                transactions.nearest(*it));
  const TimeoutLimits& sessions = offer.session_timeout;
  if (const auto it = step.arguments.duration("session_timeout");
      it && sessions.nearest(*it) != *it)
    return text(
        "session_timeout", *it,
        *it > sessions.max ? "group.max.session.timeout.ms" : "group.min.session.timeout.ms",
        sessions.nearest(*it));
  return std::nullopt;
}

}  // namespace

void add_wishes(const Scenario& scenario, const Variant& variant, ClusterWishes& wishes) {
  for (const auto& [name, value] : cluster_settings(scenario, variant, {}, {}).broker_config)
    if (std::ranges::count(wishes.settings, name) == 0) wishes.settings.push_back(name);
  wishes.creates_topics |= !scenario.topics.empty();
  if (scenario.guarantee)
    for (const BrokerDuty& it : duties_in(scenario, variant).duties) {
      wishes.places_transactions |= it.role == BrokerRole::transaction_coordinator;
      wishes.places_groups |= it.role == BrokerRole::group_coordinator;
    }
  for (const Step* step : steps_to_fit(scenario, variant)) {
    const Verb verb = step->verb->id;
    const Arguments& arguments = step->arguments;
    wishes.creates_topics |= verb == Verb::create_topics;
    if (const auto timeout = named_transaction_timeout(*step))
      wishes.transaction_timeouts.insert(*timeout);
    if (verb == Verb::start ||
        (verb == Verb::init_producer_id && arguments.text("transactional_id")))
      wishes.transaction_timeouts.insert(default_transaction_timeout);
    if (step->verb->find_argument("session_timeout") != nullptr)
      wishes.session_timeouts.insert(arguments.duration("session_timeout")
                                         .value_or(verb == Verb::start
                                                       ? default_processor_session_timeout
                                                       : default_session_timeout));
  }
}

std::optional<std::string> exceeded_limit(const Scenario& scenario, const Variant& variant,
                                          const ClusterOffer& offer) {
  for (const minibroker::TopicSettings& it : scenario.topics)
    if (it.replication_factor > std::ssize(offer.brokers) &&
        it.replication_factor > offer.replication_factor)
      return fmt::format(
          "the replication_factor of topic {} needs {} brokers, and the cluster has {}", it.name,
          it.replication_factor, offer.brokers.size());
  for (const Step* step : steps_to_fit(scenario, variant)) {
    if (auto reason = exceeded_timeout(*step, offer)) return reason;
    if (step->verb->id == Verb::start && !offer.shows_topic_settings && offer.obstacles.empty())
      return fmt::format("the Processor of line {} needs the ACL DESCRIBE_CONFIGS on Topic",
                         step->place.line);
  }
  return std::nullopt;
}

TopicConfig inherited_config(const Scenario& scenario, const Variant& variant,
                             const TopicConfig& given) {
  const minibroker::ClusterSettings wanted = cluster_settings(scenario, variant, {}, {});
  TopicConfig config;
  for (const auto& [name, value] : given) {
    const auto* key =
        minibroker::find_config_key(minibroker::topic_config_keys(), name, wanted.era);
    if (key == nullptr) continue;
    const auto at = wanted.broker_config.find(std::string(key->broker_key));
    if (at != wanted.broker_config.end()) config[name] = at->second;
  }
  return config;
}

std::optional<std::string> refused_by_compaction(const Step& step, const std::string& outcome,
                                                 const ClusterOffer& offer) {
  const std::vector<KeyValue> records = step.arguments.records("records");
  const bool lacks_key =
      records.empty() ? !step.arguments.text("key")
                      : std::ranges::any_of(records, [](const KeyValue& it) { return !it.key; });
  const bool is_refused =
      (step.verb->id == Verb::delete_records && outcome == "POLICY_VIOLATION") ||
      (step.verb->id == Verb::produce && lacks_key && outcome == "INVALID_RECORD");
  if (!offer.compacts || !is_refused) return std::nullopt;
  return fmt::format(
      "line {} needs cleanup.policy=delete, but --topic-config or the cluster's policy demands "
      "compaction",
      step.place.line);
}

std::vector<client::NewTopic> fitted_topics(const Scenario& scenario, const ClusterOffer& offer) {
  std::vector<client::NewTopic> topics;
  for (const minibroker::TopicSettings& it : scenario.topics) {
    // Guarantees are about replicated topics. Other files stay as close to the simulation as they
    // can.
    int replicas = scenario.guarantee ? offer.replication_factor : offer.fewest_replicas();
    if (const auto own = it.config.find("min.insync.replicas");
        own != it.config.end() && replicas > 0)
      replicas = std::max(replicas, std::min(parse_number<int>(own->second).value_or(1),
                                             static_cast<int>(offer.brokers.size())));
    if (scenario.topics_with_replication_factor.contains(it.name)) replicas = it.replication_factor;
    topics.push_back({it.name, it.partition_count, static_cast<std::int16_t>(replicas),
                      merged_config(it.config, offer.topic_config, it.name)});
  }
  return topics;
}

std::optional<std::string> too_few_replicas(const Scenario& scenario, const Step& step,
                                            const ClusterOffer& offer) {
  for (const TopicPartition& partition : step.arguments.partitions("to")) {
    if (!scenario.topics_with_replication_factor.contains(partition.topic)) continue;
    const auto topic =
        std::ranges::find(scenario.topics, partition.topic, &minibroker::TopicSettings::name);
    if (!topic->config.contains("min.insync.replicas") &&
        topic->replication_factor < offer.min_insync_replicas.value_or(offer.replication_factor))
      return fmt::format(
          "topic {} has replication_factor {}, which is too few for the cluster's "
          "min.insync.replicas; leave replication_factor out",
          topic->name, topic->replication_factor);
  }
  return std::nullopt;
}

}  // namespace fencepost::scenario

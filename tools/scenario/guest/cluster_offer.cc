#include "tools/scenario/guest/cluster_offer.h"

#include <fmt/format.h>

#include "tools/scenario/language/cluster_settings.h"
#include "tools/scenario/language/feature_levels.h"
#include "tools/scenario/language/request/request_fields.h"

namespace fencepost::scenario {

namespace {

int offered_level(const BrokerOffer& broker, std::string_view name, int otherwise) {
  const auto at = broker.levels.find(std::string(name));
  return at == broker.levels.end() ? otherwise : at->second;
}

// Brokers do not name their release, but no two releases have the same API versions. An API that
// only one side has says nothing, because settings hide some.
std::optional<std::string> release_difference(const minibroker::Era& era,
                                              const BrokerOffer& broker) {
  for (const protocol::Api& api : protocol::apis()) {
    const int wanted = era.versions_of(api.key).last;
    const int offered = offered_level(broker, api.name, wanted);
    if (wanted >= 0 && offered != wanted && offered != era.versions_of(api.key, true).last)
      return fmt::format("it needs Kafka {}, which has {} v{}, and the cluster has v{}", era.name,
                         api.name, wanted, offered);
  }
  return std::nullopt;
}

std::optional<std::string> broker_difference(const Scenario& scenario, const Variant& variant,
                                             const minibroker::ClusterSettings& wanted,
                                             const BrokerOffer& broker) {
  const bool names_release = variant.as_version || scenario.as_version;
  if (names_release)
    if (auto difference = release_difference(wanted.era, broker)) return difference;
  for (const minibroker::Feature& it : wanted.era.features()) {
    const std::string key = std::string(feature_prefix).append(it.name);
    // An upgraded cluster keeps the older protocols until its operator raises these levels.
    const bool is_implied =
        names_release && (it.name == "transaction.version" || it.name == "group.version");
    if (!is_implied && !scenario.settings.contains(key) && !variant.settings.contains(key))
      continue;
    if (const int level = offered_level(broker, it.name, 0); level != it.level)
      return fmt::format("it needs {} {}, and the cluster has {}", it.name, it.level, level);
  }
  for (const auto& [name, value] : wanted.broker_config) {
    const auto at = broker.settings.find(name);
    if (at == broker.settings.end())
      return fmt::format(
          "it needs {}={}, which the brokers do not show (reading it needs DESCRIBE_CONFIGS on "
          "Cluster)",
          name, value);
    if (at->second != value)
      return fmt::format("it needs {}={}, and the cluster has {}", name, value, at->second);
  }
  return std::nullopt;
}

// The fields of a `request` may say anything about brokers and replicas, if its API is about them.
bool depends_on_size(const Step& step, const Variant& variant, int brokers) {
  const Outcome* expected = step.expect ? step.expect->in(variant.name) : nullptr;
  if (expected == nullptr) return false;
  using enum ApiKey;
  if (step.verb->is_request())
    for (const ApiKey it :
         {metadata, describe_cluster, describe_topic_partitions, describe_quorum, describe_log_dirs,
          find_coordinator, create_topics, create_partitions, alter_partition_reassignments})
      if (requested_api(step).key == it) return true;
  return expected->values.find("brokers") != nullptr || expected->values.find("node") != nullptr ||
         step.arguments.integer("replication_factor") > brokers;
}

}  // namespace

ClusterOffer simulated_offer(const minibroker::ClusterSettings& settings) {
  BrokerOffer broker{{}, settings.broker_config};
  const auto unstable = broker.settings.find("unstable.api.versions.enable");
  const bool has_unstable = unstable != broker.settings.end() && unstable->second == "true";
  for (const protocol::Api& api : protocol::apis())
    if (const auto it = settings.era.versions_of(api.key, has_unstable); !it.is_empty())
      broker.levels[std::string(api.name)] = it.last;
  for (const minibroker::Feature& it : settings.era.features())
    broker.levels[std::string(it.name)] = it.level;
  ClusterOffer offer;
  for (int id = 1; id <= settings.broker_count; ++id) offer.brokers[id] = broker;
  return offer;
}

std::optional<std::string> unmet_need(const Scenario& scenario, const Variant& variant,
                                      const ClusterOffer& offer) {
  std::map<std::string, int> needs = variant.needs;
  if (scenario.guarantee)
    for (const Step& step : scenario.steps)
      if (step.verb->api && step.runs_in(variant.name))
        needs.emplace(protocol::to_string(*step.verb->api), 0);
  for (const auto& [name, level] : needs) {
    const bool is_api = protocol::find_api(name) != nullptr;
    std::vector<int> lacking;
    for (const auto& [id, broker] : offer.brokers)
      if (offered_level(broker, name, is_api ? -1 : 0) < level) lacking.push_back(id);
    if (lacking.empty()) continue;
    std::string text = "it needs " + name;
    if (level > 0) text += fmt::format(" {}{}", is_api ? "v" : "", level);
    if (lacking.size() < offer.brokers.size())
      return text + ", which is missing on " + brokers_text({lacking.begin(), lacking.end()});
    if (name == "transaction.version" && offer.brokers.begin()->second.hides_transaction_version)
      text += ", whose API versions the brokers or a proxy do not offer";
    return text;
  }
  return std::nullopt;
}

std::optional<std::string> cluster_difference(const Scenario& scenario, const Variant& variant,
                                              const ClusterOffer& offer) {
  const minibroker::ClusterSettings wanted = cluster_settings(scenario, variant, {}, {});
  if (variant.brokers || scenario.brokers != 1) {
    const int count = wanted.broker_count;
    if (std::ssize(offer.brokers) < count)
      return fmt::format("it needs {} broker{}, and the cluster has {}", count,
                         count == 1 ? "" : "s", offer.brokers.size());
    const bool has_same_ids = std::ssize(offer.brokers) == count &&
                              offer.brokers.begin()->first == 1 &&
                              offer.brokers.rbegin()->first == count;
    for (const Step& it : scenario.steps) {
      if (has_same_ids || !it.runs_in(variant.name)) continue;
      if (it.arguments.has("broker") || it.arguments.has("replicas") || it.request.broker)
        return fmt::format("line {} needs exactly the broker ids 1 to {}", it.place.line, count);
      if (std::ssize(offer.brokers) > count && depends_on_size(it, variant, count))
        return fmt::format("line {} depends on brokers: {}, and the cluster has {}", it.place.line,
                           count, offer.brokers.size());
    }
  }
  for (const auto& [id, broker] : offer.brokers)
    if (auto difference = broker_difference(scenario, variant, wanted, broker)) return difference;
  return std::nullopt;
}

}  // namespace fencepost::scenario

#include "tools/scenario/kafka/cluster_plan.h"
#include <algorithm>
#include <set>
#include "minibroker/base/internal_topics.h"
#include "tools/scenario/language/cluster_settings.h"
#include "tools/scenario/verbs/cluster_steps.h"

namespace fencepost::kafka {

namespace {

using scenario::Step;

// In the arguments or the expected values.
bool mentions(const Step& step, const std::string& variant, std::string_view word) {
  std::string text = to_string(step.written);
  if (const scenario::Outcome* expected = step.expect ? step.expect->in(variant) : nullptr)
    text += to_string(expected->values);
  return text.find(word) != std::string::npos;
}

// A list of the harmless APIs, so that a new verb gets a fresh cluster.
bool stays_within_own_names(const Step& step) {
  using enum protocol::ApiKey;
  static const std::set<protocol::ApiKey> harmless{init_producer_id,
                                                   add_partitions_to_txn,
                                                   produce,
                                                   add_offsets_to_txn,
                                                   txn_offset_commit,
                                                   end_txn,
                                                   find_coordinator,
                                                   join_group,
                                                   sync_group,
                                                   heartbeat,
                                                   leave_group,
                                                   offset_commit,
                                                   offset_fetch,
                                                   offset_delete,
                                                   describe_groups,
                                                   list_offsets,
                                                   fetch,
                                                   describe_transactions,
                                                   describe_producers,
                                                   delete_records,
                                                   offset_for_leader_epoch,
                                                   consumer_group_heartbeat,
                                                   consumer_group_describe};
  return step.verb->api ? harmless.contains(*step.verb->api) : !is_cluster_step(*step.verb);
}

bool fails_a_node(const Step& step) {
  using scenario::Effect;
  const Effect effect = step.verb->effect;
  return effect == Effect::broker_down || effect == Effect::planned_crash ||
         effect == Effect::links;
}

// A coordinator is broker `hash % partitions % brokers`. Where the number of brokers divides the
// number of partitions, one partition per broker gives the same coordinators and starts faster.
void plan_internal_topics(const minibroker::ClusterSettings& settings, bool are_named,
                          ClusterPlan& plan) {
  const int brokers = settings.broker_count;
  const auto set = [&plan](const std::string& key, int value) {
    plan.shape.settings[key] = std::to_string(value);
    return value;
  };
  const auto topic = [&](const char* name, const std::string& prefix, int partitions, int replicas,
                         int segment_bytes) {
    const std::string key = prefix + ".num.partitions";
    if (!are_named && !settings.broker_config.contains(key) && partitions % brokers == 0)
      partitions = brokers;
    return minibroker::TopicSettings{
        name,
        set(key, partitions),
        set(prefix + ".replication.factor", replicas),
        {{"cleanup.policy", "compact"}, {"segment.bytes", std::to_string(segment_bytes)}}};
  };
  plan.offsets_topic = topic(
      minibroker::consumer_offsets_topic, "offsets.topic", settings.offsets_topic_num_partitions,
      settings.offsets_topic_replication_factor, settings.offsets_topic_segment_bytes);
  plan.transaction_topic = topic(minibroker::transaction_state_topic, "transaction.state.log",
                                 settings.transaction_state_log_num_partitions,
                                 settings.transaction_state_log_replication_factor,
                                 settings.transaction_state_log_segment_bytes);
  const int in_sync_min =
      set("transaction.state.log.min.isr", settings.transaction_state_log_min_isr);
  plan.transaction_topic.config["min.insync.replicas"] = std::to_string(in_sync_min);
  plan.transaction_topic.config["unclean.leader.election.enable"] = "false";
  // Kafka creates and places this one when a share group needs it.
  topic(minibroker::share_group_state_topic, "share.coordinator.state.topic",
        settings.share_state_topic_num_partitions, settings.share_state_topic_replication_factor,
        settings.share_state_topic_segment_bytes);
  set("share.coordinator.state.topic.min.isr", settings.share_state_topic_min_isr);
}

std::vector<std::string> features_of(const scenario::Scenario& scenario,
                                     const scenario::Variant& variant) {
  constexpr std::string_view prefix = "simulated.feature.";
  Properties settings = variant.settings;
  settings.insert(scenario.settings.begin(), scenario.settings.end());
  std::vector<std::string> features;
  for (const auto& [key, level] : settings)
    if (key.starts_with(prefix)) features.push_back(key.substr(prefix.size()) + "=" + level);
  return features;
}

// When the broker syncs is known only if it never does, or after every write.
bool has_unknown_syncs(const scenario::Scenario& scenario, const scenario::Variant& variant) {
  const auto is_periodic = [](const Properties& config, const char* key) {
    return config.contains(key) && config.at(key) != "1";
  };
  return is_periodic(scenario.settings, broker_flush_key) ||
         is_periodic(variant.settings, broker_flush_key) ||
         std::ranges::any_of(
             scenario.topics,
             [&](const auto& it) { return is_periodic(it.config, topic_flush_key); }) ||
         std::ranges::any_of(scenario.steps, [&](const Step& it) {
           return it.verb->api && mentions(it, variant.name, "flush.");
         });
}

}  // namespace

ClusterPlan plan_cluster(const scenario::Scenario& scenario, const scenario::Variant& variant) {
  const minibroker::ClusterSettings settings = cluster_settings(scenario, variant, {}, {});
  ClusterPlan plan;
  plan.shape.brokers = settings.broker_count;
  plan.shape.settings = settings.broker_config;
  plan.shape.features = features_of(scenario, variant);
  plan.topics = settings.topics;
  plan.session_timeout = settings.broker_session_timeout;
  bool names_internal_topics = false;
  bool is_contained = true;
  for (const Step& step : scenario.steps) {
    if (!step.runs_in(variant.name)) continue;
    plan.shape.has_separate_controller |= fails_a_node(step);
    for (const char* spelling : {"producer_id", "producerId", "ProducerId"})
      plan.names_producer_ids |= mentions(step, variant.name, spelling);
    names_internal_topics |= mentions(step, variant.name, "__");
    is_contained &= stays_within_own_names(step);
    // Within a session, a Fetch request does not name its topics.
    const protocol::Api* api = protocol::find_api(step.arguments.text("api").value_or(""));
    if (api != nullptr && api->key == protocol::ApiKey::fetch && step.arguments.has("topic"))
      plan.shape.settings.emplace("max.incremental.fetch.session.cache.slots", "0");
  }
  // With several brokers, a prefix would move the coordinators.
  plan.can_share_cluster =
      is_contained && plan.shape.brokers == 1 && !plan.names_producer_ids && !names_internal_topics;
  plan_internal_topics(settings, names_internal_topics, plan);
  return plan;
}

std::optional<std::string> unsupported_step(const scenario::Scenario& scenario,
                                            const scenario::Variant& variant,
                                            const Distribution& distribution) {
  const bool are_syncs_unknown = has_unknown_syncs(scenario, variant);
  for (const Step& step : scenario.steps) {
    if (!step.runs_in(variant.name) || !is_cluster_step(*step.verb)) continue;
    const std::string line = "line " + std::to_string(step.place.line) + ": ";
    if (const auto point = step.arguments.text("point"); point && *point != "before_markers")
      return line + "only the simulation can crash a broker at " + *point;
    if (step.arguments.integer("skip").value_or(0) > 0)
      return line + "only the simulation can count cut points";
    if (are_syncs_unknown && step.arguments.text("unsynced") == "lost")
      return line + "only the simulation knows which data these flush settings have synced";
    if (distribution.needs_zookeeper() && step.arguments.has("between") &&
        mentions(step, variant.name, "controller"))
      return line + "Kafka " + distribution.version + " has no separate controller to cut off";
  }
  return std::nullopt;
}

}  // namespace fencepost::kafka

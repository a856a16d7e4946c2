// The table of configuration keys. To make a setting configurable, add one line to it, in the order
// of the names.
#include "minibroker/config/configuration.h"

#include <algorithm>
#include <limits>
#include <optional>
#include <vector>

#include "minibroker/config/config_keys.h"
#include "minibroker/config/group_settings.h"
#include "minibroker/config/security_configuration.h"
#include "protocol/base/nearest.h"
#include "protocol/base/text.h"

namespace fencepost::minibroker {

namespace {

constexpr std::int64_t int_max = std::numeric_limits<std::int32_t>::max();
constexpr std::int64_t day_ms = std::int64_t{24} * 60 * 60 * 1000;
constexpr std::int64_t century_minutes = std::int64_t{100} * 365 * 24 * 60;

using S = ClusterSettings;

bool is_migration_policy(std::string_view value) {
  return minibroker::migration_policy(value).has_value();
}

bool are_assignors(std::string_view value) {
  return value == "uniform,range" || value == "range,uniform" || value == "uniform" ||
         value == "range";
}

// clang-format off
constexpr ConfigurationKey keys[] = {
    {"add.partitions.to.txn.retry.backoff.max.ms", &S::add_partitions_to_txn_retry_backoff_max, 0, int_max},
    {"add.partitions.to.txn.retry.backoff.ms", &S::add_partitions_to_txn_retry_backoff, 1, int_max},
    {"allow.everyone.if.no.acl.found", &allow_everyone_setting},
    {"authorizer.class.name", &authorizer_setting},
    {"auto.create.topics.enable", &S::auto_create_topics_enable},
    {"auto.leader.rebalance.enable", &S::auto_leader_rebalance_enable},
    {"broker.session.timeout.ms", &S::broker_session_timeout, 1, int_max},
    {"connections.max.idle.ms", &S::connections_max_idle, 1, 365 * day_ms},
    {"connections.max.reauth.ms", &max_reauth_setting},
    {"controller.quota.window.num", &S::controller_quota_window_num, 1, int_max},
    {"controller.quota.window.size.seconds", &S::controller_quota_window_size_seconds, 1, int_max},
    {"default.replication.factor", &S::default_replication_factor, 1, 32767},
    {"fetch.max.bytes", &S::fetch_max_bytes, 1024, int_max},
    {"group.consumer.assignment.interval.ms", &S::group_consumer_assignment_interval, 0, int_max},
    {"group.consumer.assignors", TextSetting{&S::group_consumer_assignors, are_assignors,
     "uniform, range, or both with a comma, the default first"}},
    {"group.consumer.heartbeat.interval.ms", &S::group_consumer_heartbeat_interval, 1, int_max},
    {"group.consumer.max.size", &S::group_consumer_max_size, 1, int_max},
    {"group.consumer.migration.policy", TextSetting{&S::group_consumer_migration_policy,
     is_migration_policy, "bidirectional, upgrade, downgrade or disabled"}},
    {"group.consumer.regex.refresh.interval.ms", &S::group_consumer_regex_refresh_interval, 10000, int_max},
    {"group.consumer.session.timeout.ms", &S::group_consumer_session_timeout, 1, int_max},
    {"group.initial.rebalance.delay.ms", &S::group_initial_rebalance_delay, 0, int_max},
    {"group.max.session.timeout.ms", &S::group_max_session_timeout, 0, int_max},
    {"group.max.size", &S::group_max_size, 1, int_max},
    {"group.min.session.timeout.ms", &S::group_min_session_timeout, 0, int_max},
    {"leader.imbalance.check.interval.seconds", &S::leader_imbalance_check_interval_seconds, 1, int_max},
    {"log.cleaner.backoff.ms", &S::log_cleaner_backoff, 1, int_max},
    {"log.initial.task.delay.ms", &S::log_initial_task_delay, 0, int_max},
    {"log.retention.check.interval.ms", &S::log_retention_check_interval, 1, int_max},
    {"max.connections", &S::max_connections, 0, int_max},
    {"max.connections.per.ip", &S::max_connections_per_ip, 0, int_max},
    {"max.incremental.fetch.session.cache.slots", &S::max_incremental_fetch_session_cache_slots, 0, int_max},
    {"message.max.bytes", &S::message_max_bytes, 0, int_max},
    {"metadata.log.max.record.bytes.between.snapshots", &S::metadata_log_max_record_bytes_between_snapshots, 1, std::numeric_limits<std::int64_t>::max()},
    {"metadata.log.max.snapshot.interval.ms", &S::metadata_log_max_snapshot_interval, 0, 365 * day_ms},
    {"min.insync.replicas", &S::min_insync_replicas, 1, int_max},
    {"num.partitions", &S::num_partitions, 1, topic_partitions_max},
    {"offset.metadata.max.bytes", &S::offset_metadata_max_bytes, 0, int_max},
    {"offsets.commit.timeout.ms", &S::offsets_commit_timeout, 1, int_max},
    {"offsets.retention.check.interval.ms", &S::offsets_retention_check_interval, 1, int_max},
    {"offsets.retention.minutes", &S::offsets_retention_minutes, 1, century_minutes},
    {"offsets.topic.num.partitions", &S::offsets_topic_num_partitions, 1, topic_partitions_max},
    {"offsets.topic.replication.factor", &S::offsets_topic_replication_factor, 1, 32767},
    {"offsets.topic.segment.bytes", &S::offsets_topic_segment_bytes, 1, int_max},
    {"producer.id.expiration.check.interval.ms", &S::producer_id_expiration_check_interval, 1, int_max},
    {"producer.id.expiration.ms", &S::producer_id_expiration, 1, int_max},
    {"queued.max.request.bytes", &S::queued_max_request_bytes, -1, std::numeric_limits<std::int64_t>::max()},
    {"quota.window.num", &S::quota_window_num, 1, int_max},
    {"quota.window.size.seconds", &S::quota_window_size_seconds, 1, int_max},
    {"replica.fetch.backoff.ms", &S::replica_fetch_backoff, 0, int_max},
    {"replica.fetch.wait.max.ms", &S::replica_fetch_wait_max, 0, int_max},
    {"replica.lag.time.max.ms", &S::replica_lag_time_max, 1, int_max},
    {"request.timeout.ms", &S::request_timeout, 1, int_max},
    {"sasl.enabled.mechanisms", &mechanisms_setting},
    {"sasl.server.max.receive.size", &S::sasl_server_max_receive_size, 1, int_max},
    {"share.coordinator.state.topic.min.isr", &S::share_state_topic_min_isr, 1, 32767},
    {"share.coordinator.state.topic.num.partitions", &S::share_state_topic_num_partitions, 1, topic_partitions_max},
    {"share.coordinator.state.topic.replication.factor", &S::share_state_topic_replication_factor, 1, 32767},
    {"share.coordinator.state.topic.segment.bytes", &S::share_state_topic_segment_bytes, 1, int_max},
    {"share.coordinator.write.timeout.ms", &S::share_coordinator_write_timeout, 1, int_max},
    {"socket.request.max.bytes", &S::socket_request_max_bytes, 1, int_max},
    {"super.users", &super_users_setting},
    {"transaction.abort.timed.out.transaction.cleanup.interval.ms",
     &S::transaction_abort_timed_out_transaction_cleanup_interval, 1, int_max},
    {"transaction.max.timeout.ms", &S::transaction_max_timeout, 1, int_max},
    {"transaction.partition.verification.enable",
     EraSwitches{&Era::verifies_partitions, &Era::verifies_offset_commits}},
    {"transaction.remove.expired.transaction.cleanup.interval.ms",
     &S::transaction_remove_expired_transaction_cleanup_interval, 1, int_max},
    {"transaction.state.log.min.isr", &S::transaction_state_log_min_isr, 1, int_max},
    {"transaction.state.log.num.partitions", &S::transaction_state_log_num_partitions, 1, topic_partitions_max},
    {"transaction.state.log.replication.factor", &S::transaction_state_log_replication_factor, 1, 32767},
    {"transaction.state.log.segment.bytes", &S::transaction_state_log_segment_bytes, 1, int_max},
    {"transaction.two.phase.commit.enable", &S::transaction_two_phase_commit_enable},
    {"transactional.id.expiration.ms", &S::transactional_id_expiration, 1, int_max},
    {"unclean.leader.election.enable", &S::unclean_leader_election_enable},
    {"unstable.api.versions.enable", &S::unstable_api_versions_enable},
};
// clang-format on

// Not in the table: read as they were given, where they matter.
constexpr std::string_view read_in_place[] = {
    "broker.rack",
    "delete.topic.enable",
    "errors.deadletterqueue.auto.create.topics.enable",
    "errors.deadletterqueue.topic.name.prefix",
    "group.consumer.max.assignment.interval.ms",
    "group.consumer.max.heartbeat.interval.ms",
    "group.consumer.max.session.timeout.ms",
    "group.consumer.min.assignment.interval.ms",
    "group.consumer.min.heartbeat.interval.ms",
    "group.consumer.min.session.timeout.ms",
    "log.retention.hours",
    "log.retention.minutes",
    "log.roll.hours",
    "replica.selector.class",
};

const ConfigurationKey* find_key(std::string_view name) {
  for (const ConfigurationKey& key : keys) {
    if (key.name == name) return &key;
  }
  return nullptr;
}

std::vector<std::string_view> key_names() {
  std::vector<std::string_view> names;
  for (const ConfigKey& key : broker_config_keys()) names.push_back(key.name);
  return names;
}

// Reads the value for one kind of target and stores it; false when it is not of that kind.
struct Assign {
  const ConfigurationKey& key;
  ClusterSettings& settings;
  std::string_view value;

  std::optional<std::int64_t> number() const {
    const std::optional<std::int64_t> number = parse_number<std::int64_t>(value);
    if (!number || *number < key.min || *number > key.max) return std::nullopt;
    return number;
  }

  bool operator()(int ClusterSettings::*member) const {
    const std::optional<std::int64_t> it = number();
    if (it) settings.*member = static_cast<int>(*it);
    return it.has_value();
  }
  bool operator()(Duration ClusterSettings::*member) const {
    const std::optional<std::int64_t> it = number();
    if (it) settings.*member = milliseconds(*it);
    return it.has_value();
  }
  bool operator()(bool ClusterSettings::*member) const {
    const std::optional<bool> it = parse_boolean(value);
    if (it) settings.*member = *it;
    return it.has_value();
  }
  bool operator()(const TextSetting& setting) const {
    if (!setting.is_valid(value)) return false;
    settings.*setting.member = value;
    return true;
  }
  bool operator()(std::int64_t ClusterSettings::*member) const {
    const std::optional<std::int64_t> it = number();
    if (it) settings.*member = *it;
    return it.has_value();
  }
  bool operator()(const ParsedSetting* setting) const { return setting->set(settings, value); }
  bool operator()(const EraSwitches& members) const {
    const std::optional<bool> it = parse_boolean(value);
    const std::optional<Era> era = find_era(settings.era.name);
    if (!it || !era) return false;
    for (bool Era::*member : members) settings.era.*member = (*era).*member && *it;
    return true;
  }
};

struct Print {
  const ClusterSettings& settings;

  std::string operator()(int ClusterSettings::*member) const {
    return std::to_string(settings.*member);
  }
  std::string operator()(std::int64_t ClusterSettings::*member) const {
    return std::to_string(settings.*member);
  }
  std::string operator()(const ParsedSetting* setting) const { return setting->get(settings); }
  std::string operator()(Duration ClusterSettings::*member) const {
    return std::to_string(to_milliseconds(settings.*member));
  }
  std::string operator()(bool ClusterSettings::*member) const {
    return settings.*member ? "true" : "false";
  }
  std::string operator()(const TextSetting& setting) const { return settings.*setting.member; }
  std::string operator()(const EraSwitches& members) const {
    return settings.era.*members.front() ? "true" : "false";
  }
};

}  // namespace

namespace {

std::string wanted(const ConfigKey& key) {
  switch (key.type) {
    case ConfigType::boolean:
      return "true or false";
    case ConfigType::short_integer:
    case ConfigType::integer:
    case ConfigType::long_integer:
    case ConfigType::floating: {
      std::string text = key.type == ConfigType::floating ? "a number" : "an integer";
      if (key.min != std::numeric_limits<std::int64_t>::min())
        text += " of at least " + std::to_string(key.min);
      if (key.max != std::numeric_limits<std::int64_t>::max())
        text += " and at most " + std::to_string(key.max);
      return text;
    }
    case ConfigType::string:
    case ConfigType::list:
    case ConfigType::class_name:
    case ConfigType::password:
      return "one of the values that Kafka documents for it";
  }
  return "another value";
}

}  // namespace

std::span<const ConfigurationKey> configuration_keys() {
  return keys;
}

std::string value_of(const ConfigurationKey& key, const ClusterSettings& settings) {
  return std::visit(Print{settings}, key.target);
}

std::string wanted(const ConfigurationKey& key) {
  const bool is_duration = std::holds_alternative<Duration ClusterSettings::*>(key.target);
  if (const auto* setting = std::get_if<const ParsedSetting*>(&key.target))
    return (*setting)->wanted;
  if (is_duration || std::holds_alternative<std::int64_t ClusterSettings::*>(key.target) ||
      std::holds_alternative<int ClusterSettings::*>(key.target)) {
    return std::string(is_duration ? "milliseconds" : "an integer") + " from " +
           std::to_string(key.min) + " to " + std::to_string(key.max);
  }
  if (const auto* text = std::get_if<TextSetting>(&key.target)) return std::string(text->wanted);
  return "true or false";
}

bool takes_effect(std::string_view name) {
  // share_settings.cc reads these, and handlers/alter_configs.cc their limits.
  if (name.starts_with("group.share.") && name != "group.share.assignors")
    return std::ranges::count(broker_config_keys(), name, &ConfigKey::name) > 0;
  const auto gives_default = [name](const ConfigKey& key) { return key.broker_key == name; };
  return find_key(name) != nullptr || std::ranges::any_of(topic_config_keys(), gives_default) ||
         std::ranges::find(read_in_place, name) != std::end(read_in_place);
}

Result<void> configure(ClusterSettings& settings, std::string_view name, std::string_view value) {
  const ConfigKey* known = find_config_key(broker_config_keys(), name, settings.era);
  const ConfigurationKey* key = find_key(name);
  if (key == nullptr && known == nullptr) {
    if (std::ranges::count(key_names(), name) > 0)
      return invalid_argument("Kafka " + settings.era.name + " has no broker configuration key '" +
                              std::string(name) + "'; it belongs to other releases");
    return invalid_argument("unknown broker configuration key '" + std::string(name) + "'" +
                            did_you_mean(name, key_names()));
  }
  const bool is_good = key != nullptr ? std::visit(Assign{*key, settings, value}, key->target)
                                      : !config_value_problem(*known, value);
  if (!is_good) {
    return invalid_argument(std::string(name) + " has to be " +
                            (key != nullptr ? wanted(*key) : wanted(*known)) + ", not '" +
                            std::string(value) + "'");
  }
  settings.broker_config[std::string(name)] =
      known == nullptr ? std::string(value) : canonical_config_value(*known, value);
  return {};
}

Result<void> configure(ClusterSettings& settings, std::string_view assignment) {
  const std::size_t equals = assignment.find('=');
  if (equals == std::string_view::npos) {
    return invalid_argument("'" + std::string(assignment) + "' is not of the form key=value");
  }
  return configure(settings, assignment.substr(0, equals), assignment.substr(equals + 1));
}

Result<void> set_feature(ClusterSettings& settings, std::string_view assignment) {
  const std::size_t equals = assignment.find('=');
  const std::string_view name = assignment.substr(0, equals);
  const std::string_view level =
      equals == std::string_view::npos ? std::string_view() : assignment.substr(equals + 1);
  const std::vector<Feature> features = settings.era.features();
  const auto feature = std::ranges::find(features, name, &Feature::name);
  if (feature == features.end()) {
    std::string known;
    for (const Feature& it : features) known += (known.empty() ? "" : ", ") + std::string(it.name);
    return invalid_argument("a " + settings.era.name + " cluster has no feature '" +
                            std::string(name) + "'" + (known.empty() ? "" : "; it has " + known));
  }
  const std::optional<std::int64_t> number = parse_number<std::int64_t>(level);
  const bool is_level = number && *number >= feature->level_min && *number <= feature->level_max &&
                        settings.era.set_feature_level(name, static_cast<std::int16_t>(*number));
  if (is_level) return {};
  return invalid_argument(std::string(name) + " of a " + settings.era.name + " cluster can be " +
                          std::to_string(feature->level_min) + " to " +
                          std::to_string(feature->level_max) + ", not '" + std::string(level) +
                          "'");
}

}  // namespace fencepost::minibroker

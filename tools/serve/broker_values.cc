#include "tools/serve/broker_values.h"

#include <algorithm>
#include <array>
#include <limits>
#include <optional>
#include <vector>

#include "minibroker/behaviours.h"
#include "minibroker/config/config_keys.h"
#include "minibroker/config/configuration.h"
#include "protocol/base/text.h"

namespace fencepost::tools {

namespace {

using minibroker::ConfigKey;

// The keys that DescribeConfigs does not list here: internal ones, and those that Kafka 4.4 no
// longer has. tests/data/release-settings.tsv.gz has the keys of every release.
constexpr std::array unlisted_broker_keys{
    "advertised.host.name",
    "advertised.port",
    "alter.config.policy.kraft.compatibility.enable",
    "auto.include.jmx.reporter",
    "broker.id.generation.enable",
    "control.plane.listener.name",
    "controlled.shutdown.max.retries",
    "controlled.shutdown.retry.backoff.ms",
    "controller.performance.always.log.threshold.ms",
    "controller.performance.sample.period.ms",
    "delegation.token.master.key",
    "eligible.leader.replicas.enable",
    "group.consumer.assignor.offload.enable",
    "group.consumer.regex.refresh.interval.ms",
    "group.coordinator.new.enable",
    "group.share.assignor.offload.enable",
    "group.share.dlq.manager.class.name",
    "group.share.enable",
    "group.share.initialize.retry.interval.ms",
    "group.share.max.groups",
    "group.share.persister.class.name",
    "group.streams.acceptable.recovery.lag",
    "group.streams.assignor.offload.enable",
    "group.streams.max.warmup.replicas",
    "group.streams.min.task.offset.interval.ms",
    "group.streams.num.warmup.replicas",
    "group.streams.task.offset.interval.ms",
    "host.name",
    "inter.broker.protocol.version",
    "internal.metadata.delete.delay.millis",
    "internal.metadata.log.segment.bytes",
    "internal.metadata.max.batch.size.in.bytes",
    "internal.metadata.max.fetch.size.in.bytes",
    "leader.imbalance.per.broker.percentage",
    "log.initial.task.delay.ms",
    "metadata.log.segment.min.bytes",
    "offsets.commit.required.acks",
    "password.encoder.cipher.algorithm",
    "password.encoder.iterations",
    "password.encoder.key.length",
    "password.encoder.keyfactory.algorithm",
    "password.encoder.old.secret",
    "password.encoder.secret",
    "port",
    "producer.id.expiration.check.interval.ms",
    "quota.consumer.default",
    "quota.producer.default",
    "remote.log.index.file.cache.ttl.ms",
    "remote.log.manager.task.retry.backoff.max.ms",
    "remote.log.manager.task.retry.backoff.ms",
    "remote.log.manager.task.retry.jitter",
    "reserved.broker.max.id",
    "server.max.startup.time.ms",
    "share.coordinator.cold.partition.snapshot.interval.ms",
    "share.coordinator.state.topic.prune.interval.ms",
    "share.fetch.max.fetch.records",
    "unclean.leader.election.interval.ms",
    "unstable.api.versions.enable",
    "unstable.feature.versions.enable",
    "unstable.metadata.versions.enable",
};

constexpr std::array acl_authorizers{
    "io.confluent.kafka.security.authorizer.ConfluentServerAuthorizer",
    "kafka.security.auth.SimpleAclAuthorizer",
    "kafka.security.authorizer.AclAuthorizer",
};

std::vector<ConfigKey> definitions_of(std::string_view key) {
  std::vector<ConfigKey> definitions;
  for (const ConfigKey& it : minibroker::broker_config_keys())
    if (it.name == key) definitions.push_back(it);
  return definitions;
}

// The item as this cluster names it; empty if it has no such thing.
std::string supported_item(std::string_view key, std::string_view item) {
  if (key == "super.users")
    return item.starts_with("User:") && item != "User:" ? std::string(item) : "";
  if (key == "sasl.enabled.mechanisms") {
    const std::string name = upper_case(item);
    return std::ranges::count(minibroker::security::SaslSettings().mechanisms, name) > 0 ? name
                                                                                         : "";
  }
  constexpr std::string_view package = "org.apache.kafka.coordinator.group.assignor.";
  if (item.starts_with(package)) item.remove_prefix(package.size());
  if (item == "uniform" || item == "UniformAssignor") return "uniform";
  return item == "range" || item == "RangeAssignor" ? "range" : "";
}

Result<std::string> apply_supported_items(minibroker::ClusterSettings& settings,
                                          const std::string& key, const std::string& value) {
  const char separator = key == "super.users" ? ';' : ',';
  std::vector<std::string> kept;
  std::vector<std::string> dropped;
  for (const std::string& item : split_at(value, separator)) {
    const std::string name = supported_item(key, trimmed(item));
    if (name.empty() && !trimmed(item).empty()) dropped.emplace_back(trimmed(item));
    if (!name.empty() && std::ranges::count(kept, name) == 0) kept.push_back(name);
  }
  if (!kept.empty())
    if (Result<void> set = minibroker::configure(settings, key, join(kept, {&separator, 1})); !set)
      return set.error();
  if (dropped.empty()) return std::string();
  return key + ": ignoring " + join(dropped, ", ") + ", which this cluster does not support";
}

// For a number that Kafka accepts and that is outside this cluster's range.
Result<std::string> apply_nearest_number(minibroker::ClusterSettings& settings,
                                         const minibroker::ConfigurationKey& key,
                                         std::int64_t number) {
  const bool means_never = number < 0 && key.name == "connections.max.idle.ms";
  const std::string name(key.name);
  // The nearest number would give each such topic 100,000 partitions.
  if (key.max == minibroker::topic_partitions_max && number > key.max)
    return invalid_argument(name + " has to be " + wanted(key));
  if ((number < 0 && !means_never) || key.max == 0)
    return "ignoring " + name + ", which has to be " + wanted(key) + " here";
  const std::string nearest =
      std::to_string(means_never ? key.max : std::clamp(number, key.min, key.max));
  if (Result<void> set = minibroker::configure(settings, name, nearest); !set) return set.error();
  return name + " is set to " + nearest + ", the nearest value that this cluster supports";
}

// Whether some release starts with the value.
bool is_accepted_somewhere(std::vector<ConfigKey> definitions, const std::string& value,
                           bool ignores_ranges) {
  return std::ranges::any_of(definitions, [&](ConfigKey& it) {
    if (ignores_ranges) {
      it.min = std::numeric_limits<std::int64_t>::min();
      it.max = std::numeric_limits<std::int64_t>::max();
    }
    return !config_value_problem(it, value);
  });
}

}  // namespace

bool is_broker_key_of_any_release(std::string_view key) {
  return key.starts_with("zookeeper.") || std::ranges::count(unlisted_broker_keys, key) > 0 ||
         !definitions_of(key).empty();
}

Result<std::string> apply_broker_setting(minibroker::ClusterSettings& settings,
                                         const std::string& key, const std::string& given) {
  const std::vector<ConfigKey> definitions = definitions_of(key);
  std::string value(trimmed(given));
  if (!definitions.empty())
    value = canonical_config_value(definitions.front(), value);
  else if (parse_boolean(lower_case(value)))
    value = lower_case(value);
  if (key == "authorizer.class.name" && std::ranges::count(acl_authorizers, value) > 0)
    value = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";
  const Result<void> set = minibroker::configure(settings, key, value);
  if (set.ok()) return std::string();
  if (key == "group.consumer.assignors" || key == "sasl.enabled.mechanisms" || key == "super.users")
    return apply_supported_items(settings, key, value);
  if (key == "allow.everyone.if.no.acl.found")
    return key + " is not true, so it counts as false, as in Kafka";
  // Starting without the authorizer would allow what it forbids.
  if (key == "authorizer.class.name" || !is_broker_key_of_any_release(key)) return set.error();
  const auto ours = minibroker::configuration_keys();
  const auto own = std::ranges::find(ours, key, &minibroker::ConfigurationKey::name);
  // A release ignores the keys of other releases, whatever their values.
  if (own == ours.end() &&
      find_config_key(minibroker::broker_config_keys(), key, settings.era) == nullptr)
    return minibroker::takes_effect(key)
               ? key + " has no effect in Kafka " + settings.era.name + "; see --as-version"
               : std::string();
  // Older releases check fewer ranges.
  const bool ignores_ranges =
      !minibroker::takes_effect(key) || settings.era.has(minibroker::behaviour::uses_zookeeper);
  const std::optional<std::int64_t> number = parse_number<std::int64_t>(value);
  if (definitions.empty() ? !number : !is_accepted_somewhere(definitions, value, ignores_ranges))
    return set.error();
  if (own != ours.end() && number) return apply_nearest_number(settings, *own, *number);
  return "ignoring a value that Kafka " + settings.era.name + " may refuse: " + set.error().text;
}

}  // namespace fencepost::tools

#include "tools/serve/broker_properties.h"

#include <algorithm>
#include <array>
#include <string_view>

#include "client/settings/properties.h"
#include "client/settings/text_file.h"
#include "minibroker/config/config_keys.h"
#include "minibroker/config/configuration.h"
#include "protocol/base/nearest.h"
#include "protocol/base/text.h"

namespace fencepost::tools {

namespace {

// One underscore is a dot, two are an underscore, and three are a dash.
std::string key_of_variable(std::string_view name) {
  std::string key;
  while (!name.empty()) {
    const std::size_t underscores =
        std::min({name.find_first_not_of('_'), name.size(), std::size_t{3}});
    key += underscores == 0 ? name.front() : "._-"[underscores - 1];
    name.remove_prefix(std::max<std::size_t>(underscores, 1));
  }
  return lower_case(key);
}

// Keys of the JVM, ZooKeeper, a vendor or an image's start script. They are no typing mistakes.
bool is_foreign_broker_key(std::string_view key) {
  constexpr std::array prefixes{
      "client.listener.", "cluster.id", "confluent.", "enable.kraft", "jmx.",      "kraft.",
      "listener.name.",   "log4j.",     "tls.",       "tools.",       "zookeeper."};
  return key.ends_with("opts") ||
         std::ranges::any_of(prefixes, [&](const char* it) { return key.starts_with(it); });
}

std::string supported_value(const minibroker::ConfigKey* key, const std::string& value) {
  // ZooKeeper's authorizer enforces the same ACLs.
  if (value == "kafka.security.authorizer.AclAuthorizer")
    return "org.apache.kafka.metadata.authorizer.StandardAuthorizer";
  return key == nullptr ? value : minibroker::canonical_config_value(*key, value);
}

}  // namespace

Result<void> BrokerProperties::add_file(const std::string& path) {
  const Result<std::string> text = client::read_setting_file(path, "--properties");
  if (!text) return invalid_argument(text.error().text);
  const auto properties = client::parse_properties(*text);
  if (!properties) return invalid_argument(path + ": " + properties.error().text);
  for (const client::Property& it : *properties) {
    const std::string origin = path + ", line " + std::to_string(it.line);
    if (it.name == "services" || it.name.starts_with("KAFKA_"))
      return invalid_argument(
          origin +
          ": this is not a server.properties; export the KAFKA_* variables and use --from-env");
    put(it.name, it.value, origin);
  }
  return {};
}

void BrokerProperties::add_environment(const std::vector<std::string>& variables) {
  constexpr std::string_view plain = "KAFKA_";
  constexpr std::string_view bitnami = "KAFKA_CFG_";
  for (const std::string_view prefix : {plain, bitnami})
    for (const std::string& variable : variables) {
      const std::size_t equals = variable.find('=');
      if (equals == std::string::npos || !variable.starts_with(prefix)) continue;
      if (prefix == plain && variable.starts_with(bitnami)) continue;
      const std::string name = variable.substr(0, equals);
      // Compose turns an unset ${VARIABLE} into an empty value.
      const std::string value(trimmed(std::string_view(variable).substr(equals + 1)));
      if (!value.empty()) put(key_of_variable(name.substr(prefix.size())), value, name);
    }
}

Result<void> BrokerProperties::add_override(const std::string& assignment) {
  const std::size_t equals = assignment.find('=');
  if (equals == std::string::npos)
    return invalid_argument("'" + assignment + "' is not of the form key=value");
  put(assignment.substr(0, equals), assignment.substr(equals + 1), "");
  return {};
}

void BrokerProperties::put(const std::string& key, const std::string& value,
                           const std::string& origin) {
  entries_[key] = {value, origin};
}

std::vector<std::string> BrokerProperties::keys() const {
  std::vector<std::string> all;
  all.reserve(entries_.size());
  for (const auto& [key, entry] : entries_) all.push_back(key);
  return all;
}

std::string BrokerProperties::use(const std::string& key) {
  const auto found = entries_.find(key);
  if (found == entries_.end()) return {};
  found->second.is_used = true;
  return found->second.value;
}

std::vector<std::string> BrokerProperties::use_list(const std::string& key) {
  std::vector<std::string> items;
  for (const std::string& item : split_at(use(key), ','))
    if (!trimmed(item).empty()) items.emplace_back(trimmed(item));
  return items;
}

Error BrokerProperties::problem(const std::string& key, const std::string& text) const {
  const auto found = entries_.find(key);
  if (found == entries_.end() || found->second.origin.empty()) return invalid_argument(text);
  return invalid_argument(found->second.origin + ": " + text);
}

Result<std::vector<std::string>> BrokerProperties::configure(
    minibroker::ClusterSettings& settings) const {
  std::vector<std::string_view> names;
  for (const minibroker::ConfigKey& it : minibroker::broker_config_keys()) names.push_back(it.name);
  std::vector<std::string> warnings;
  std::vector<std::string> idle;
  for (const auto& [key, entry] : entries_) {
    const auto* known = find_config_key(minibroker::broker_config_keys(), key, settings.era);
    const bool is_override = entry.origin.empty();
    const bool takes_effect = minibroker::takes_effect(key);
    if (takes_effect || (!entry.is_used && (known != nullptr || is_override))) {
      const std::string value = is_override ? entry.value : supported_value(known, entry.value);
      if (const Result<void> set = minibroker::configure(settings, key, value); !set)
        return problem(key, set.error().text);
    }
    if (takes_effect || entry.is_used) continue;
    if (is_override)
      warnings.push_back(key + " has no effect here");
    else if (std::ranges::count(names, key) > 0 || is_foreign_broker_key(key))
      idle.push_back(key);
    else  // Kafka starts in spite of an unknown key.
      warnings.push_back(entry.origin + ": ignoring the unknown key " + client::quoted_value(key) +
                         did_you_mean(key.substr(0, 100), names));
  }
  if (!idle.empty()) warnings.push_back("these settings have no effect here: " + join(idle, ", "));
  return warnings;
}

}  // namespace fencepost::tools

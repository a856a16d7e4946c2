// What of the configuration, the features, the users and their rights changes while the cluster
// runs.
#include "minibroker/controller/controller.h"
#include "protocol/base/check.h"

namespace fencepost::minibroker {

using protocol::ErrorCode;

namespace {

// How many replicas have to be in sync, where that is set.
std::string min_in_sync_of(const ConfigMap& config) {
  const auto found = config.find("min.insync.replicas");
  return found == config.end() ? "" : found->second;
}

}  // namespace

ControllerAnswer Controller::set_config(ConfigResource type, const std::string& name,
                                        ConfigMap config) {
  if (type == ConfigResource::topic && image_.find_topic(name) == nullptr)
    return {ErrorCode::unknown_topic_or_partition, "The topic '" + name + "' does not exist."};
  const ConfigMap& known = image_.config_of(type, name);
  if (known == config) return {};
  if (min_in_sync_of(known) != min_in_sync_of(config)) forget_eligible_leaders(type, name);
  changed();
  if (type == ConfigResource::topic) {
    TopicImage& topic = image_.topics[name];
    topic.config = std::move(config);
    ++topic.config_version;
    return {};
  }
  if (config.empty())
    image_.configs.erase({type, name});
  else
    image_.configs[{type, name}] = std::move(config);
  if (type == ConfigResource::broker || type == ConfigResource::group) change_settings();
  return {};
}

// They were eligible by the old number (KIP-966).
void Controller::forget_eligible_leaders(ConfigResource type, const std::string& name) {
  const auto forget = [](TopicImage& topic) {
    for (PartitionImage& partition : topic.partitions) {
      partition.eligible_leader_replicas.clear();
      partition.last_known_leader = -1;
    }
  };
  if (type == ConfigResource::topic) return forget(image_.topics[name]);
  std::ranges::for_each(image_.topics.edit_all(), forget);
}

void Controller::set_feature_level(std::string_view feature, std::int16_t level) {
  ClusterSettings settings = *image_.settings;
  CHECK(settings.era.set_feature_level(feature, level));
  image_.settings = std::make_shared<const ClusterSettings>(std::move(settings));
  changed();
  change_settings();
}

void Controller::add_acls(std::vector<security::Acl> acls) {
  security::Authorizer authorizer = *image_.authorizer;
  for (security::Acl& acl : acls) authorizer.add(std::move(acl));
  image_.authorizer = std::make_shared<const security::Authorizer>(std::move(authorizer));
  changed();
}

void Controller::remove_acls(const std::vector<security::Acl>& acls) {
  security::Authorizer authorizer = *image_.authorizer;
  for (const security::Acl& acl : acls) authorizer.remove(acl);
  image_.authorizer = std::make_shared<const security::Authorizer>(std::move(authorizer));
  changed();
}

void Controller::set_scram_credential(const std::string& user,
                                      protocol::sasl::ScramMechanism mechanism,
                                      std::optional<protocol::sasl::ScramCredential> credential) {
  security::Credentials credentials = *image_.credentials;
  if (credential)
    credentials.set(user, mechanism, std::move(*credential));
  else
    credentials.remove(user, mechanism);
  image_.credentials = std::make_shared<const security::Credentials>(std::move(credentials));
  changed();
}

void Controller::set_client_quota(const QuotaEntity& entity, const std::string& key,
                                  std::optional<double> value) {
  std::map<std::string, double>& quotas = image_.client_quotas[entity];
  if (value)
    quotas[key] = *value;
  else
    quotas.erase(key);
  if (quotas.empty()) image_.client_quotas.erase(entity);
  changed();
}

quota::MutationQuota Controller::mutation_quota(const std::string& user,
                                                const std::string& client_id, bool is_strict,
                                                Instant now) {
  const std::optional<quota::Limit> limit = quota::limit_of_client(
      image_.client_quotas, quota::controller_mutation_rate, user, client_id);
  if (!limit) return {};
  const quota::Windows windows{
      settings_.controller_quota_window_num,
      std::chrono::seconds(settings_.controller_quota_window_size_seconds)};
  return {mutations_.meter_of(limit->account, now), limit->per_second, windows, is_strict, now};
}

// Users that the settings name are as these say now.
void Controller::restore_security(const MetadataImage& surviving) {
  security::Authorizer authorizer = *image_.authorizer;
  for (const security::Acl& acl : surviving.authorizer->acls()) authorizer.add(acl);
  image_.authorizer = std::make_shared<const security::Authorizer>(std::move(authorizer));
  security::Credentials credentials = *image_.credentials;
  for (const auto& [key, credential] : surviving.credentials->scram())
    if (!credentials.is_given(key.first)) credentials.set(key.first, key.second, credential);
  image_.credentials = std::make_shared<const security::Credentials>(std::move(credentials));
}

void Controller::change_settings() {
  ++image_.settings_version;
  planned_topics_ = {};
  settings_ = image_.settings_of(controller_id());
}

}  // namespace fencepost::minibroker

// What a broker tells whoever runs the server: requests that it refuses, and settings that it
// stores without applying them.
#include "minibroker/broker/broker.h"
#include "minibroker/config/adjusted_settings.h"
#include "minibroker/config/configuration.h"

namespace fencepost::minibroker {

void Broker::notify(const RequestContext& request, std::string_view what, std::string_view detail) {
  if (!settings_.gives_notices || (request.identity && request.identity->is_broker)) return;
  const std::string api = protocol::find_api(request.api_key) != nullptr
                              ? std::string(to_string(request.api_key))
                              : "API key " + std::to_string(static_cast<int>(request.api_key));
  std::string text = api + " v" + std::to_string(request.api_version);
  if (!request.client_id.empty()) text += " of client " + request.client_id;
  if (request.identity) {
    text += " from " + request.identity->host;
    if (request.identity->principal != security::anonymous)
      text += " as " + request.identity->principal;
  }
  text.append(": ").append(what);
  if (!detail.empty()) text.append(": ").append(detail);
  notices_.push_back({api + std::string(what), std::move(text)});
}

void Broker::notify(Notice notice) {
  if (settings_.gives_notices) notices_.push_back(std::move(notice));
}

void Broker::notify_ignored_settings(const MetadataImage& image,
                                     const std::vector<std::string>& touched) {
  if (!settings_.gives_notices) return;
  const auto add = [this](const std::string& name, const std::string& owner) {
    notices_.push_back({name, name + " of " + owner + " is stored, but has no effect here"});
  };
  // The settings that the server started with were reported then.
  const auto is_known = [this](const std::string& name) {
    return std::ranges::any_of(settings_.topics,
                               [&](const TopicSettings& it) { return it.config.contains(name); });
  };
  for (const std::string& topic : touched)
    for (const auto& [name, value] : image.config_of(ConfigResource::topic, topic))
      if (!is_internal_topic(topic) && is_ignored_topic_setting(name) && !is_known(name))
        add(name, "topic " + topic);
  for (const std::string& broker : image.configured(ConfigResource::broker))
    for (const auto& [name, value] : image.config_of(ConfigResource::broker, broker))
      if (!takes_effect(name) || is_ignored_topic_setting(name))
        add(name, broker.empty() ? "all brokers" : "broker " + broker);
  for (const std::string& group_id : image.configured(ConfigResource::group))
    for (const auto& [name, value] : image.config_of(ConfigResource::group, group_id))
      if (!name.starts_with("consumer.") && !name.starts_with("share.") &&
          (!name.starts_with("errors.deadletterqueue.") ||
           era().share_version < dead_letters_share_version))
        add(name, "group " + group_id);
  const std::string unenforced(quota::request_percentage);
  for (const auto& [entity, limits] : image.client_quotas)
    if (limits.contains(unenforced)) add(unenforced, "a client quota");
}

}  // namespace fencepost::minibroker

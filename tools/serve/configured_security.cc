#include "tools/serve/configured_security.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>

#include "client/settings/jaas.h"
#include "client/settings/tls_settings.h"
#include "client/text/text_file.h"
#include "protocol/base/text.h"

namespace fencepost::tools {

namespace {

using PasswordsByUser = std::map<std::string, std::string>;
using minibroker::server::ListenerSettings;

bool is_mounted(const std::filesystem::path& path) {
  std::error_code error;
  return std::filesystem::exists(path, error);
}

// A file that Bitnami's image finds without a setting; empty if it is absent.
std::string bitnami_file(const std::string& name) {
  for (const char* folder : {"/bitnami/kafka/config/", "/opt/bitnami/kafka/config/"})
    if (is_mounted(folder + name)) return folder + name;
  return {};
}

void add_jaas_users(const client::JaasEntry& entry, PasswordsByUser& users) {
  constexpr std::string_view prefix = "user_";
  for (const auto& [option, password] : entry.options)
    if (option.starts_with(prefix)) users.emplace(option.substr(prefix.size()), password);
  if (entry.login_module.ends_with("ScramLoginModule") && !entry.option("password").empty())
    users.emplace(entry.option("username"), entry.option("password"));
}

Result<void> add_jaas_file_users(BrokerProperties& properties, PasswordsByUser& users) {
  constexpr std::string_view flag = "-Djava.security.auth.login.config=";
  const std::string options = properties.use("opts");
  std::string path = bitnami_file("kafka_jaas.conf");
  if (const std::size_t at = options.find(flag); at != std::string::npos) {
    const std::size_t start = at + flag.size();
    path = options.substr(start, options.find_first_of(" \t\n\"'", start) - start);
  }
  if (path.empty()) return {};
  const Result<std::string> text = client::read_setting_file(path, "JAAS file");
  if (!text) return properties.problem("opts", text.error().text);
  const auto entries = client::parse_jaas_server_file(*text);
  if (!entries) return invalid_argument(path + ": " + entries.error().text);
  for (const client::JaasEntry& entry : *entries) add_jaas_users(entry, users);
  return {};
}

Result<void> configure_sasl(BrokerProperties& properties, PasswordsByUser& users) {
  const std::string mechanisms_key = "sasl.enabled.mechanisms";
  std::set<std::string> mechanisms;
  bool has_listener_mechanisms = false;
  for (const std::string& key : properties.keys()) {
    if (key.ends_with(mechanisms_key)) {
      for (const std::string& name : properties.use_list(key)) mechanisms.insert(name);
      has_listener_mechanisms |= key != mechanisms_key;
    } else if (key.starts_with("listener.name.") && key.ends_with(".sasl.jaas.config")) {
      const Result<client::JaasEntry> entry = client::parse_jaas(properties.use(key));
      if (!entry) return properties.problem(key, entry.error().text);
      add_jaas_users(*entry, users);
    }
  }
  if (has_listener_mechanisms)
    properties.put(mechanisms_key, join(mechanisms, ","), properties.origin(mechanisms_key));
  for (const auto& [names_key, passwords_key] :
       {std::pair("client.users", "client.passwords"),
        std::pair("inter.broker.user", "inter.broker.password")}) {
    const std::vector<std::string> names = properties.use_list(names_key);
    const std::vector<std::string> passwords = properties.use_list(passwords_key);
    if (names.size() > passwords.size())
      return properties.problem(names_key, "there are more users than passwords");
    for (std::size_t i = 0; i < names.size(); ++i) users.emplace(names[i], passwords[i]);
  }
  return add_jaas_file_users(properties, users);
}

// The stores and passwords that an image's start script would write into the properties.
Result<client::Settings> image_tls_settings(BrokerProperties& properties) {
  const std::filesystem::path secrets = "/etc/kafka/secrets";
  client::Settings settings;
  for (const std::string part : {"keystore", "key", "truststore"}) {
    const std::string key = "ssl." + part;
    const std::string stem = "certs/kafka." + part;
    std::string path = bitnami_file(part == "key" ? "certs/kafka.keystore.key" : stem + ".jks");
    if (path.empty()) path = bitnami_file(stem + ".pem");
    if (const std::string name = properties.use(key + ".filename"); !name.empty())
      path = secrets / name;
    settings.put(key + ".location", path);
    settings.put(key + ".password", properties.use("certificate.password"));
    const std::string credentials = properties.use(key + ".credentials");
    if (credentials.empty()) continue;
    const auto password = client::read_setting_file(secrets / credentials, key + ".credentials");
    if (!password) return invalid_argument(password.error().text);
    if (const Result<void> checked = client::check_utf8(*password); !checked)
      return invalid_argument(key + ".credentials, " + checked.error().text);
    settings.put(key + ".password", std::string(trimmed(client::plain_lines(*password))));
  }
  return settings;
}

// A listener's own value, or else the broker's.
std::string listener_tls_value(BrokerProperties& properties, const ListenerSettings& listener,
                               const std::string& key) {
  std::string shared = properties.use(key);
  if (key == "ssl.client.auth") {
    if (shared.empty()) shared = properties.use("tls.client.auth");
    // Only its own setting makes a SASL listener ask for certificates (KIP-684).
    if (uses_sasl(listener.protocol)) shared.clear();
  }
  const std::string own = properties.use("listener.name." + lower_case(listener.name) + "." + key);
  return own.empty() ? shared : own;
}

Result<protocol::tls::ContextSettings> listener_tls(BrokerProperties& properties,
                                                    const ListenerSettings& listener) {
  Result<client::Settings> settings = image_tls_settings(properties);
  if (!settings) return settings.error();
  for (const char* key :
       {"ssl.keystore.location", "ssl.keystore.password", "ssl.keystore.type", "ssl.keystore.key",
        "ssl.keystore.certificate.chain", "ssl.key.password", "ssl.truststore.location",
        "ssl.truststore.password", "ssl.truststore.type", "ssl.truststore.certificates",
        "ssl.cipher.suites", "ssl.enabled.protocols"})
    if (std::string value = listener_tls_value(properties, listener, key); !value.empty())
      settings->put(key, std::move(value));
  Result<client::TlsSettings> tls = client::read_tls_settings(*settings);
  if (!tls) return invalid_argument(tls.error().text);
  const std::string auth = lower_case(listener_tls_value(properties, listener, "ssl.client.auth"));
  if (auth == "required")
    tls->context.client_auth = protocol::tls::ClientAuth::required;
  else if (auth == "requested")
    tls->context.client_auth = protocol::tls::ClientAuth::requested;
  else if (!auth.empty() && auth != "none")
    return invalid_argument("ssl.client.auth has to be required, requested or none");
  return std::move(tls->context);
}

}  // namespace

Result<void> configure_security(BrokerProperties& properties, minibroker::ClusterSettings& cluster,
                                minibroker::server::ServerSettings& server) {
  bool has_sasl = false;
  for (ListenerSettings& listener : server.listeners) {
    has_sasl |= uses_sasl(listener.protocol);
    if (!uses_tls(listener.protocol) || server.tls) continue;
    Result<protocol::tls::ContextSettings> tls = listener_tls(properties, listener);
    if (!tls) return tls.error();
    if (!tls->certificate_chain.empty()) listener.tls = std::move(*tls);
  }
  return has_sasl ? configure_sasl(properties, cluster.sasl.users) : Result<void>{};
}

}  // namespace fencepost::tools

#include "client/settings/oauth_settings.h"

#include <algorithm>

#include "client/network/token_command.h"
#include "client/network/token_endpoint.h"
#include "client/settings/tls_files.h"
#include "client/text/text_file.h"
#include "protocol/base/text.h"

namespace fencepost::client {

namespace {

using OptionMap = std::map<std::string, std::string>;

// The options whose names begin with the prefix, without it.
OptionMap options_under(const OptionMap& options, std::string_view prefix) {
  OptionMap found;
  for (const auto& [name, value] : options)
    if (name.starts_with(prefix)) found[name.substr(prefix.size())] = value;
  return found;
}

OptionMap parse_assignments(std::string_view text, char separator) {
  OptionMap options;
  for (const std::string& part : split_at(text, separator)) {
    const std::string_view item = trimmed(part);
    const std::string_view name = item.substr(0, item.find('='));
    if (!item.empty())
      options[std::string(trimmed(name))] =
          trimmed(item.substr(std::min(name.size() + 1, item.size())));
  }
  return options;
}

std::string first_given(std::initializer_list<std::string> values) {
  for (const std::string& value : values)
    if (!value.empty()) return value;
  return {};
}

// As in both clients, the broker's ssl.* settings do not apply to the token endpoint.
Result<std::shared_ptr<TlsFiles>> read_endpoint_tls(SettingReader& reader, const JaasEntry& jaas) {
  Settings settings;
  for (const char* prefix : {"oauth.ssl.", "ssl."})
    for (const auto& [name, value] : options_under(jaas.options, prefix))
      settings.put("ssl." + name, value);
  const Setting authorities = reader.last_of({"https.ca.location", "https.ca.pem"});
  settings.put(authorities.name == "https.ca.pem" ? "ssl.ca.pem" : "ssl.ca.location",
               authorities.value);
  Result<std::shared_ptr<TlsFiles>> tls = TlsFiles::open(settings);
  if (!tls)
    return Error{tls.error().kind, "TLS settings of the token endpoint: " + tls.error().text};
  return tls;
}

Result<TokenFetch> read_endpoint(SettingReader& reader, const JaasEntry& jaas,
                                 const std::string& url) {
  TokenEndpoint endpoint;
  endpoint.url = url;
  endpoint.client_id = first_given({reader.text({"sasl.oauthbearer.client.id"}),
                                    jaas.option("clientId"), jaas.option("oauth.client.id")});
  endpoint.client_secret =
      first_given({reader.text({"sasl.oauthbearer.client.secret"}), jaas.option("clientSecret"),
                   jaas.option("oauth.client.secret")});
  if (endpoint.client_id.empty() || endpoint.client_secret.empty())
    return invalid_argument(
        "the token endpoint needs sasl.oauthbearer.client.id and sasl.oauthbearer.client.secret, "
        "or clientId and clientSecret in sasl.jaas.config");
  endpoint.encodes_credentials = reader.boolean("sasl.oauthbearer.header.urlencode");
  // librdkafka never encodes the scope, Java 4.4 does with that setting, and Strimzi always.
  const std::string scope =
      first_given({reader.text({"sasl.oauthbearer.scope"}), jaas.option("scope")});
  endpoint.scope = first_given({scope, jaas.option("oauth.scope")});
  endpoint.encodes_scope = endpoint.encodes_credentials || scope.empty();
  endpoint.audience = jaas.option("oauth.audience");
  reader.read("sasl.login.connect.timeout.ms", endpoint.connect_timeout);
  reader.read("sasl.login.read.timeout.ms", endpoint.read_timeout);
  Result<TokenFetch> plain = token_from_endpoint(endpoint);
  if (!plain || !lower_case(url).starts_with("https:")) return plain;
  const Result<std::shared_ptr<TlsFiles>> opened = read_endpoint_tls(reader, jaas);
  if (!opened) return opened.error();
  return TokenFetch(
      [endpoint, files = *opened](const TokenRequest& request) -> Result<BearerToken> {
        const TlsFiles::Current tls = files->current();
        TokenEndpoint secured = endpoint;
        secured.tls = tls.loaded->settings.context;
        secured.verifies_host = tls.loaded->settings.verifies_host;
        Result<BearerToken> token = token_from_endpoint(std::move(secured)).value()(request);
        if (token || tls.problem.empty()) return token;
        return Error{token.error().kind, token.error().text + "; " + tls.problem};
      });
}

// Returns an empty function if the settings do not ask for an unsigned token.
TokenFetch read_unsecured_token(SettingReader& reader, const JaasEntry& jaas) {
  OptionMap claims = options_under(jaas.options, "unsecuredLoginStringClaim_");
  std::map<std::string, std::vector<std::string>> lists;
  for (const auto& [name, value] : options_under(jaas.options, "unsecuredLoginListClaim_"))
    if (!value.empty()) lists[name] = split_at(value.substr(1), value.front());
  std::string lifetime = jaas.option("unsecuredLoginLifetimeSeconds");
  if (reader.boolean("enable.sasl.oauthbearer.unsecure.jwt")) {
    OptionMap config = parse_assignments(reader.text({"sasl.oauthbearer.config"}), ' ');
    if (config.contains("principal"))
      claims[first_given({config["principalClaimName"], "sub"})] = config["principal"];
    if (config.contains("scope"))
      lists[first_given({config["scopeClaimName"], "scope"})] = split_at(config["scope"], ',');
    lifetime = config["lifeSeconds"];
  }
  if (claims.empty()) return {};
  const int seconds = lifetime.empty() ? 3600 : parse_number<int>(lifetime).value_or(0);
  if (seconds <= 0)
    reader.fail(invalid_argument(
        "the lifetime of an unsecured token has to be a positive number of seconds"));
  return unsecured_token(claims, lists, std::chrono::seconds(seconds));
}

// The setting that selects a way to log in other than client credentials; empty if none does.
std::string unsupported_login(SettingReader& reader, const JaasEntry& jaas) {
  for (const char* name :
       {"sasl.oauthbearer.assertion.file", "sasl.oauthbearer.assertion.private.key.file",
        "sasl.oauthbearer.grant.type", "sasl.oauthbearer.metadata.authentication.type"}) {
    const std::string value = reader.text({name});
    if (!value.empty() && value != "none" && value != "client_credentials") return name;
  }
  for (const char* name :
       {"oauth.refresh.token", "oauth.refresh.token.location", "oauth.password.grant.username"})
    if (!jaas.option(name).empty()) return name;
  return {};
}

Result<TokenFetch> read_token_fetch(SettingReader& reader, const JaasEntry& jaas) {
  const Setting source =
      reader.last_of({"sasl.oauthbearer.token.command", "sasl.oauthbearer.token.endpoint.url"});
  if (source.name.ends_with(".command") && !source.value.empty())
    return token_from_command(source.value);
  if (lower_case(source.value).starts_with("file:"))
    return token_from_file(path_of_file_url(source.value));
  if (const std::string path = jaas.option("oauth.access.token.location"); !path.empty())
    return token_from_file(path);
  if (const std::string token = jaas.option("oauth.access.token"); !token.empty())
    return TokenFetch([token](const TokenRequest& request) {
      return parse_token(token, request.now, "oauth.access.token");
    });
  if (const std::string name = unsupported_login(reader, jaas); !name.empty())
    return invalid_argument(name +
                            " is not supported; get the token with sasl.oauthbearer.token.command");
  if (const std::string url = first_given({source.value, jaas.option("oauth.token.endpoint.uri")});
      !url.empty())
    return read_endpoint(reader, jaas, url);
  if (TokenFetch fetch = read_unsecured_token(reader, jaas)) return fetch;
  const std::string handler = reader.text({"sasl.login.callback.handler.class"});
  return invalid_argument(
      "OAUTHBEARER needs sasl.oauthbearer.token.endpoint.url (https: or file:) or "
      "sasl.oauthbearer.token.command" +
      (handler.empty() ? "" : "; the Java class " + quoted_value(handler) + " cannot be loaded"));
}

}  // namespace

Result<std::shared_ptr<TokenSource>> read_token_source(SettingReader& reader,
                                                       const JaasEntry& jaas) {
  if (reader.settings().token_source != nullptr) return reader.settings().token_source;
  Result<TokenFetch> fetch = read_token_fetch(reader, jaas);
  if (!fetch) return fetch.error();
  return make_token_source(reader, std::move(*fetch));
}

std::shared_ptr<TokenSource> make_token_source(SettingReader& reader, TokenFetch fetch) {
  const auto factor = parse_number<double>(reader.text({"sasl.login.refresh.window.factor"}));
  return std::make_shared<TokenSource>(std::move(fetch), factor.value_or(default_refresh_factor));
}

Result<OptionMap> read_oauth_extensions(SettingReader& reader, const JaasEntry& jaas) {
  OptionMap extensions = parse_assignments(reader.text({"sasl.oauthbearer.extensions"}), ',');
  for (const char* prefix : {"extension_", "unsecuredLoginExtension_", "oauth.sasl.extension."})
    extensions.merge(options_under(jaas.options, prefix));
  extensions.merge(options_under(parse_assignments(reader.text({"sasl.oauthbearer.config"}), ' '),
                                 "extension_"));
  for (const auto& [name, value] : extensions) {
    const bool is_name =
        !name.empty() && name != "auth" &&
        std::ranges::all_of(lower_case(name), [](char it) { return it >= 'a' && it <= 'z'; });
    const bool is_value = !value.empty() && std::ranges::all_of(value, [](char it) {
      return it >= ' ' && it <= '~';
    });
    if (!is_name || !is_value)
      return invalid_argument(
          "the SASL extension " + quoted_value(name) +
          " needs a name of letters other than 'auth', and a printable ASCII value");
  }
  return extensions;
}

}  // namespace fencepost::client

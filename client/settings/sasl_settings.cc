#include "client/settings/sasl_settings.h"

#include "client/settings/jaas.h"
#include "client/settings/oauth_settings.h"
#include "client/text/text_file.h"
#include "protocol/base/text.h"

namespace fencepost::client {

namespace {

bool has_own_credentials(SettingReader& reader) {
  const std::string secret =
      reader.text({"sasl.password", "sasl.oauthbearer.token.command", "sasl.oauthbearer.config",
                   "sasl.oauthbearer.client.secret"});
  return !secret.empty() ||
         reader.text({"sasl.oauthbearer.token.endpoint.url"}).starts_with("file:");
}

Result<JaasEntry> read_jaas_entry(SettingReader& reader, Setting source) {
  Result<JaasEntry> entry = parse_jaas(source.value);
  // The JAAS file is the last resort: it may come from the environment and be meant for a broker.
  if (source.value.empty() && !has_own_credentials(reader)) {
    source = reader.last_of({"java.security.auth.login.config"});
    if (source.value.empty()) return entry;
    const Result<std::string> bytes = read_setting_file(source.value, source.name);
    if (!bytes) return bytes.error();
    entry = parse_jaas_file(*bytes);
  }
  if (!entry) return invalid_argument(source.origin + source.name + ": " + entry.error().text);
  return entry;
}

// GSSAPI is the default of Kafka's clients, so files for Kerberos often name no mechanism.
std::string default_mechanism(SettingReader& reader, const JaasEntry& jaas) {
  if (jaas.login_module.ends_with("OAuthBearerLoginModule")) return "OAUTHBEARER";
  if (!jaas.option("password").empty() || !reader.text({"sasl.password"}).empty()) return "PLAIN";
  const std::string kerberos = reader.text(
      {"sasl.kerberos.service.name", "sasl.kerberos.keytab", "sasl.kerberos.principal"});
  return jaas.login_module.ends_with("Krb5LoginModule") || !kerberos.empty() ? "GSSAPI" : "PLAIN";
}

Result<void> check_mechanism(const std::string& mechanism) {
  if (mechanism == "GSSAPI")
    return invalid_argument(
        "sasl.mechanism GSSAPI (Kerberos) is not supported; use a listener with PLAIN, "
        "SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER or client certificates");
  if (mechanism == "AWS_MSK_IAM")
    return invalid_argument(
        "sasl.mechanism AWS_MSK_IAM is not supported; use OAUTHBEARER with a token signer in "
        "sasl.oauthbearer.token.command");
  return {};
}

}  // namespace

Result<SaslOptions> read_sasl_settings(const Settings& settings) {
  SettingReader reader(settings);
  SaslOptions sasl;
  sasl.mechanism = upper_case(reader.text({"sasl.mechanism"}));
  const Setting jaas_line = reader.last_of({"sasl.jaas.config"});
  const JaasEntry jaas = reader.take(read_jaas_entry(reader, jaas_line));
  if (sasl.mechanism.empty()) sasl.mechanism = default_mechanism(reader, jaas);
  if (const Result<void> checked = check_mechanism(sasl.mechanism); !checked)
    return checked.error();
  if (sasl.mechanism == "OAUTHBEARER") {
    sasl.token_source = reader.take(read_token_source(reader, jaas));
    sasl.extensions = reader.take(read_oauth_extensions(reader, jaas));
  } else {
    const auto credential = [&](const std::string& name) {
      const Setting own = reader.last_of({"sasl." + name});
      const bool is_newer = !own.value.empty() && own.order > jaas_line.order;
      return is_newer || jaas.option(name).empty() ? own.value : jaas.option(name);
    };
    sasl.username = credential("username");
    sasl.password = credential("password");
    if (lower_case(jaas.option("tokenauth")) == "true") sasl.extensions["tokenauth"] = "true";
    if (sasl.username.empty() || sasl.password.empty())
      reader.fail(invalid_argument("security.protocol " +
                                   upper_case(reader.text({"security.protocol"})) +
                                   " needs sasl.username and sasl.password, or sasl.jaas.config"));
    if (reader.text({"sasl.mechanism"}).empty() &&
        !jaas.login_module.ends_with("PlainLoginModule") &&
        reader.word("security.protocol") == "sasl_plaintext")
      reader.fail(invalid_argument(
          "security.protocol SASL_PLAINTEXT needs sasl.mechanism: SCRAM-SHA-256, SCRAM-SHA-512, or "
          "PLAIN, which sends the password unencrypted"));
  }
  sasl.refusal_hint = reader.backslash_hint(
      {"sasl.username", "sasl.password", "sasl.jaas.config", "sasl.oauthbearer.client.secret"});
  if (reader.error()) return *reader.error();
  return sasl;
}

}  // namespace fencepost::client

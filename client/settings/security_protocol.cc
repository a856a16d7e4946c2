// Finds the settings that ask for TLS or SASL.
#include "client/settings/security_protocol.h"

#include <algorithm>
#include <optional>
#include <set>
#include <vector>

#include "client/settings/foreign_setting.h"
#include "protocol/base/terminal_text.h"
#include "protocol/base/text.h"

namespace fencepost::client {

namespace {

// What one setting says. A detail, such as a file or a mechanism, implies that its layer is on.
struct Wish {
  enum class Kind { nothing, off, detail, on };
  Kind kind = Kind::nothing;
  bool is_about_tls = true;
  bool is_about_sasl = true;
};

bool is_one_of(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::ranges::find(words, word) != words.end();
}

// A line with several settings, or with a shell's command before one, has them in its value.
bool has_request_in_value(const ForeignSetting& foreign, bool is_ours) {
  std::string value = foreign.value;
  std::ranges::replace(value, '_', '.');
  const auto has = [&value](const char* text) { return value.find(text) != std::string::npos; };
  const bool is_address =
      !is_ours && !foreign.is_for_other_service() &&
      (foreign.has("bootstrap") || foreign.has("brokers") || foreign.has("kafka.broker") ||
       foreign.has("kafka.url") || foreign.has("kafka.servers") || foreign.has("kafka.host"));
  // Also as YAML or JSON in braces.
  std::string words = value;
  std::erase_if(words, [](char it) { return std::string_view(" \"'{").contains(it); });
  std::ranges::replace_if(
      words, [](char it) { return it == ':' || it == '='; }, '.');
  return words.contains("security.protocol.s") || has("kafka.sasl=true") || has("kafka.ssl=true") ||
         has("-x sasl.") || has("-x ssl.") ||
         (is_address && (has("ssl://") || has("sasl.plaintext://")));
}

// Empty if the setting names no security protocol.
std::optional<Wish> wish_of_protocol(const ForeignSetting& foreign) {
  const std::string& name = foreign.name;
  if (name.ends_with("security.protocol") || name.ends_with("securityprotocol")) {
    // LDAP and mail have settings of that name too.
    const bool is_ours =
        !foreign.has("java.naming") && (!foreign.has("mail") || foreign.is_for_kafka() ||
                                        foreign.has("consumer") || foreign.has("producer"));
    if (!is_ours) return Wish{};
    return Wish{is_one_of(foreign.value, {"plaintext", "none"}) ? Wish::Kind::off : Wish::Kind::on};
  }
  const bool may_be_protocol =
      name == "protocol" ||
      (foreign.is_for_kafka() && (foreign.has("protocol") || foreign.has("security")));
  if (may_be_protocol && is_one_of(foreign.value, {"ssl", "sasl_ssl", "sasl_plaintext"}))
    return Wish{Wish::Kind::on};
  return std::nullopt;
}

// The words of a name, without those that only make it a switch.
std::vector<std::string> nouns_of(const ForeignSetting& foreign) {
  std::vector<std::string> words = split_at(foreign.name, '.');
  std::erase_if(words, [](const std::string& it) {
    return is_one_of(it, {"use", "enable", "enabled", "disable", "disabled"});
  });
  return words;
}

bool is_switch_word(std::string_view word) {
  return is_one_of(word, {"ssl", "tls", "sasl", "auth", "secure", "security", "securityprotocol"});
}

// Behind any prefix, as in dst.sasl.username. Few other components use SASL.
bool has_our_sasl_key(const ForeignSetting& foreign) {
  const std::size_t begin = foreign.name.find("sasl.");
  return begin != std::string::npos && find_key(foreign.name.substr(begin)) != nullptr &&
         !foreign.has("mail") && !foreign.has("ldap") && !foreign.has("zookeeper");
}

// Other prefixes are those of other components, such as schema.registry and server.
bool is_about_kafka(const ForeignSetting& foreign) {
  // The name of a topic or a group, as in KAFKA_AUTH_TOPIC.
  if (foreign.name.ends_with(".topic") || foreign.name.ends_with(".topic.name") ||
      foreign.name.ends_with(".group.id") || foreign.has("kafka.topic"))
    return false;
  if ((foreign.has("registry") && !foreign.has("registry.kafka")) ||
      foreign.has("listeners.https") || is_one_of(foreign.name, {"ssl.cert.file", "ssl.cert.dir"}))
    return false;
  if (foreign.is_for_kafka() || has_our_sasl_key(foreign)) return true;
  if (foreign.is_for_other_service()) return false;
  return foreign.has("consumer") || foreign.has("producer") ||
         is_one_of(nouns_of(foreign).front(), {"ssl", "tls", "sasl", "jaas", "connect", "admin",
                                               "streams", "override", "properties", "kafkastore"});
}

// These words have other uses, so they count only directly behind "kafka".
bool has_behind_kafka(const ForeignSetting& foreign, std::initializer_list<const char*> words) {
  return std::ranges::any_of(
      words, [&foreign](const char* it) { return foreign.has(std::string("kafka.") + it); });
}

// The spellings of other clients and frameworks count too, such as ssl_cafile, KAFKA_SSL and
// producer.security.protocol. A JAAS file from KAFKA_OPTS has the name "-Djava.security...", and
// does not count: in a broker's container, it is the broker's own.
Wish wish_of(const Setting& setting) {
  using enum Wish::Kind;
  const ForeignSetting foreign(setting);
  const bool is_ours = find_key(setting.name) != nullptr;
  const bool is_off = is_one_of(foreign.value, {"false", "0", "no", "off", "none", "disable",
                                                "disabled", "null", "~", "plaintext"});
  if ((is_ours ? setting.value : foreign.value).empty() ||
      (foreign.name.ends_with("mechanism") && is_off))
    return {};
  if (has_request_in_value(foreign, is_ours)) return {on};
  if (const std::optional<Wish> wish = wish_of_protocol(foreign)) return *wish;
  const std::string nouns = join(nouns_of(foreign), ".");
  const bool is_both = nouns.ends_with("kafka.security") || nouns.ends_with("kafka.secure");
  const bool is_tls = is_both || foreign.has("ssl") || foreign.has("tls") || foreign.has("mtls") ||
                      foreign.has("truststore") || foreign.has("keystore") ||
                      has_behind_kafka(foreign, {"ca", "cert", "client.cert", "trusted.cert"});
  const bool is_sasl = is_both || foreign.has("sasl") || foreign.has("jaas.options") ||
                       has_behind_kafka(foreign, {"jaas",
                                                  "auth",
                                                  "iam",
                                                  "scram",
                                                  "username",
                                                  "password",
                                                  "pass",
                                                  "pwd",
                                                  "secret",
                                                  "api.secret",
                                                  "apikey",
                                                  "api.key",
                                                  "oauth",
                                                  "client.password",
                                                  "client.secret",
                                                  "common.security",
                                                  "authentication",
                                                  "kerberos",
                                                  "producer.password",
                                                  "consumer.password"});
  if (is_ours)
    return {is_tls || is_sasl || foreign.has("https") || foreign.has("java.security") ? on
                                                                                      : nothing};
  if ((!is_tls && !is_sasl) || !is_about_kafka(foreign)) return {};
  if (!is_switch_word(nouns_of(foreign).back()) || foreign.value.starts_with('{'))
    return {is_off ? nothing : detail, is_tls, is_sasl};
  const bool is_negative = foreign.has("disable") || foreign.has("disabled");
  return {is_off == is_negative ? on : off, is_tls, is_sasl};
}

// The prefixes of the name before its first word for security, such as "app." and "app.kafka.", or
// else one empty prefix. They tell clients and profiles apart, and KAFKA_VERIFY_SSL from KAFKA_SSL.
std::vector<std::string> owners_of(const Setting& setting) {
  std::vector<std::string> owners;
  std::string prefix;
  for (const std::string& word : nouns_of(ForeignSetting(setting))) {
    if (is_switch_word(word)) break;
    owners.push_back(prefix += word + ".");
  }
  if (owners.empty()) owners.emplace_back();
  return owners;
}

// A setting, and the name of the line that has it.
struct ShownSetting {
  Setting setting;
  std::string shown_name;
  int document = 0;  // of a YAML file, where each may be a profile
};

// Beside dst.brokers, dst.tls and dst.password are for Kafka too, but dst.database.ssl is not. Only
// Kafka has bootstrap servers, so the prefix may then name another service, as a connector's does.
void name_clients_by_address(std::vector<ShownSetting>& settings) {
  std::set<std::string> clients;
  for (const ShownSetting& it : settings) {
    const ForeignSetting foreign(it.setting);
    const std::string name = "." + foreign.name;
    for (const std::string_view key : {".bootstrap.servers", ".bootstrap.server", ".brokers"})
      if (name.ends_with(key) && find_key(it.setting.name) == nullptr &&
          (key != ".brokers" || !foreign.is_for_other_service()))
        clients.insert(name.substr(0, name.size() - key.size() + 1));
  }
  for (ShownSetting& it : settings) {
    const ForeignSetting foreign(it.setting);
    if (foreign.is_for_kafka() || find_key(it.setting.name) != nullptr) continue;
    const std::string name = "." + foreign.name;
    std::string prefix = ".";
    for (const std::string& word : split_at(foreign.name, '.')) {
      if (clients.contains(prefix) &&
          (is_switch_word(word) ||
           is_one_of(word, {"use", "enable", "username", "password", "api"})) &&
          !ForeignSetting({name.substr(prefix.size()), "", ""}).is_for_other_service())
        it.setting.name = prefix + "kafka." + name.substr(prefix.size());
      prefix += word + ".";
    }
  }
}

// In YAML, a secret on a line of its own looks like a key below that of the secret.
std::string up_to_secret(const std::string& name) {
  const std::string lower = lower_case(name);
  std::size_t end = name.size();
  for (const std::string_view word :
       {"password.", "pass.", "passphrase.", "pwd.", "secret.", "key.", "token.", "passwords.",
        "credential.", "credentials.", "jaas.config."})
    if (const std::size_t at = lower.find(word); at != std::string::npos)
      end = std::min(end, at + word.size() - 1);
  return name.substr(0, end);
}

std::vector<ShownSetting> settings_to_check(const Settings& all) {
  std::vector<ShownSetting> settings;
  int document = 0;
  for (const Setting& line : all.unknown_lines()) {
    if (line.name == "---") ++document;
    const std::string shown_name = up_to_secret(line.origin);
    settings.push_back({line, shown_name, document});
    for (Setting& nested : settings_in_braces(line))
      settings.push_back({std::move(nested), shown_name, document});
  }
  for (const auto& [name, setting] : all.by_name())
    if (find_key(name) != nullptr && !name.starts_with("config.providers"))
      settings.push_back({setting, name});
  name_clients_by_address(settings);
  return settings;
}

// Another client's details are left over if its own switch turns their layer off.
std::vector<std::string> security_requests(SettingReader& reader) {
  const std::vector<ShownSetting> settings = settings_to_check(reader.settings());
  using Owners = std::set<std::pair<int, std::string>>;  // with their documents
  Owners without_tls;
  Owners without_sasl;
  for (const auto& [setting, shown_name, document] : settings)
    if (const Wish wish = wish_of(setting); wish.kind == Wish::Kind::off) {
      if (wish.is_about_tls) without_tls.emplace(document, owners_of(setting).back());
      if (wish.is_about_sasl) without_sasl.emplace(document, owners_of(setting).back());
    }
  std::set<std::string> requests;
  for (const auto& [setting, shown_name, document] : settings) {
    const Wish wish = wish_of(setting);
    const auto is_on = [&](const Owners& without) {
      return std::ranges::none_of(owners_of(setting), [&](const auto& it) {
        return without.contains({document, it});
      });
    };
    if (wish.kind == Wish::Kind::on ||
        (wish.kind == Wish::Kind::detail && ((wish.is_about_tls && is_on(without_tls)) ||
                                             (wish.is_about_sasl && is_on(without_sasl)))))
      requests.insert(escape_controls(shown_name));
  }
  std::vector<std::string> names(requests.begin(), requests.end());
  if (reader.settings().token_source != nullptr) names.emplace_back("fetch_token");
  const std::string servers =
      upper_case(reader.settings().addresses_in_files() + reader.text({"bootstrap.servers"}));
  for (const std::string prefix : {"SASL_SSL://", "SSL://", "SASL_PLAINTEXT://"})
    if (servers.find(prefix) != std::string::npos) {
      names.push_back("the address prefix " + prefix);
      break;
    }
  return names;
}

}  // namespace

bool asks_for_security(const Setting& setting) {
  return wish_of(setting).kind >= Wish::Kind::detail;
}

std::string read_security_protocol(SettingReader& reader) {
  if (!reader.is_set("security.protocol"))
    if (const std::vector<std::string> names = security_requests(reader); !names.empty())
      reader.refuse(invalid_argument(
          "security.protocol is not set, so the client would send plaintext in spite of " +
          join(names, ", ") +
          "; set it to SSL, SASL_SSL or SASL_PLAINTEXT, or to PLAINTEXT if that is intended"));
  return reader.word("security.protocol");
}

}  // namespace fencepost::client

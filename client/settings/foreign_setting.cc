#include "client/settings/foreign_setting.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <vector>

#include "protocol/base/text.h"

namespace fencepost::client {

namespace {

std::string dotted_words(std::string_view name) {
  std::string words;
  bool follows_lower_case = false;
  for (const char letter : name) {
    const auto byte = static_cast<unsigned char>(letter);
    const bool is_separator = std::isalnum(byte) == 0;
    if ((is_separator || (follows_lower_case && std::isupper(byte) != 0)) && !words.empty() &&
        words.back() != '.')
      words += '.';
    if (!is_separator) words += letter;
    follows_lower_case = std::islower(byte) != 0;
  }
  if (words.ends_with('.')) words.pop_back();
  return lower_case(words);
}

std::string with_kafka_for_vendors(const std::string& name) {
  std::vector<std::string> words = split_at(name, '.');
  for (const char* vendor : {"redpanda", "rpk", "confluent", "ccloud", "msk", "cloudkarafka"})
    std::ranges::replace(words, std::string(vendor), std::string("kafka"));
  if (name.starts_with("cluster.api.")) words.front() = "kafka";  // as Confluent Cloud names them
  return join(words, ".");
}

}  // namespace

ForeignSetting::ForeignSetting(const Setting& setting)
    : name(with_kafka_for_vendors(dotted_words(setting.name))) {
  const std::string& text = setting.value;
  if (!text.starts_with("# "))
    value = lower_case(trimmed(text.substr(0, std::min(text.find(" #"), text.find("\t#")))));
  std::erase_if(value, [](char it) { return it == '"' || it == '\''; });
  // The name is then a line of base64, perhaps of a private key.
  if (value == "=") value.clear();
  if (value.ends_with(',')) value.pop_back();  // in braces that span lines
}

bool ForeignSetting::has(std::string_view words) const {
  return ("." + name + ".").find("." + std::string(words) + ".") != std::string::npos;
}

bool ForeignSetting::is_for_other_service() const {
  constexpr std::array products{"postgres", "postgresql", "mysql",     "mariadb",  "redis",
                                "mongo",    "mongodb",    "cassandra", "influxdb", "elasticsearch",
                                "logstash", "mqtt",       "amqp",      "rabbitmq"};
  // Debezium's Kafka clients have names such as database.history.producer.
  constexpr std::array kinds{"database.", "db.", "smtp.", "mail.", "server.", "http."};
  return !is_for_kafka() &&
         (std::ranges::any_of(products, [this](const char* product) { return has(product); }) ||
          (!has("producer") && !has("consumer") &&
           std::ranges::any_of(
               kinds, [this](const char* kind) { return (name + ".").starts_with(kind); })));
}

std::vector<Setting> settings_in_braces(const Setting& setting) {
  constexpr std::size_t depth_max = 16;  // bounds the length of a name
  std::vector<Setting> settings;
  std::vector<std::string> parents;
  std::string part = setting.name + ":";
  bool is_in_variable = false;  // as in ${NAME:default}
  for (const char letter : setting.value) {
    is_in_variable |= letter == '{' && part.ends_with('$');
    const bool is_separator =
        letter == '{' || (!parents.empty() && (letter == '}' || letter == ','));
    if (is_in_variable || !is_separator) {
      is_in_variable &= letter != '}';
      part += letter;
      continue;
    }
    const std::size_t colon = part.find_first_of(":=");
    const std::string name = (parents.empty() ? "" : parents.back()) + part.substr(0, colon);
    if (letter == '{')
      parents.push_back(parents.size() < depth_max ? name + "." : parents.back());
    else if (colon != std::string::npos)
      settings.push_back({name, part.substr(colon + 1), {}});
    if (letter == '}') parents.pop_back();
    part.clear();
  }
  return settings;
}

}  // namespace fencepost::client

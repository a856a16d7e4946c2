#include "client/settings/keys.h"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <vector>

#include "client/network/address.h"
#include "client/text/text_file.h"
#include "protocol/base/by_duration.h"
#include "protocol/base/nearest.h"
#include "protocol/base/text.h"

namespace fencepost::client {

namespace {

bool lists_word(std::string_view words, std::string_view word) {
  while (!words.empty()) {
    const std::string_view first = words.substr(0, words.find(' '));
    if (first == word) return true;
    words.remove_prefix(std::min(first.size() + 1, words.size()));
  }
  return false;
}

bool is_supported(const SettingKey& key) {
  return key.roles != 0 && key.type.kind != SettingType::Kind::unsupported;
}

// Outside ASCII are the spaces and invisible signs that come with text from a web page.
std::string without_case_and_separators(std::string_view name) {
  std::string letters = lower_case(name);
  std::erase_if(letters,
                [](unsigned char it) { return it == '.' || it == '_' || it == '-' || it >= 0x80; });
  return letters;
}

// Paths and names are shown in errors, and ids are sent to the brokers.
bool has_swallowed_password(std::string_view name, std::string_view value) {
  const bool is_shown = name.ends_with(".location") || name.ends_with(".id") ||
                        name.ends_with(".username") || name.ends_with(".login.config");
  return is_shown && lower_case(value).find("password=") != std::string::npos;
}

}  // namespace

std::string_view to_string(ClientRole role) {
  constexpr std::array names{"producer", "consumer", "session", "processor", "command", "admin"};
  return names.at(static_cast<std::size_t>(role));
}

std::string SettingKey::default_for(ClientRole role) const {
  const std::vector<std::string> values = split_at(defaults, ' ');
  const std::string prefix = std::string(to_string(role)) + "=";
  for (const std::string& it : values)
    if (it.starts_with(prefix)) return it.substr(prefix.size());
  return has(role) ? values.front() : "";
}

const SettingKey* find_key(std::string_view name) {
  if (name.starts_with("config.providers.")) name = "config.providers";
  for (const SettingKey& key : setting_keys())
    if (lists_word(key.names, name)) return &key;
  return nullptr;
}

std::string misspelled_key(std::string_view name) {
  if (find_key(name) != nullptr) return {};
  const std::string letters = without_case_and_separators(name);
  for (const SettingKey& key : setting_keys()) {
    if (!is_supported(key)) continue;
    for (const std::string& known : split_at(key.names, ' ')) {
      const std::string own = without_case_and_separators(known);
      if (std::abs(std::ssize(own) - std::ssize(letters)) <= 1 && edit_distance(letters, own) <= 1)
        return known;
    }
  }
  return {};
}

bool is_librdkafka_name(std::string_view name) {
  const SettingKey& key = *find_key(name);
  const bool is_alias = is_supported(key) && name != key.name() && lists_word(key.names, name);
  return key.spelling == SettingKey::Spelling::librdkafka ||
         (key.spelling == SettingKey::Spelling::plain && is_alias);
}

Error unknown_key(std::string_view name, ClientRole role) {
  std::vector<std::string> known;
  for (const SettingKey& key : setting_keys())
    if (key.has(role) && is_supported(key))
      for (std::string& it : split_at(key.names, ' ')) known.push_back(std::move(it));
  const std::vector<std::string_view> names(known.begin(), known.end());
  return invalid_argument("unknown setting " + quoted_value(name) + did_you_mean(name, names));
}

std::string to_string(const SettingType& type) {
  if (!type.description.empty()) return std::string(type.description);
  if (type.kind != SettingType::Kind::number) return join(split_at(type.words, ' '), " or ");
  return "a number from " + std::to_string(type.least) + " to " + std::to_string(type.most);
}

Result<void> check_setting(std::string_view name, std::string_view value) {
  const SettingKey* key = find_key(name);
  if (key == nullptr || (value.empty() && key->type.may_be_empty)) return {};
  const SettingType& type = key->type;
  // Two settings may have run together, and the second may be a password.
  std::string shown(value.substr(0, value.find_first_of("=\r\n")));
  if (shown != value) shown += "...";
  switch (type.kind) {
    case SettingType::Kind::text:
    case SettingType::Kind::ignored:
      if (!has_swallowed_password(name, value)) return {};
      return invalid_argument(std::string(name) +
                              " contains a password; put each setting on a line of its own");
    case SettingType::Kind::addresses:
      if (const auto addresses = parse_bootstrap_servers(value); !addresses)
        return addresses.error();
      return {};
    case SettingType::Kind::number:
      if (const auto it = parse_number<std::int64_t>(value); it >= type.least && it <= type.most)
        return {};
      break;
    case SettingType::Kind::decimal:
      if (const auto it = parse_number<double>(value); it >= 0 && it <= INT32_MAX) return {};
      break;
    case SettingType::Kind::fraction:
      if (const auto it = parse_number<double>(value); it >= 0.5 && it <= 1.0) return {};
      break;
    case SettingType::Kind::choice:
      if (lists_word(type.words, lower_case(value))) return {};
      if (name == "auto.offset.reset" && parse_by_duration(lower_case(value))) return {};
      break;
    case SettingType::Kind::unsupported: {
      const bool is_class = name.ends_with(".class") || name.ends_with("serializer");
      const std::string word = lower_case(is_class ? value.substr(value.rfind('.') + 1) : value);
      if (lists_word(type.words, word)) return {};
      return invalid_argument(std::string(name) + "=" + quoted_value(shown) +
                              " is not supported: " + std::string(key->meaning));
    }
  }
  return invalid_argument(std::string(name) + " has to be " + to_string(type) + ", not " +
                          quoted_value(shown));
}

}  // namespace fencepost::client

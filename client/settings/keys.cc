#include "client/settings/keys.h"

#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <ranges>
#include <vector>

#include "client/network/address.h"
#include "client/text/text_file.h"
#include "protocol/base/by_duration.h"
#include "protocol/base/nearest.h"
#include "protocol/base/text.h"

namespace fencepost::client {

namespace {

bool lists_word(std::string_view words, std::string_view word) {
  return std::ranges::any_of(words | std::views::split(' '),
                             [word](const auto& it) { return std::string_view(it) == word; });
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

std::vector<std::string> supported_names(unsigned roles = ~0U) {
  std::vector<std::string> names;
  for (const SettingKey& key : setting_keys())
    if (is_supported(key) && (key.roles & roles) != 0) names.append_range(split_at(key.names, ' '));
  return names;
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
  for (const std::string& known : supported_names()) {
    const std::string own = without_case_and_separators(known);
    if (std::abs(std::ssize(own) - std::ssize(letters)) <= 1 && edit_distance(letters, own) <= 1)
      return known;
  }
  return {};
}

// The second setting may turn TLS on, or have a secret that an error would show as a path.
Result<void> check_one_setting(std::string_view name, std::string_view value) {
  static const RE2 is_free(R"(jaas\.config|\.(command|url|password|secret)$)");
  if (!value.contains('=') || RE2::PartialMatch(name, is_free)) return {};
  const bool is_known = find_key(name) != nullptr;
  for (const std::string& key : supported_names())
    if (is_known ? value.contains(key + "=") : value.starts_with(key + "="))
      return invalid_argument(key + " is part of another value; give it a line of its own");
  return {};
}

bool is_librdkafka_name(std::string_view name) {
  const SettingKey& key = *find_key(name);
  const bool is_alias = is_supported(key) && name != key.name() && lists_word(key.names, name);
  return key.spelling == SettingKey::Spelling::librdkafka ||
         (key.spelling == SettingKey::Spelling::plain && is_alias);
}

Error unknown_key(std::string_view name, ClientRole role) {
  const std::vector<std::string> known = supported_names(role_bit(role));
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
      return check_one_setting(name, value);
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

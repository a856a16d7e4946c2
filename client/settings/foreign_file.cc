#include "client/settings/foreign_file.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "client/settings/foreign_setting.h"
#include "client/settings/security_protocol.h"
#include "protocol/base/text.h"

namespace fencepost::client {

// The new key ends at the first separator, because messages show it, and a secret may contain "=".
Property without_first_word(Property property) {
  std::string_view rest = property.value;
  if (property.name == "set" && rest.starts_with('-'))  // as in fish's "set -x"
    rest = trimmed(rest.substr(std::min(rest.find(' '), rest.size())));
  if (const std::size_t end = rest.find_first_of("=: \t"); end != std::string_view::npos) {
    property.name = rest.substr(0, end);
    property.has_separator = true;
    rest = trimmed(rest.substr(end));
    property.value =
        std::string(trimmed(rest.substr(rest.starts_with('=') || rest.starts_with(':'))));
  } else if (rest.starts_with("--")) {
    property.name = std::exchange(property.value, "");
  }
  return property;
}

// In YAML, a name needs its parents, unless it says enough without them, as ssl_cafile does. The
// section of an INI file counts if it says whose settings follow.
std::vector<Setting> readings_of(const Property& property, const Property* next,
                                 const std::string& section) {
  const bool is_listed = property.name == "-" || property.name == "ENV" || property.name == "set";
  Property line = is_listed ? without_first_word(property) : property;
  // A variable in a Kubernetes manifest.
  if (is_listed && line.name == "name" && next != nullptr && next->name.starts_with("value")) {
    line.name = line.value;
    line.value = next->name == "value" ? next->value : next->name;
  }
  const ForeignSetting owner({section, "", ""});
  if (owner.is_for_kafka() || owner.is_for_other_service()) line.parents.insert(0, section);
  const bool is_flag = line.name.starts_with("--") && line.value.empty() && !line.has_separator;
  Setting own{line.name, is_flag ? "true" : line.value, line.name};
  Setting nested{line.parents + line.name, own.value, line.parents + line.name};
  const bool says_enough = line.name.find_first_of("._-") != std::string::npos &&
                           asks_for_security(own) && !asks_for_security(nested) &&
                           !ForeignSetting(nested).is_for_other_service();
  Setting named = says_enough ? std::move(own) : std::move(nested);
  if (is_listed || line.has_separator || property.parents.empty()) return {std::move(named)};
  // The line is its parent's value, perhaps a secret, or a setting of a file in that value.
  const std::string parent = line.parents.substr(0, line.parents.size() - 1);
  named.origin = parent;
  return {{parent, std::string(trimmed(line.name + " " + line.value)), parent}, std::move(named)};
}

std::string_view foreign_format(const std::vector<Property>& properties) {
  const std::string_view name = properties.front().name;
  if (name.starts_with('<') && !name.starts_with("<%")) return "XML";
  // A template begins with "{{", "{%" or "{#", and an INI file with "[name]".
  const bool is_object = name == "{" || name.starts_with("{\"");
  if (is_object || name == "[" || name.starts_with("[{")) return "JSON";
  // A line with one of our keys applies at any depth.
  const auto is_nested = [](const Property& it) { return !it.parents.empty(); };
  const auto is_ours = [](const Property& it) { return find_key(it.name) != nullptr; };
  const bool is_unread_yaml =
      std::ranges::any_of(properties, is_nested) && std::ranges::none_of(properties, is_ours);
  return is_unread_yaml ? "YAML" : "";
}

const Property* second_protocol(const std::vector<Property>& properties) {
  std::optional<std::string> first;
  const Property* second = nullptr;
  bool has_sections = false;
  bool is_used = false;
  for (const Property& it : properties) {
    has_sections |= it.name.starts_with('[') || it.name == "---";
    const bool is_ours = it.name == "security.protocol";
    const Setting named{it.parents + it.name, it.value, {}};
    const bool names_protocol =
        named.name.ends_with("security.protocol") || named.value.contains("security.protocol");
    if (!is_ours && !(names_protocol && asks_for_security(named))) continue;
    is_used |= is_ours && (has_sections || !it.parents.empty());
    const std::string value = ForeignSetting(named).value;
    if (!first) first = value;
    if (second == nullptr && first != value) second = &it;
  }
  return is_used ? second : nullptr;
}

}  // namespace fencepost::client

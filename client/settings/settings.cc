#include "client/settings/settings.h"

#include <algorithm>

#include "client/settings/foreign_file.h"
#include "client/settings/foreign_setting.h"
#include "client/settings/properties.h"
#include "client/settings/providers.h"
#include "client/settings/security_protocol.h"
#include "client/text/text_file.h"
#include "protocol/base/text.h"

namespace fencepost::client {

namespace {

// The next line may have a secret, or turn TLS on. A JAAS entry, a command and the values of other
// components can have lines that only look like a setting.
bool has_swallowed_setting(const Property& property) {
  const bool has_options =
      property.name.ends_with("sasl.jaas.config") || property.name.ends_with(".command");
  const bool is_ours = find_key(property.name) != nullptr;
  return std::ranges::any_of(property.continuations, [=](std::string_view line) {
    const std::string key(line.substr(0, line.find_first_of("=: \t")));
    const std::string name = ForeignSetting({key, "", ""}).name;
    const std::string_view rest = trimmed(line.substr(key.size()));
    const bool has_equals = rest.starts_with('=');
    const bool has_separator = has_equals || rest.starts_with(':');
    if (!has_options && (has_equals || key == "export") &&
        asks_for_security({key, std::string(trimmed(rest.substr(has_equals ? 1 : 0))), ""}))
      return true;
    if (key.find_first_of("._-") == std::string::npos) return false;
    if (name == "security.protocol" || name.find("enable.auto.") != std::string::npos) return true;
    if (has_options) return false;
    // In a query, these are columns. A client's id that is lost does no harm.
    if (!is_ours && name.ends_with(".id") &&
        (name == "client.id" || !has_separator || line.substr(key.size()).starts_with(" =")))
      return false;
    return find_key(name) != nullptr || name.ends_with("security.protocol") ||
           (is_ours && has_equals && key.find_first_of("/\"'") == std::string::npos);
  });
}

}  // namespace

Result<void> Settings::set(std::string_view name, std::string_view value, ClientRole role) {
  const SettingKey* key = find_key(name);
  if (key == nullptr || (key->spelling == SettingKey::Spelling::exclusive && !key->has(role)))
    return unknown_key(name, role);
  // Other keys are checked when they are read. A variable's provider may be declared later.
  if (key->has(ClientRole::command) && value.find("${") == std::string_view::npos)
    if (Result<void> checked = check_setting(name, value); !checked) return checked;
  put(std::string(name), std::string(value));
  return {};
}

Result<void> Settings::set(std::string_view assignment, ClientRole role) {
  const std::size_t equals = assignment.find('=');
  const std::string_view name = trimmed(assignment.substr(0, equals));
  // What follows a wrong separator may be a password.
  const std::string_view shown = name.substr(0, name.find_first_of(": \t\r\n"));
  if (equals == std::string_view::npos || shown != name)
    return invalid_argument("'" + std::string(shown) + (shown != name ? "..." : "") +
                            "' is not of the form name=value");
  return set(name, trimmed(assignment.substr(equals + 1)), role);
}

Result<void> Settings::read_properties(std::string_view text, const std::string& source) {
  Result<std::vector<Property>> properties = parse_properties(text);
  if (!properties) return invalid_argument(source + properties.error().text);
  if (properties->empty()) return {};
  if (const std::string format(foreign_format(*properties)); !format.empty())
    return invalid_argument(
        source + "line " + std::to_string(properties->front().line) + ": settings in " + format +
        " would have no effect; use a properties file with Kafka's own keys, such as "
        "bootstrap.servers=HOST:PORT, and security.protocol for TLS or SASL");
  if (const Property* other = second_protocol(*properties))
    return invalid_argument(source + "line " + std::to_string(other->line) +
                            ": a second profile or client has another security.protocol; copy the "
                            "settings of one of them to a properties file");
  const SettingKey* addresses = find_key("bootstrap.servers");
  std::string section;
  for (Property& property : *properties) {
    const Property* next = &property == &properties->back() ? nullptr : &property + 1;
    if (property.name.starts_with('[')) section = property.name;
    if (property.name == "export") property = without_first_word(property);
    const std::string origin = source + "line " + std::to_string(property.line) + ": ";
    if (is_misspelled_key(property.name))
      return invalid_argument(origin + unknown_key(property.name, ClientRole::command).text);
    if (has_swallowed_setting(property))
      return invalid_argument(
          origin +
          "the backslash at its end makes the next setting a part of its value; remove it, write "
          "\\\\ for a real one, or join the lines if they are one value");
    const SettingKey* key = find_key(property.name);
    if (key == nullptr) unknown_lines_.append_range(readings_of(property, next, section));
    if (key == addresses) addresses_in_files_ += property.value + ",";
    put(property.name, property.value, origin);
  }
  return {};
}

Result<void> Settings::read_file(const std::string& path) {
  Result<std::string> text = read_setting_file(path, "property file");
  if (!text) return text.error();
  return read_properties(*text, path + ", ");
}

Result<void> Settings::load(const std::string& path, const std::vector<std::string>& assignments,
                            ClientRole role) {
  Result<void> loaded = path.empty() ? Result<void>() : read_file(path);
  for (const std::string& it : assignments)
    if (const Result<void> next = set(it, role); !next)
      loaded = loaded ? next
                      : Error{loaded.error().kind, loaded.error().text + "; " + next.error().text};
  return loaded;
}

void Settings::put(const std::string& name, std::string value, std::string origin) {
  by_name_[name] = {name, std::move(value), std::move(origin), ++count_};
}

const Setting* Settings::find(std::string_view name) const {
  const auto found = by_name_.find(name);
  return found == by_name_.end() ? nullptr : &found->second;
}

const Setting* SettingReader::find_last(Names names) const {
  const auto rank = [](const Setting& it) { return std::pair(!it.value.empty(), it.order); };
  const Setting* last = nullptr;
  for (const std::string_view name : names) {
    const SettingKey* key = find_key(name);
    CHECK(key != nullptr);
    if (!key->has(role_)) continue;
    for (const std::string& alias : split_at(key->names, ' ')) {
      const Setting* setting = settings_.find(alias);
      if (setting != nullptr && (last == nullptr || rank(*setting) > rank(*last))) last = setting;
    }
  }
  return last;
}

Setting SettingReader::resolve(const Setting& setting) {
  const SettingKey& key = *find_key(setting.name);
  Result<std::string> value = expand_variables(setting, settings_);
  const Result<void> checked =
      value ? check_setting(setting.name, *value)
            : Error{value.error().kind, setting.name + ": " + value.error().text};
  if (checked) return {setting.name, std::move(*value), setting.origin, setting.order};
  Error error{checked.error().kind, setting.origin + checked.error().text};
  // librdkafka's aliases take values that Java's names do not, such as -1.
  const bool is_alias = !key.has(ClientRole::command) && setting.name != key.name();
  if (key.type.kind == SettingType::Kind::unsupported || (value && is_alias))
    decline(error);
  else
    refuse(error);
  return {};
}

Setting SettingReader::last_of(Names names) {
  const Setting* last = find_last(names);
  return last == nullptr ? Setting() : resolve(*last);
}

bool SettingReader::is_set(std::string_view name) const {
  const Setting* last = find_last({name});
  return last != nullptr && !last->value.empty();
}

std::string SettingReader::text(Names names) {
  const std::string value = last_of(names).value;
  return value.empty() ? find_key(*names.begin())->default_for(role_) : value;
}

std::string SettingReader::word(std::string_view name) {
  return lower_case(text({name}));
}

std::optional<std::int64_t> SettingReader::number(Names names) {
  return parse_number<std::int64_t>(text(names));
}

bool SettingReader::boolean(std::string_view name) {
  const std::string value = word(name);
  return value.starts_with('t') || value == "1";
}

void SettingReader::require(std::string_view name) {
  if (text({name}).empty())
    fail(invalid_argument("the setting " + std::string(name) + " is required"));
}

void SettingReader::reject(std::string_view name, const std::string& expected) {
  const Setting setting = last_of({name});
  refuse(invalid_argument(setting.origin + (setting.order == 0 ? std::string(name) : setting.name) +
                          " has to be " + expected + ", not " + quoted_value(text({name}))));
}

void SettingReader::decline(const Error& error) {
  if (role_ != ClientRole::processor) return refuse(error);
  ignore(error);
}

void SettingReader::ignore(const Error& error) {
  warnings_.push_back(error.text + "; the setting is ignored");
}

void SettingReader::check_unread_keys() {
  std::vector<std::string> unread;
  for (const auto& [name, setting] : settings_.by_name_) {
    const SettingKey* key = find_key(name);
    if (key == nullptr || setting.value.empty()) continue;
    if (key->has(role_) && key->type.kind == SettingType::Kind::unsupported) resolve(setting);
    const bool is_unread = role_ == ClientRole::processor ? !key->has(role_) : key->roles == 0;
    if (is_unread && lower_case(setting.value) != key->default_for(role_)) unread.push_back(name);
  }
  if (!unread.empty())
    warnings_.push_back(std::string("these settings have no effect") +
                        (role_ == ClientRole::processor ? " on a Processor: " : ": ") +
                        join(unread, ", "));
}

void SettingReader::fail(Error error) {
  if (!error_) error_ = std::move(error);
}

void SettingReader::refuse(const Error& error) {
  if (!refusals_.insert(error.text).second) return;
  if (error_)
    error_->text += "; " + error.text;
  else
    error_ = error;
}

}  // namespace fencepost::client

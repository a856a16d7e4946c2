#include "client/settings/settings.h"

#include <algorithm>

#include "client/settings/properties.h"
#include "client/settings/providers.h"
#include "client/text/text_file.h"
#include "protocol/base/text.h"

namespace fencepost::client {

namespace {

bool is_jaas_entry(const Property& property) {
  return property.name.ends_with("sasl.jaas.config") && property.value.ends_with(';');
}

// A swallowed setting may have a secret, or turn TLS on. JAAS options have the names of settings.
Result<void> check_line(const Property& property) {
  if (const std::string key = misspelled_key(property.name); !key.empty())
    return invalid_argument("unknown setting " + quoted_value(property.name) + "; did you mean " +
                            key);
  if (!is_jaas_entry(property) && std::ranges::any_of(property.continued_keys, find_key))
    return invalid_argument(
        "the backslash at its end makes the next setting a part of its value; remove it, write "
        "\\\\ for a real one, or join the lines if they are one value");
  return check_one_setting(property.name, property.value);
}

// What a message may call a setting that needs security.protocol; empty if it needs none. The text
// of an unknown line may be a secret.
std::string security_request(const std::string& name, std::string_view value) {
  const SettingKey* key = find_key(name);
  if (key == nullptr) return "the unknown key";
  for (const char* prefix : {"ssl.", "sasl.", "https.", "enable.ssl.", "enable.sasl.", "java."})
    if (name.starts_with(prefix)) return name;
  if (key->type.kind == SettingType::Kind::addresses)
    for (const std::string prefix : {"SASL_SSL://", "SSL://", "SASL_PLAINTEXT://"})
      if (upper_case(value).contains(prefix)) return "the address prefix " + prefix;
  return {};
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
  const Result<std::vector<Property>> properties = parse_properties(text);
  if (!properties) return invalid_argument(source + properties.error().text);
  const auto place_of = [&](auto& it) { return source + "line " + std::to_string(it.line); };
  std::vector<Property> known;
  std::vector<std::string> unused;
  for (const Property& property : *properties) {
    if (const Result<void> checked = check_line(property); !checked)
      return invalid_argument(place_of(property) + ": " + checked.error().text);
    if (find_key(property.name) != nullptr) known.push_back(property);
  }
  if (const Result<void> checked = check_one_value_each(known); !checked)
    return invalid_argument(source + checked.error().text);
  for (const Property& property : *properties) {
    const std::string request = security_request(property.name, property.value);
    if (!request.empty() && security_request_.empty())
      security_request_ = request + " in " + place_of(property);
    if (find_key(property.name) == nullptr) unused.push_back(std::to_string(property.line));
  }
  for (const Property& property : known) {
    put(property.name, property.value, place_of(property) + ": ");
    by_name_[property.name].has_backslash =
        property.has_escape || (!property.continued_keys.empty() && !is_jaas_entry(property));
  }
  if (!unused.empty())
    warnings_.push_back(source + (unused.size() == 1 ? "line " : "lines ") + join(unused, ", ") +
                        ": unused, because the key is unknown");
  return {};
}

Result<void> Settings::read_file(const std::string& path) {
  Result<std::string> text = read_setting_file(path, "property file");
  return text ? read_properties(*text, path + ", ") : text.error();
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

std::string SettingReader::security_protocol() {
  if (settings_.find("security.protocol") != nullptr) return word("security.protocol");
  std::string request = settings_.token_source ? "fetch_token" : settings_.security_request_;
  for (const auto& [name, setting] : settings_.by_name_) {
    const bool is_address = find_key(name) == find_key("bootstrap.servers");
    if (request.empty() && !setting.value.empty())
      request = security_request(name, is_address ? text({name}) : "");
  }
  if (!request.empty())
    refuse(invalid_argument(
        "security.protocol is not set, so the client would send plaintext in spite of " + request +
        "; set it to SSL, SASL_SSL or SASL_PLAINTEXT, or to PLAINTEXT if that is intended"));
  return word("security.protocol");
}

std::string SettingReader::backslash_hint(Names names) const {
  for (const std::string_view name : names)
    if (const Setting* setting = find_last({name}); setting != nullptr && setting->has_backslash)
      return "; " + setting->origin + setting->name +
             " has a backslash, which is an escape here and in Java, but not in kcat; write " +
             (name == "sasl.jaas.config" ? R"(\\\\)" : R"(\\)") + " for a real one";
  return {};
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
  warnings_.append_range(settings_.warnings_);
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

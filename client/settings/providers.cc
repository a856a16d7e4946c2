#include "client/settings/providers.h"

#include <re2/re2.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <vector>

#include "client/settings/properties.h"
#include "client/text/text_file.h"
#include "protocol/base/text.h"

namespace fencepost::client {

namespace {

constexpr int variables_max = 64;

std::string provider_setting(const Settings& settings, const std::string& suffix) {
  const Setting* setting = settings.find("config.providers" + suffix);
  return setting == nullptr ? std::string() : setting->value;
}

bool is_declared_provider(const Settings& settings, const std::string& name) {
  return !name.empty() &&
         std::ranges::any_of(split_at(provider_setting(settings, ""), ','),
                             [&name](const std::string& it) { return trimmed(it) == name; });
}

bool is_allowed_path(const std::string& path, const std::string& allowed_paths) {
  if (allowed_paths.empty()) return true;
  return std::ranges::any_of(split_at(allowed_paths, ','), [&path](const std::string& allowed) {
    std::error_code failure;
    const std::filesystem::path inside = std::filesystem::relative(path, trimmed(allowed), failure);
    return !inside.empty() && *inside.begin() != "..";
  });
}

Result<std::string> provide_environment(const std::string& name, const std::string& allowlist) {
  if (!allowlist.empty() && !RE2::FullMatch(name, RE2(allowlist, RE2::Quiet)))
    return invalid_argument(quoted_value(name) + " does not match allowlist.pattern");
  const char* value = std::getenv(name.c_str());
  if (value != nullptr) return std::string(value);
  return invalid_argument("the environment variable " + quoted_value(name) + " is not set");
}

Result<std::string> provide_property(std::string_view bytes, const std::string& path,
                                     const std::string& key) {
  Result<std::vector<Property>> properties = parse_properties(bytes);
  if (properties) std::erase_if(*properties, [&key](const Property& it) { return it.name != key; });
  const Result<void> checked = properties ? check_one_value_each(*properties) : properties.error();
  if (!checked) return invalid_argument(quoted_value(path) + ", " + checked.error().text);
  if (!properties->empty()) return properties->front().value;
  return invalid_argument("the file " + quoted_value(path) + " has no key " + quoted_value(key));
}

// `reference` is "[PATH:]KEY".
Result<std::string> provide(const Settings& settings, const std::string& name,
                            const std::string& reference) {
  const std::size_t colon = reference.find(':');
  const std::string key = colon == std::string::npos ? reference : reference.substr(colon + 1);
  const std::string type = provider_setting(settings, "." + name + ".class");
  const std::string parameters = "." + name + ".param.";
  if (type.ends_with(".EnvVarConfigProvider"))
    return provide_environment(key, provider_setting(settings, parameters + "allowlist.pattern"));
  const bool is_directory = type.ends_with(".DirectoryConfigProvider");
  if (!is_directory && !type.ends_with(".FileConfigProvider"))
    return invalid_argument("config.providers." + name +
                            ".class has to be Kafka's FileConfigProvider, DirectoryConfigProvider "
                            "or EnvVarConfigProvider, not " +
                            quoted_value(type));
  if (colon == std::string::npos) return invalid_argument("write ${" + name + ":PATH:KEY}");
  const std::string path = reference.substr(0, colon) + (is_directory ? "/" + key : "");
  if (!is_allowed_path(path, provider_setting(settings, parameters + "allowed.paths")))
    return invalid_argument(quoted_value(path) + " is outside allowed.paths");
  if (settings.on_file) settings.on_file(path);
  Result<std::string> bytes = read_setting_file(path, "provider " + name);
  if (!bytes) return bytes;
  if (!is_directory) return provide_property(*bytes, path, key);
  const std::string text = plain_lines(*bytes);
  if (const Result<void> checked = check_utf8(text); !checked)
    return invalid_argument(quoted_value(path) + ", " + checked.error().text);
  return std::string(trimmed(text));
}

}  // namespace

Result<std::string> expand_variables(const Setting& setting, const Settings& settings) {
  // A password may look like a variable, and a token command has those of its shell.
  const bool keeps_text = setting.name.starts_with("ssl.") || setting.name.starts_with("sasl.");
  std::string_view value = setting.value;
  std::string out;
  bool is_expanded = false;
  for (int count = 0;; ++count) {
    const std::size_t end = value.find('}', value.find("${"));
    if (end == std::string_view::npos) break;
    if (count == variables_max) return invalid_argument("a value can hold at most 64 variables");
    const std::size_t begin = value.rfind("${", end);
    const std::string variable(value.substr(begin + 2, end - begin - 2));
    const std::size_t colon = variable.find(':');
    const std::string name = colon == std::string::npos ? "" : variable.substr(0, colon);
    if (is_declared_provider(settings, name)) {
      Result<std::string> provided = provide(settings, name, variable.substr(colon + 1));
      if (!provided) return provided;
      out.append(value.substr(0, begin)).append(*provided);
      is_expanded = true;
    } else if (name == "env" || name == "file" || name == "directory") {
      return invalid_argument("the provider '" + name + "' is not declared in config.providers");
    } else if (keeps_text) {
      out += value.substr(0, end + 1);
    } else {
      return invalid_argument(quoted_value("${" + variable + "}") +
                              " names no provider of config.providers; declare one, and write "
                              "${PROVIDER:NAME}");
    }
    if (out.size() > setting_bytes_max) return invalid_argument("the value is larger than 16 MiB");
    value.remove_prefix(end + 1);
  }
  out += value;
  return is_expanded ? std::string(trimmed(out)) : out;
}

}  // namespace fencepost::client

#include "client/settings/settings.h"

#include "client/settings/keys.h"
#include "client/settings/providers.h"
#include "protocol/base/text.h"

namespace fencepost::client {

void Settings::put(const std::string& name, std::string value, std::string origin) {
  by_name_[name] = {name, std::move(value), std::move(origin), ++count_};
}

const Setting* Settings::find(std::string_view name) const {
  const auto found = by_name_.find(name);
  return found == by_name_.end() ? nullptr : &found->second;
}

Setting SettingReader::last_of(Names names) {
  const auto rank = [](const Setting& it) { return std::pair(!it.value.empty(), it.order); };
  const Setting* last = nullptr;
  for (const std::string_view name : names) {
    const Setting* setting = settings_.find(name);
    if (setting != nullptr && (last == nullptr || rank(*setting) > rank(*last))) last = setting;
  }
  if (last == nullptr) return {};
  Result<std::string> value = expand_variables(last->value, settings_);
  // The id is only a label. Java sends it with its unresolved variables too.
  if (!value && last->name == "client.id") return *last;
  if (!value) {
    fail({value.error().kind, last->origin + last->name + ": " + value.error().text});
    return {};
  }
  if (const Result<void> checked = check_setting(last->name, *value); !checked) {
    fail(invalid_argument(last->origin + checked.error().text));
    return {};
  }
  return {last->name, std::move(*value), last->origin, last->order};
}

std::optional<std::int64_t> SettingReader::number(Names names) {
  return parse_number<std::int64_t>(text(names));
}

bool SettingReader::boolean(std::string_view name, bool fallback) {
  const std::string value = lower_case(text({name}));
  return value.empty() ? fallback : value.starts_with('t') || value == "1";
}

void SettingReader::fail(Error error) {
  if (!error_) error_ = std::move(error);
}

}  // namespace fencepost::client

#include "minibroker/server/control/fields.h"

#include <algorithm>
#include <limits>

#include "minibroker/server/control/state_json.h"
#include "protocol/base/nearest.h"
#include "protocol/base/text.h"

namespace fencepost::minibroker::server {

namespace {

using Value = std::variant<std::string, std::int64_t>;

constexpr int body_values_max = 64;

Error wrong(std::string_view field, std::string text) {
  return {ErrorKind::invalid_argument, std::move(text), 0, std::string(field)};
}

Result<Value> number_of(const ControlField& field, std::int64_t number) {
  if (number >= field.min) return Value(number);
  return wrong(field.name, "has to be at least " + std::to_string(field.min) + ", not " +
                               std::to_string(number));
}

Result<Value> read_text(const ControlField& field, const std::string& text) {
  if (field.type != FieldType::text) {
    const std::optional<std::int64_t> number = parse_number<std::int64_t>(text);
    if (!number) return wrong(field.name, "has to be a whole number, not '" + text + "'");
    return number_of(field, *number);
  }
  if (!field.words.empty() && std::ranges::find(field.words, text) == field.words.end())
    return wrong(field.name,
                 "has to be one of " + join(field.words, ", ") + "; not '" + text + "'");
  return Value(text);
}

Result<Value> read_json(const ControlField& field, const Json& json) {
  if (field.type == FieldType::text) {
    if (json.is_string()) return read_text(field, json.get<std::string>());
    return wrong(field.name, "has to be a string, not " + to_text(json));
  }
  if (field.type == FieldType::objects) {
    if (json.is_array() && std::ranges::all_of(json, &Json::is_object)) return Value(json.dump());
    return wrong(field.name, "has to be a list of objects, not " + to_text(json));
  }
  if (field.type == FieldType::boolean) {
    if (json.is_boolean()) return Value(std::int64_t{json.get<bool>()});
    return wrong(field.name, "has to be true or false, not " + to_text(json));
  }
  const bool is_too_large =
      json.is_number_unsigned() &&
      json.get<std::uint64_t>() > std::uint64_t{std::numeric_limits<std::int64_t>::max()};
  if (json.is_number_integer() && !is_too_large) return number_of(field, json.get<std::int64_t>());
  return wrong(field.name, "has to be a whole number, not " + to_text(json));
}

const ControlField* find(std::span<const ControlField> fields, FieldPlace place,
                         std::string_view name) {
  const auto at = std::ranges::find_if(
      fields, [&](const ControlField& it) { return it.place == place && it.name == name; });
  return at == fields.end() ? nullptr : &*at;
}

Error unknown(std::span<const ControlField> fields, FieldPlace place, const std::string& name) {
  std::vector<std::string_view> known;
  for (const ControlField& field : fields)
    if (field.place == place) known.push_back(field.name);
  return wrong(name, "is not a known field" + did_you_mean(name, known));
}

Result<Json> body_of(const ControlRequest& request) {
  if (request.body.empty()) return Json::object();
  // The library copies and prints values recursively, and finds a key by linear search.
  int value_count = 0;
  const auto is_kept = [&value_count](int, Json::parse_event_t event, const Json&) {
    using Token = Json::parse_event_t;
    if (event == Token::value || event == Token::object_start || event == Token::array_start)
      ++value_count;
    return value_count <= body_values_max;
  };
  Json body = Json::parse(request.body, is_kept, false);
  if (value_count > body_values_max)
    return wrong("body", "has more than " + std::to_string(body_values_max) + " JSON values");
  if (body.is_object()) return body;
  return wrong("body", "has to be a JSON object");
}

}  // namespace

Result<ControlValues> ControlValues::read(std::span<const ControlField> fields,
                                          const std::map<std::string, std::string>& path,
                                          const ControlRequest& request) {
  ControlValues values;
  const auto keep = [&](const ControlField* field, FieldPlace place, const std::string& name,
                        const auto& read) -> Result<void> {
    if (field == nullptr) return unknown(fields, place, name);
    Result<Value> value = read(*field);
    if (!value.ok()) return value.error();
    values.values_.insert_or_assign(name, std::move(*value));
    return {};
  };
  for (const auto place : {FieldPlace::path, FieldPlace::query}) {
    for (const auto& [name, text] : place == FieldPlace::path ? path : request.query) {
      Result<void> kept =
          keep(find(fields, place, name), place, name,
               [&given = text](const ControlField& it) { return read_text(it, given); });
      if (!kept.ok()) return kept.error();
    }
  }
  Result<Json> body = body_of(request);
  if (!body.ok()) return body.error();
  for (const auto& [name, json] : body->items()) {
    Result<void> kept =
        keep(find(fields, FieldPlace::body, name), FieldPlace::body, name,
             [&, &value = json](const ControlField& it) { return read_json(it, value); });
    if (!kept.ok()) return kept.error();
  }
  for (const ControlField& field : fields)
    if (field.is_required && !values.has(std::string(field.name)))
      return wrong(field.name, "is missing");
  return values;
}

std::optional<std::string> ControlValues::text(const std::string& name) const {
  const auto at = values_.find(name);
  return at == values_.end() ? std::nullopt : std::optional(std::get<std::string>(at->second));
}

std::optional<std::int64_t> ControlValues::integer(const std::string& name) const {
  const auto at = values_.find(name);
  return at == values_.end() ? std::nullopt : std::optional(std::get<std::int64_t>(at->second));
}

std::optional<int> ControlValues::number(const std::string& name) const {
  constexpr std::int64_t least = std::numeric_limits<int>::min(),
                         most = std::numeric_limits<int>::max();
  const auto value = integer(name);
  return value ? std::optional(static_cast<int>(std::clamp(*value, least, most))) : std::nullopt;
}

std::optional<Duration> ControlValues::duration(const std::string& name) const {
  // As good as for ever. An Instant ends in the year 2262: what is due later would be so at once.
  constexpr std::int64_t longest = std::int64_t{100} * 365 * 24 * 3600 * 1000;
  const auto value = integer(name);
  return value ? std::optional(milliseconds(std::min(*value, longest))) : std::nullopt;
}

}  // namespace fencepost::minibroker::server

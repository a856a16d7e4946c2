#include "tools/check/judge/fields.h"

#include <fnmatch.h>

#include <algorithm>
#include <functional>
#include <nlohmann/json.hpp>

#include "protocol/base/text.h"
#include "tools/check/plan/json_text.h"

namespace fencepost::check {

namespace {

constexpr int field_depth_max = 32;

// Returns whether the member stays.
using MemberFilter = std::function<bool(const std::string& path, std::string_view value)>;

std::string filtered_json(std::string_view json, const std::string& prefix,
                          const MemberFilter& keeps, int depth) {
  if (depth > field_depth_max || (json.front() != '{' && json.front() != '['))
    return std::string(json);
  std::vector<std::string> parts;
  if (json.front() == '[') {
    for (const std::string_view element : json_elements(json))
      parts.push_back(filtered_json(element, prefix, keeps, depth + 1));
    return "[" + join(parts, ",") + "]";
  }
  for (const auto& [name, value] : json_members(json))
    if (const std::string path = prefix + name; keeps(path, value))
      parts.push_back(nlohmann::json(name).dump() + ":" +
                      filtered_json(value, path + ".", keeps, depth + 1));
  return "{" + join(parts, ",") + "}";
}

}  // namespace

bool is_json_structure(std::string_view text) {
  return (text.starts_with('{') || text.starts_with('[')) && json_extent(text) == text.size() &&
         nlohmann::json::accept(text);
}

Nullable without_fields(const Nullable& value, const std::vector<std::string>& patterns) {
  if (patterns.empty() || !value || !is_json_structure(trimmed(*value))) return value;
  const auto keeps = [&](const std::string& path, std::string_view) {
    return std::ranges::none_of(
        patterns, [&](const std::string& it) { return fnmatch(it.c_str(), path.c_str(), 0) == 0; });
  };
  return filtered_json(trimmed(*value), "", keeps, 0);
}

RecordList without_fields(RecordList records, const std::vector<std::string>& patterns) {
  if (!patterns.empty())
    for (TopicRecord& it : records) it.payload.value = without_fields(it.payload.value, patterns);
  return records;
}

std::vector<std::string_view> words_in(std::string_view text) {
  constexpr std::string_view separators = " \t|,;:=\"'{}[]()";
  std::vector<std::string_view> words;
  for (std::size_t at = 0; (at = text.find_first_not_of(separators, at)) != std::string_view::npos;
       at += words.back().size())
    words.push_back(text.substr(at, text.find_first_of(separators, at) - at));
  return words;
}

FieldDifferences differing_fields(const RecordList& first, const RecordList& second) {
  // How much more often the first list has each value. A word's field is "#" and its number.
  std::map<std::string, std::map<std::string_view, int>> surplus;
  for (const RecordList* records : {&first, &second}) {
    const int sign = records == &first ? 1 : -1;
    const auto count = [&](const std::string& path, std::string_view value) {
      if (value.find('{') == std::string_view::npos || value.front() == '"')
        surplus["." + path][value] += sign;
      return true;
    };
    for (const TopicRecord& record : *records) {
      if (!record.payload.value) continue;
      const std::string_view text = trimmed(*record.payload.value);
      int number = 0;
      if (is_json_structure(text))
        filtered_json(text, "", count, 0);
      else
        for (const std::string_view word : words_in(text))
          surplus["#" + std::to_string(++number)][word] += sign;
    }
  }
  FieldDifferences found;
  for (const auto& [field, values] : surplus)
    if (std::ranges::all_of(values, [](const auto& it) { return it.second == 0; }))
      found.has_stable_field = true;
    else
      (field.front() == '#' ? found.word_numbers : found.paths).push_back(field.substr(1));
  return found;
}

}  // namespace fencepost::check

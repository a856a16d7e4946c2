// Lines are joined first and taken apart then, with their escapes still in them.
#include "client/settings/properties.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <map>
#include <optional>

#include "client/text/text_file.h"

namespace fencepost::client {

namespace {

constexpr std::string_view blanks = " \t\f";

std::string_view without_indent(std::string_view text) {
  return text.substr(std::min(text.find_first_not_of(blanks), text.size()));
}

std::string_view take_line(std::string_view& text, int& line_number) {
  const std::string_view line = text.substr(0, text.find('\n'));
  text.remove_prefix(std::min(line.size() + 1, text.size()));
  ++line_number;
  return line;
}

bool is_continued(std::string_view line) {
  const std::size_t last = line.find_last_not_of('\\');
  const std::size_t count = line.size() - (last == std::string_view::npos ? 0 : last + 1);
  return count % 2 == 1;
}

// Takes the four digits behind '\u' off the text; nothing when they are none.
std::optional<std::uint32_t> take_code_unit(std::string_view& text) {
  std::uint32_t unit = 0;
  const std::string_view digits = text.substr(0, 4);
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), unit, 16);
  if (error != std::errc() || end != digits.data() + 4) return std::nullopt;
  text.remove_prefix(4);
  return unit;
}

// The text without its escapes; nothing when one is no character.
std::optional<std::string> unescaped(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const char letter = text.front();
    text.remove_prefix(1);
    if (letter != '\\' || text.empty()) {
      if (letter != '\\') out += letter;
      continue;
    }
    const char escaped = text.front();
    text.remove_prefix(1);
    constexpr std::string_view names = "tnrf";
    const std::size_t known = names.find(escaped);
    if (escaped != 'u') {
      out += known == std::string_view::npos ? escaped : "\t\n\r\f"[known];
      continue;
    }
    std::optional<std::uint32_t> code = take_code_unit(text);
    if (!code.has_value()) return std::nullopt;
    if (*code >= 0xd800 && *code < 0xdc00) {  // the first half of a pair
      if (!text.starts_with("\\u")) return std::nullopt;
      text.remove_prefix(2);
      const std::optional<std::uint32_t> second = take_code_unit(text);
      if (!second.has_value() || *second < 0xdc00 || *second > 0xdfff) return std::nullopt;
      code = 0x10000 + ((*code - 0xd800) << 10) + (*second - 0xdc00);
    }
    append_utf8(out, *code);
  }
  return out;
}

// Where the name ends: at the first '=', ':' or blank without a '\' before it.
std::size_t end_of_name(std::string_view line) {
  constexpr std::string_view ends = "=: \t\f";
  std::size_t i = 0;
  while (i < line.size() && ends.find(line[i]) == std::string_view::npos)
    i += line[i] == '\\' ? 2U : 1U;
  return std::min(i, line.size());
}

}  // namespace

Result<std::vector<Property>> parse_properties(std::string_view text) {
  const std::string lines = plain_lines(text);
  text = lines;
  std::vector<Property> properties;
  for (int line_number = 0; !text.empty();) {
    std::string_view part = without_indent(take_line(text, line_number));
    const int first_line = line_number;
    if (part.empty() || part.front() == '#' || part.front() == '!') continue;
    std::string line;
    std::vector<std::string> continued_keys;
    while (is_continued(part) && !text.empty()) {
      line.append(part.substr(0, part.size() - 1));
      part = without_indent(take_line(text, line_number));
      continued_keys.emplace_back(part.substr(0, end_of_name(part)));
    }
    line.append(part);
    if (const Result<void> checked = check_utf8(line, first_line); !checked) return checked.error();
    const std::size_t name_end = end_of_name(line);
    std::string_view rest = without_indent(std::string_view(line).substr(name_end));
    if (rest.starts_with('=') || rest.starts_with(':')) rest = without_indent(rest.substr(1));
    const std::optional<std::string> name = unescaped(std::string_view(line).substr(0, name_end));
    std::optional<std::string> value = unescaped(rest);
    if (!name.has_value() || !value.has_value())
      return invalid_argument("line " + std::to_string(first_line) +
                              R"(: '\u' needs four digits; write \\ for a real backslash)");
    value->erase(value->find_last_not_of(" \t\r\n\f") + 1);
    properties.push_back(
        {first_line, *name, std::move(*value), std::move(continued_keys), rest.contains('\\')});
  }
  return properties;
}

Result<void> check_one_value_each(const std::vector<Property>& properties) {
  std::map<std::string_view, const Property*> firsts;
  for (const Property& property : properties) {
    const Property& first = *firsts.emplace(property.name, &property).first->second;
    if (first.value != property.value)
      return invalid_argument("lines " + std::to_string(first.line) + " and " +
                              std::to_string(property.line) +
                              " give one key different values; keep only one of them");
  }
  return {};
}

}  // namespace fencepost::client

#include "tools/cli/table.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "protocol/base/terminal_text.h"
#include "protocol/base/text.h"

namespace fencepost::tools {

namespace {

std::string text_of(const Cell& cell) {
  if (const auto* text = std::get_if<std::string>(&cell)) return *text;
  if (const auto* number = std::get_if<std::int64_t>(&cell)) return std::to_string(*number);
  if (const auto* is_so = std::get_if<bool>(&cell)) return *is_so ? "yes" : "no";
  const auto* list = std::get_if<std::vector<std::string>>(&cell);
  return list == nullptr ? "None" : join(*list, ",");
}

nlohmann::ordered_json json_of(const Cell& cell) {
  if (const auto* text = std::get_if<std::string>(&cell)) return *text;
  if (const auto* number = std::get_if<std::int64_t>(&cell)) return *number;
  if (const auto* is_so = std::get_if<bool>(&cell)) return *is_so;
  if (const auto* list = std::get_if<std::vector<std::string>>(&cell)) return *list;
  return nullptr;
}

std::string camel_case(std::string name) {
  if (!name.empty() && name[0] >= 'A' && name[0] <= 'Z')
    name[0] = static_cast<char>(name[0] - 'A' + 'a');
  return name;
}

}  // namespace

std::string aligned(const std::vector<std::vector<std::string>>& rows, std::size_t indentation) {
  std::vector<std::vector<std::string>> escaped = rows;
  for (auto& row : escaped)
    for (std::string& cell : row) cell = escape_controls(cell);
  std::vector<std::size_t> widths;
  for (const auto& row : escaped) {
    widths.resize(std::max(widths.size(), row.size()));
    for (std::size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], row[i].size());
  }
  std::string text;
  for (const auto& row : escaped) {
    std::string line(indentation, ' ');
    for (std::size_t i = 0; i < row.size(); ++i)
      line += row[i] + std::string(widths[i] - row[i].size() + 2, ' ');
    line.erase(line.find_last_not_of(' ') + 1);
    text += line + "\n";
  }
  return text;
}

std::string to_text(const Table& table) {
  std::vector<std::vector<std::string>> rows{table.columns};
  for (const auto& cells : table.rows) {
    auto& row = rows.emplace_back();
    for (const Cell& cell : cells) row.push_back(text_of(cell));
  }
  return aligned(rows);
}

std::string to_json_lines(const Table& table) {
  std::string text;
  for (const auto& row : table.rows) {
    nlohmann::ordered_json object = nlohmann::ordered_json::object();
    for (std::size_t i = 0; i < row.size(); ++i)
      object[camel_case(table.columns[i])] = json_of(row[i]);
    text += object.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace) + "\n";
  }
  return escape_json_controls(text);
}

}  // namespace fencepost::tools

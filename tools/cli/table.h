// Rows under named columns, printed for people or as JSON.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <variant>
#include <vector>

namespace fencepost::tools {

// JSON has the value as it is, and null for none. People read None, as in Kafka's tools, and a list
// with commas.
using Cell =
    std::variant<std::monostate, bool, std::int64_t, std::string, std::vector<std::string>>;

struct Table {
  std::vector<std::string> columns;  // in TitleCase, as Kafka's tools name them
  std::vector<std::vector<Cell>> rows;
};

// Columns as wide as their widest cell, two spaces apart, behind so many; a line each.
// Control characters in cells are escaped.
std::string aligned(const std::vector<std::vector<std::string>>& rows, std::size_t indentation = 0);

std::string to_text(const Table& table);
// One object a line, the columns' names in camelCase.
std::string to_json_lines(const Table& table);

}  // namespace fencepost::tools

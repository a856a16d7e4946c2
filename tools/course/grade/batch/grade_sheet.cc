#include "tools/course/grade/batch/grade_sheet.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>

#include "client/text/text_file.h"
#include "protocol/base/text.h"
#include "tools/course/grade/batch/sheet_layout.h"
#include "tools/course/grade/submitted_text.h"

namespace fencepost::grade {

namespace {

using SheetCells = std::vector<SheetCell>;

// RFC 4180, with any line ends. CSV libraries do not say where in the file a cell is.
Result<std::vector<SheetCells>> split_cells(const std::string& bytes, char separator) {
  std::vector<SheetCells> rows(1);
  const std::string ends{separator, '\r', '\n'};
  for (std::size_t at = bytes.starts_with("\xef\xbb\xbf") ? 3 : 0; at <= bytes.size(); ++at) {
    const std::size_t begin = at;
    std::string text;
    at = std::min(bytes.find_first_not_of(' ', at), bytes.size());
    for (bool is_first = true; bytes[at] == '"'; is_first = false) {
      const std::size_t close = bytes.find('"', at + 1);
      if (close == std::string::npos)
        return invalid_argument(fmt::format("a quote in row {} is never closed", rows.size()));
      text.append(is_first ? "" : "\"").append(bytes, at + 1, close - at - 1);
      at = close + 1;
    }
    const std::size_t end = std::min(bytes.find_first_of(ends, at), bytes.size());
    text.append(bytes, at, end - at);
    rows.back().push_back({std::string(trimmed(submitted_text(text))), begin, end});
    at = bytes.compare(end, 2, "\r\n") == 0 ? end + 1 : end;
    if (bytes[end] != separator) rows.emplace_back();
  }
  return rows;
}

std::optional<std::size_t> feedback_column(const SheetLayout& layout, const GradeSheet& sheet) {
  const std::string item = sheet.column.substr(0, sheet.column.rfind(" ("));
  for (const std::size_t it :
       layout.find(sheet.platform == Platform::moodle
                       ? "feedback comments|feedback als kommentar|feedback par commentaires"
                       : RE2::QuoteMeta(item) + R"( \(feedback\))"))
    if (it != sheet.mark_column) return it;
  return std::nullopt;
}

std::string cell_text(const SheetCells& row, const std::vector<std::size_t>& columns) {
  std::vector<std::string> parts;
  for (const std::size_t it : columns)
    if (it < row.size() && !row[it].text.empty()) parts.push_back(row[it].text);
  return join(parts, " ");
}

// Nothing for an empty cell or 0, which Canvas shows for an assignment without points.
Result<std::optional<double>> parse_mark_max(const std::string& text, GradeSheet& sheet) {
  static const RE2 number(R"((\d{1,6})(?:([.,])(\d\d?|\d{5}))?)");
  if (text.empty()) return std::optional<double>();
  std::string whole, point, decimals;
  double value = 0;
  if (!RE2::FullMatch(text, number, &whole, &point, &decimals) ||
      !RE2::FullMatch(whole + "." + decimals + "0", "(.*)", &value))
    return invalid_argument("the maximum of '" + sheet.column + "' is '" + text +
                            "'; write it as a number, such as 20 or 20.00, or give --out-of");
  if (!point.empty()) sheet.has_decimal_comma = point == ",";
  return value > 0 ? std::optional(value) : std::nullopt;
}

// Canvas keeps the maximum in a row without an id, which sorting can move anywhere. The row's name
// may be translated, but it is always indented.
Result<std::string> canvas_mark_max(const std::vector<SheetCells>& rows, const SheetLayout& layout,
                                    const GradeSheet& sheet) {
  static const RE2 indented(R"(^"?    )");
  std::vector<std::string> certain, others;
  for (const SheetCells& row : rows) {
    const std::string name = cell_text(row, layout.names);
    const std::string value = cell_text(row, {sheet.mark_column});
    if (name.empty() || !cell_text(row, layout.id).empty()) continue;
    if (lower_case(name) == "points possible" ||
        RE2::PartialMatch(sheet.bytes.substr(row[layout.names.front()].begin, 5), indented))
      certain.push_back(value);
    else if (!value.empty())
      others.push_back(value);
  }
  if (certain.size() == 1) return certain.front();
  if (certain.empty() && others.empty()) return std::string();
  return invalid_argument("it is unclear which row is Points Possible; give --out-of POINTS");
}

// The maximum of rows that have none of their own; empty if the sheet states none.
Result<std::string> column_mark_max(const std::vector<SheetCells>& rows, const SheetLayout& layout,
                                    const GradeColumn& column, const GradeSheet& sheet) {
  if (column.kind != GradeColumn::Kind::points)
    return invalid_argument(fmt::format(
        "'{}' {}; choose another with --column, or give the number for full marks with --out-of",
        sheet.column,
        column.kind == GradeColumn::Kind::computed ? "is a total that the platform computes"
                                                   : "is not known to be a column of points"));
  if (layout.platform == Platform::canvas) return canvas_mark_max(rows, layout, sheet);
  return column.mark_max;
}

// The sheet's maximum is read even if an option replaces it, because it shows the decimal sign.
Result<void> set_marks_max(const Result<std::string>& column_max, const SheetLayout& layout,
                           const SheetOptions& options, GradeSheet& sheet) {
  if (!column_max && !options.mark_max) return column_max.error();
  const std::string common = column_max ? *column_max : "";
  for (SheetRow& row : sheet.rows) {
    const auto stated = parse_mark_max(
        layout.mark_max.empty() ? common : cell_text(row.cells, layout.mark_max), sheet);
    if (!stated && !options.mark_max) return stated.error();
    row.mark_max = options.mark_max ? options.mark_max : *stated;
    if (row.mark_max.has_value() != sheet.rows.front().mark_max.has_value())
      return invalid_argument("only some rows have a maximum; give --out-of POINTS");
  }
  return {};
}

Result<void> add_sheet_rows(const std::vector<SheetCells>& rows, std::size_t header,
                            const SheetLayout& layout, GradeSheet& sheet) {
  static const RE2 participant(R"((\D*)(\d+)(?:\.0+)?)");
  static const RE2 word(R"(\pL\pL)");
  const auto moodle_column = [&](const char* pattern) {
    return layout.platform == Platform::moodle ? layout.find(pattern) : std::vector<std::size_t>();
  };
  const auto group = moodle_column("group|gruppe|groupe|grupo|gruppo|groep");
  static const RE2 no("(?i)no|nein|non|não|nee");
  const auto can_change = moodle_column(
      "grade can be changed|bewertung kann geändert werden|la note peut être modifiée|"
      "la calificación puede ser cambiada|la valutazione può essere cambiata|a nota pode ser "
      "alterada\\.?");
  if (!moodle_column("scale|skala|barème|escala|scala|schaal").empty() && layout.mark_max.empty())
    return invalid_argument(
        "the assignment is graded on a scale; set its grade type to Point in Moodle");
  for (std::size_t i = header + 1; i < rows.size(); ++i) {
    const SheetCells& row = rows[i];
    const std::string id = cell_text(row, layout.id);
    const std::string name = cell_text(row, layout.names.empty() ? layout.login : layout.names);
    if (layout.id.empty() ? name.empty() : id.empty()) continue;
    // In "Lee, Ann" without quotes, the first name would be replaced by the mark.
    if (layout.grades.empty() && layout.names == std::vector{sheet.mark_column - 1} &&
        name_words(name).size() == 1 &&
        RE2::PartialMatch(cell_text(row, {sheet.mark_column}), word))
      return invalid_argument(fmt::format(
          "row {} has text in place of a mark; put a name with a comma in quotes", i + 1));
    if (row.size() > rows[header].size() && !row.back().text.empty())
      return invalid_argument(fmt::format("row {} has more cells than the headings", i + 1));
    SheetRow student{name.empty() ? id : name, "", row};
    if (!id.empty() && !RE2::FullMatch(id, participant, &student.anonymous_name, &student.id))
      return invalid_argument(fmt::format("row {} has '{}' in place of an id", i + 1, id));
    student.login = cell_text(row, layout.login);
    student.group = cell_text(row, group);
    student.is_locked = RE2::FullMatch(cell_text(row, can_change), no);
    sheet.rows.push_back(std::move(student));
  }
  if (sheet.rows.empty()) return invalid_argument("the sheet has no students");
  return {};
}

struct SheetReading {
  char separator = ',';
  std::vector<SheetCells> rows;
  std::size_t header = 0;
  SheetLayout layout;
};

// A title above the table may say "Name" too, so the row with the most known headings counts.
Result<SheetReading> find_headings(const std::string& bytes) {
  constexpr std::size_t title_rows_max = 10;
  Result<SheetReading> best = invalid_argument(
      "expected Moodle's, Canvas's, Blackboard's or Brightspace's sheet as CSV, in English if in "
      "doubt, or a list that starts with the line Name,Mark and is marked with --column Mark");
  std::size_t known_max = 0;
  for (const char separator : {',', ';', '\t'}) {
    const Result<std::vector<SheetCells>> rows = split_cells(bytes, separator);
    if (!rows && !best) best = rows.error();
    for (std::size_t i = 0; rows && i < std::min(rows->size(), title_rows_max); ++i) {
      std::vector<std::string> headings;
      for (const SheetCell& cell : (*rows)[i]) headings.push_back(cell.text);
      SheetLayout it = sheet_layout(std::move(headings));
      const std::size_t known = it.id.size() + it.names.size() + it.login.size() + it.grades.size();
      if (!it.identifies_students() || known <= known_max) continue;
      known_max = known;
      best = SheetReading{separator, *rows, i, std::move(it)};
    }
  }
  return best;
}

}  // namespace

Result<GradeSheet> parse_grade_sheet(std::string bytes, const SheetOptions& options) {
  if (bytes.starts_with("PK\3\4") || bytes.starts_with("\xd0\xcf"))
    return invalid_argument("this is a workbook; export the sheet as CSV");
  if (const Result<void> checked = client::check_utf8(bytes); !checked)
    return invalid_argument(checked.error().text + R"( (in Excel, "CSV UTF-8"))");
  const Result<SheetReading> reading = find_headings(bytes);
  if (!reading) return reading.error();
  const auto& [separator, rows, header, layout] = *reading;
  const Result<GradeColumn> column = choose_grade_column(layout, options.column);
  if (!column) return column.error();
  GradeSheet sheet{std::move(bytes), layout.platform, separator, separator == ';'};
  sheet.column = layout.headings[column->index];
  sheet.mark_column = column->index;
  sheet.feedback_column = feedback_column(layout, sheet);
  Result<void> done = add_sheet_rows(rows, header, layout, sheet);
  if (done)
    done = set_marks_max(column_mark_max(rows, layout, *column, sheet), layout, options, sheet);
  if (!done) return done.error();
  return sheet;
}

std::vector<std::string> SheetRow::keys() const {
  std::vector<std::string> all = name_keys(name);
  if (const std::vector<std::string> own = name_keys(login); !own.empty())
    all.push_back(own.front());
  return all;
}

std::string SheetRow::value(std::size_t column) const {
  return column < cells.size() && cells[column].text != "-" ? cells[column].text : "";
}

std::string with_marks(const GradeSheet& sheet, const std::map<std::size_t, SheetEntry>& entries) {
  std::string bytes;
  std::size_t copied = 0;
  for (const auto& [index, entry] : entries) {
    const SheetCells& row = sheet.rows[index].cells;
    std::string text = fmt::format("{:.2f}", entry.mark);
    if (text.ends_with(".00")) text.resize(text.size() - 3);
    if (sheet.has_decimal_comma) std::ranges::replace(text, '.', ',');
    const char* quote = text.find(sheet.separator) == std::string::npos ? "" : "\"";
    std::map<std::size_t, std::string> cells{{sheet.mark_column, quote + text + quote}};
    if (!entry.feedback_cell.empty()) cells[sheet.feedback_column.value()] = entry.feedback_cell;
    std::size_t last = row.size() - 1;
    for (const auto& [column, cell] : cells) {
      const bool is_missing = column > last;
      bytes.append(sheet.bytes, copied, (is_missing ? row.back().end : row[column].begin) - copied);
      bytes.append(is_missing ? column - last : 0, sheet.separator).append(cell);
      copied = is_missing ? row.back().end : row[column].end;
      last = std::max(last, column);
    }
  }
  return bytes.append(sheet.bytes, copied);
}

}  // namespace fencepost::grade

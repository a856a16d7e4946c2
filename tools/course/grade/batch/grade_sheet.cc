#include "tools/course/grade/batch/grade_sheet.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>

#include "protocol/base/text.h"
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

std::vector<std::size_t> columns_matching(const SheetCells& header, const std::string& pattern) {
  const RE2 heading("(?is)" + pattern);
  std::vector<std::size_t> found;
  for (std::size_t i = 0; i < header.size(); ++i)
    if (RE2::FullMatch(header[i].text, heading)) found.push_back(i);
  return found;
}

struct SheetLayout {
  Platform platform = Platform::none;
  std::vector<std::size_t> id, names, marks, mark_max;  // each is empty if there is no such column
};

// Moodle translates its headings.
std::optional<SheetLayout> layout_of_header(const SheetCells& header) {
  const auto find = [&header](const char* pattern) { return columns_matching(header, pattern); };
  const auto id = find("id|identifier|identifiant|identificador|identificativo|identificatie");
  if (const auto student = find("student|student name"); !student.empty() && !id.empty())
    return SheetLayout{Platform::canvas, id, student, find(R"(.*\(\d+\))"), {}};
  if (const auto last = find("lastname"); !last.empty() && !id.empty())
    return SheetLayout{Platform::canvas, id, find("lastname|firstname"), find(R"(.*\(\d+\))"), {}};
  const auto mark = find("grade|bewertung|note|calificación|valutazione|avaliação|nota|cijfer");
  const auto mark_max = find(
      "maximum grade|bestwertung|note maximale|calificación máxima|valutazione massima|"
      "nota máxima|maximumcijfer|maximum cijfer");
  if (!id.empty() && !(mark.empty() && mark_max.empty()))
    return SheetLayout{Platform::moodle, id,
                       find("full name|vollständiger name|nom complet|nombre completo|"
                            "nome|nome completo|volledige naam"),
                       mark, mark_max};
  // Moodle's gradebook has no id that its download has too.
  const auto names =
      find("first name|last name|surname|vorname|nachname|prénom|nom|nom de famille");
  if (names.size() != 2) return std::nullopt;
  return SheetLayout{Platform::none, {}, names, find(R"(.+: .+\((?:real|punkte|brut)\))"), {}};
}

Result<std::size_t> mark_column(const SheetCells& header, const SheetLayout& layout,
                                const std::string& wanted) {
  std::vector<std::size_t> found =
      wanted.empty()
          ? layout.marks
          : columns_matching(header, R"((?:[^:]+: )?)" + RE2::QuoteMeta(submitted_text(wanted)) +
                                         R"((?: \([^()]*\))?)");
  // Moodle exports an item once for each display type, and once more for its feedback.
  const bool has_display_types = layout.platform == Platform::none && !found.empty();
  if (has_display_types)
    std::erase_if(found, [&](std::size_t it) {
      return std::ranges::count(layout.marks, it) == 0 && header[it].text.ends_with(')') &&
             !lower_case(header[it].text).ends_with(lower_case(wanted));
    });
  if (found.size() == 1) return found.front();
  if (found.empty() && has_display_types)
    return invalid_argument("'" + wanted +
                            "' has no column of points; export the sheet with the display type "
                            "Real, or give --column the whole heading");
  std::vector<std::string> headings;
  for (std::size_t i = 0; i < header.size(); ++i)
    if (layout.marks.empty() || std::ranges::count(layout.marks, i) != 0)
      headings.push_back("'" + header[i].text + "'");
  return invalid_argument("choose the column for the marks with --column: " + join(headings, ", "));
}

std::optional<std::size_t> feedback_column(const SheetCells& header, const GradeSheet& sheet) {
  const std::string item = sheet.column.substr(0, sheet.column.rfind(" ("));
  for (const std::size_t it : columns_matching(
           header, sheet.platform == Platform::moodle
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
                            "'; write it as a number, such as 20 or 20.00");
  if (!point.empty()) sheet.has_decimal_comma = point == ",";
  return value > 0 ? std::optional(value) : std::nullopt;
}

Result<void> add_sheet_rows(const std::vector<SheetCells>& rows, std::size_t header,
                            const SheetLayout& layout, GradeSheet& sheet) {
  static const RE2 participant(R"((\D*)(\d+)(?:\.0+)?)");
  const auto moodle_column = [&](const char* pattern) {
    return layout.platform == Platform::moodle ? columns_matching(rows[header], pattern)
                                               : std::vector<std::size_t>();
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
  const auto login = columns_matching(rows[header], "sis login id|username");
  std::string column_max;
  for (std::size_t i = header + 1; i < rows.size(); ++i) {
    const SheetCells& row = rows[i];
    const std::string id = cell_text(row, layout.id), name = cell_text(row, layout.names);
    if (layout.platform == Platform::canvas && id.empty() && sheet.rows.empty() && !name.empty())
      column_max = cell_text(row, {sheet.mark_column});  // the row "Points Possible"
    if (layout.id.empty() ? name.empty() : id.empty()) continue;
    if (row.size() > rows[header].size() && !row.back().text.empty())
      return invalid_argument(fmt::format("row {} has more cells than the headings", i + 1));
    SheetRow student{name.empty() ? id : name, "", row};
    if (!id.empty() && !RE2::FullMatch(id, participant, &student.anonymous_name, &student.id))
      return invalid_argument(fmt::format("row {} has '{}' in place of an id", i + 1, id));
    const auto mark_max = parse_mark_max(
        layout.mark_max.empty() ? column_max : cell_text(row, layout.mark_max), sheet);
    if (!mark_max) return mark_max.error();
    student.login = cell_text(row, login);
    student.group = cell_text(row, group);
    student.is_locked = RE2::FullMatch(cell_text(row, can_change), no);
    student.mark_max = *mark_max;
    sheet.rows.push_back(std::move(student));
  }
  if (sheet.rows.empty()) return invalid_argument("the sheet has no students");
  return {};
}

}  // namespace

Result<GradeSheet> parse_grade_sheet(std::string bytes, const std::string& column) {
  constexpr std::size_t title_rows_max = 10;
  if (bytes.starts_with("PK\3\4") || bytes.starts_with("\xd0\xcf"))
    return invalid_argument("this is a workbook; export the sheet as CSV");
  if (bytes.substr(0, 4).find('\0') != std::string::npos)
    bytes = "\xef\xbb\xbf" + submitted_text(bytes);
  Error failure = invalid_argument(
      "expected Moodle's grading worksheet (Identifier, Grade), Moodle's gradebook (First name, "
      "Last name) or Canvas's gradebook (Student, ID), as CSV; export it in English if in doubt");
  for (const char separator : {',', ';', '\t'}) {
    const Result<std::vector<SheetCells>> rows = split_cells(bytes, separator);
    if (!rows) failure = rows.error();
    for (std::size_t i = 0; rows && i < std::min(rows->size(), title_rows_max); ++i) {
      const std::optional<SheetLayout> layout = layout_of_header((*rows)[i]);
      if (!layout) continue;
      const Result<std::size_t> marks = mark_column((*rows)[i], *layout, column);
      if (!marks) return marks.error();
      GradeSheet sheet{
          bytes, layout->platform, separator, separator == ';', (*rows)[i][*marks].text, *marks};
      sheet.feedback_column = feedback_column((*rows)[i], sheet);
      if (const Result<void> added = add_sheet_rows(*rows, i, *layout, sheet); !added)
        return added.error();
      return sheet;
    }
  }
  return failure;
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

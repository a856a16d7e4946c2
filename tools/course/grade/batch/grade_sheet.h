// A grade sheet as a course platform exports it. The platform must accept it again, so cells are
// replaced in place, and every other byte stays.
#pragma once

#include <map>
#include <optional>

#include "protocol/base/result.h"
#include "tools/course/grade/batch/student_name.h"

namespace fencepost::grade {

struct SheetCell {
  std::string text;       // decoded and trimmed
  std::size_t begin = 0;  // in GradeSheet::bytes
  std::size_t end = 0;
};

struct SheetRow {
  std::string name;
  std::string id;                // as in the platform's download; empty if the sheet has none
  std::vector<SheetCell> cells;  // a spreadsheet may leave out the empty cells at a row's end
  std::optional<double> mark_max = std::nullopt;
  std::string group = {};           // only if Moodle's assignment is handed in by groups
  std::string anonymous_name = {};  // Moodle's "Participant", in the sheet's language
  std::string login = {};
  bool is_locked = false;  // Moodle ignores this row of an upload

  // The name_keys() of the name, and the key of the login.
  [[nodiscard]] std::vector<std::string> keys() const;
  // Returns the cell's text, or "" for Moodle's placeholder "-".
  [[nodiscard]] std::string value(std::size_t column) const;
};

struct GradeSheet {
  std::string bytes;
  Platform platform = Platform::none;
  char separator = ',';
  bool has_decimal_comma = false;
  std::string column = {};
  std::size_t mark_column = 0;
  std::optional<std::size_t> feedback_column = std::nullopt;
  std::vector<SheetRow> rows = {};  // of the students
};

struct SheetOptions {
  std::string column;              // may be empty if only one column can be meant
  std::optional<double> mark_max;  // replaces the sheet's maximum
};

// The error says what is wrong with the file, or names the option that settles a doubt.
Result<GradeSheet> parse_grade_sheet(std::string bytes, const SheetOptions& options);

struct SheetEntry {
  double mark = 0;
  std::string feedback_cell = {};  // quoted; if empty, the sheet's cell stays
};

// Returns the file with these entries, by index of GradeSheet::rows. Marks get two decimals.
std::string with_marks(const GradeSheet& sheet, const std::map<std::size_t, SheetEntry>& entries);

}  // namespace fencepost::grade

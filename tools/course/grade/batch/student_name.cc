#include "tools/course/grade/batch/student_name.h"

#include <re2/re2.h>

#include "protocol/base/text.h"
#include "tools/course/grade/submitted_text.h"

namespace fencepost::grade {

std::optional<StudentName> platform_name(const std::string& entry) {
  static const RE2 moodle(R"((?s)(.+?)_(\d+)_assign(?:submission|feedback)_.*)");
  // Short numbers, as in lab_1_2_ann.yaml, are somebody's own numbering.
  static const RE2 canvas(R"((?s)(.+?)_(?:(?i:late)_)?(\d{3,})_(?:\d{4,}_.+|(?:text|link)\.html))");
  const std::string text = submitted_text(entry);
  StudentName student;
  if (RE2::FullMatch(text, moodle, &student.name, &student.id) ||
      RE2::FullMatch(text, canvas, &student.name, &student.id))
    return student;
  return std::nullopt;
}

StudentName student_name(const std::string& entry, bool is_folder) {
  static const RE2 extensions(R"((?is)(.+?)(?:\.(?:fencepost|json|txt|ya?ml|zip|pdf|docx?))+)");
  if (const std::optional<StudentName> student = platform_name(entry)) return *student;
  const std::string text = submitted_text(entry);
  std::string stem;
  return {!is_folder && RE2::FullMatch(text, extensions, &stem) ? stem : text};
}

}  // namespace fencepost::grade

// Decides which files are one student's. A wrong merge gives one student the marks of another, so
// only a platform's layout, the roster and the names in the files count as evidence. The words in a
// file's name never do.
#pragma once

#include "tools/course/grade/batch/answer_file.h"
#include "tools/course/grade/batch/grade_sheet.h"

namespace fencepost::grade {

// The files behind one row of the marks.
struct StudentFiles {
  StudentName student;
  std::vector<std::string> entries;
  std::vector<AnswerFile> files;
  std::string folder = {};                 // that holds the first entry
  std::vector<std::string> warnings = {};  // for the lecturer

  [[nodiscard]] std::set<std::string> signatures() const;
};

// Says why the files may be from several students.
std::optional<std::string> why_several_students(const StudentFiles& candidate);

// `candidates` has an item for each id of a platform and for each other entry. Every file ends up
// in one row. `roster` may be null.
std::vector<StudentFiles> identify_students(std::vector<StudentFiles> candidates,
                                            const GradeSheet* roster);

}  // namespace fencepost::grade

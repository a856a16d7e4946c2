// The files behind one row of the marks, and what they show about the number of their authors.
#pragma once

#include "tools/course/grade/batch/answer_file.h"

namespace fencepost::grade {

struct StudentFiles {
  StudentName student;
  std::vector<std::string> entries;
  std::vector<AnswerFile> files;
  std::string folder = {};                 // that holds the first entry
  std::vector<std::string> warnings = {};  // for the lecturer
  std::string split_from = {};             // the entry of several students that it was a part of

  [[nodiscard]] std::set<std::string> signatures() const;
  // True if its name or a signature is not UTF-8, so that it may be anybody's.
  [[nodiscard]] bool has_unreadable_name() const;
  // True for a folder or a zip archive.
  [[nodiscard]] bool is_folder() const { return files.front().path != entries.front(); }
};

// One item for each entry of the innermost folder that holds all the files.
std::vector<StudentFiles> parts_of(const StudentFiles& whole);

// The longest name of each person. "Tom" and "T. Kurz" count as "Tom Kurz".
std::vector<std::string> distinct_people(const std::set<std::string>& names);

// True if every answer is signed by one person, or if only the entry's namesake has signed.
bool is_signed_by_one(const StudentFiles& candidate);

// True for an unsigned file that is still named after its exercise, as the course saves it.
bool is_loose_answer(const AnswerFile& file);

// The most unsigned parts that answer one exercise under unrelated names, unlike "lab" and "lab
// v2".
std::size_t unsigned_authors(const StudentFiles& folder);

// Names two files that answer one exercise.
std::optional<std::string> repeated_answer(const std::vector<AnswerFile>& files);

// Says why the files may be from several students.
std::optional<std::string> why_several_students(const StudentFiles& candidate);

}  // namespace fencepost::grade

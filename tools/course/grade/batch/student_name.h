// Reads who handed in a file or folder from the name that a course platform gave it.
#pragma once

#include <optional>
#include <string>

namespace fencepost::grade {

struct StudentName {
  std::string name;
  std::string id = {};  // the platform's number; entries with the same name and id are one student
};

// Understands Moodle's "Ann Lee_4711_assignsubmission_file_..." and Canvas's
// "leeann_LATE_4711_98765_...", where LATE is optional.
std::optional<StudentName> platform_name(const std::string& entry);

// Any other entry is named after its student, apart from a file's extensions.
StudentName student_name(const std::string& entry, bool is_folder);

}  // namespace fencepost::grade

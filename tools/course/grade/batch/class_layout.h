// Finds the students in a class's folder or zip archive, from the names that course platforms give
// to entries. It reads no answers: identity.h checks the result against them.
#pragma once

#include "tools/course/grade/batch/hand_in.h"
#include "tools/course/grade/batch/student_name.h"

namespace fencepost::grade {

struct ClassEntry {
  StudentName student;
  HandIn hand_in;
  std::string folder = {};  // that holds it, from the top of the class; ends with '/' or is empty
  bool is_receipt = false;  // Blackboard wrote it, and not the student
};

struct ClassLayout {
  std::vector<ClassEntry> entries;
  std::vector<std::string> notes = {};  // for the lecturer
};

// Looks inside every folder or zip archive that holds a platform's download. Any other entry is one
// student. The error says why `top` cannot be listed.
Result<ClassLayout> find_students(const HandIn& top);

}  // namespace fencepost::grade

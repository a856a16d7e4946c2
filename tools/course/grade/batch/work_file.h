// The file in which a student downloads all their work. tools/course/web/work.js writes it, and
// students keep such files, so its format must not change.
#pragma once

#include <map>
#include <string>

#include "protocol/base/result.h"

namespace fencepost::grade {

struct WorkFile {
  std::string student;
  std::map<std::string, std::string> submissions;  // the text to grade, by exercise
};

// Returns true if the text claims to be such a file, even a damaged one.
bool is_work_file(const std::string& text);

Result<WorkFile> parse_work_file(const std::string& text);

}  // namespace fencepost::grade

// Finds the exercise that a file answers. It compares words and not YAML, so that a file with a
// syntax error still reaches its exercise, whose grader then explains the error.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "tools/course/grade/batch/exercise_folder.h"

namespace fencepost::grade {

class ExerciseMatcher {
 public:
  // The exercises must outlive the matcher.
  explicit ExerciseMatcher(const std::vector<NamedExercise>& exercises);

  // Returns the index of the exercise. A name in the path decides unless the content clearly
  // answers another exercise. A given exercise wins over a built-in one that fits as well. The
  // error says why the file cannot be used.
  [[nodiscard]] Result<std::size_t> match(const std::string& path, const std::string& text) const;

 private:
  [[nodiscard]] std::optional<std::size_t> named_in(const std::string& path) const;
  [[nodiscard]] std::vector<double> fits_of(const std::string& text) const;

  const std::vector<NamedExercise>& exercises_;
  std::vector<std::set<std::string>> vocabularies_;
};

// Returns the reason if the bytes are a document, an image or an archive, and not plain text.
std::optional<std::string> why_not_text(const std::string& text);

}  // namespace fencepost::grade

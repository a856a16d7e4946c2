// Reads exercises and submissions from disk.
#pragma once

#include <filesystem>

#include "tools/course/grade/exercise.h"

namespace fencepost::grade {

// Reads those of an exercise's top-level files that exist.
Result<ExerciseFiles> read_exercise_folder(const std::filesystem::path& folder);

// Reads a regular file, but no more than one byte beyond `bytes_max`. Anything else, such as a
// pipe that might never end, is an error.
Result<std::string> read_regular_file(const std::filesystem::path& file, std::size_t bytes_max);

// Lists the YAML files at any depth of a folder, sorted, without hidden ones. A subfolder that
// cannot be read is listed itself, so that it is reported.
std::vector<std::string> yaml_files_in(const std::filesystem::path& folder);

bool has_yaml_extension(const std::filesystem::path& file);

}  // namespace fencepost::grade

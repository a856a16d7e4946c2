#include "tools/course/grade/batch/exercise_folder.h"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fstream>

#include "protocol/base/text.h"

namespace fencepost::grade {

namespace fs = std::filesystem;

Result<ExerciseFiles> read_exercise_folder(const fs::path& folder) {
  constexpr std::size_t file_bytes_max = 4 << 20;
  std::error_code error;
  if (!fs::exists(folder / "exercise.yaml", error))
    return invalid_argument("not an exercise: expected a folder with exercise.yaml");
  ExerciseFiles files;
  for (const std::string name :
       {"exercise.yaml", "scenario.yaml", "starter.yaml", "solution.yaml", "solution.md"}) {
    if (!fs::exists(folder / name, error)) continue;
    Result<std::string> text = read_regular_file(folder / name, file_bytes_max);
    if (!text) return invalid_argument(name + ": " + text.error().text);
    files[name] = std::move(*text);
  }
  return files;
}

Result<std::string> read_regular_file(const fs::path& file, std::size_t bytes_max) {
  std::error_code error;
  if (fs::is_directory(file, error))
    return invalid_argument("the folder has no readable YAML file");
  if (!fs::is_regular_file(file, error))
    return invalid_argument(error ? error.message() : "not a regular file");
  std::string text(std::min<std::uintmax_t>(fs::file_size(file, error), bytes_max + 1), '\0');
  std::ifstream stream(file, std::ios::binary);
  if (!stream.read(text.data(), std::ssize(text))) return invalid_argument(std::strerror(errno));
  return text;
}

std::vector<std::string> yaml_files_in(const fs::path& folder) {
  std::vector<std::string> files;
  std::error_code error, ignored;
  if (!fs::is_directory(folder, ignored) || fs::is_symlink(folder, ignored)) return files;
  for (fs::directory_iterator it(folder, error), end; !error && it != end; it.increment(error)) {
    if (it->path().filename().string().starts_with('.')) continue;
    if (it->is_directory(ignored) && !it->is_symlink(ignored))
      std::ranges::move(yaml_files_in(it->path()), std::back_inserter(files));
    else if (has_yaml_extension(it->path()))
      files.push_back(it->path());
  }
  if (error) files.push_back(folder);
  std::ranges::sort(files);
  return files;
}

bool has_yaml_extension(const fs::path& file) {
  const std::string name = lower_case(file.filename().string());
  // Notepad and some browsers append ".txt".
  return name.ends_with(".yaml") || name.ends_with(".yml") || name.ends_with(".yaml.txt");
}

}  // namespace fencepost::grade

#include "tools/course/grade/batch/exercise_folder.h"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fstream>
#include <nlohmann/json.hpp>

#include "protocol/base/text.h"
#include "tools/course/assets.h"
#include "tools/scenario/language/words.h"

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

Result<std::vector<fs::path>> find_exercises(const std::string& name) {
  std::error_code error, ignored;
  const fs::path folder = fs::canonical(name, error);
  if (!error && fs::exists(folder / "exercise.yaml", ignored)) return std::vector{folder};
  std::vector<fs::path> found;
  if (!error)
    for (fs::directory_iterator it(folder, error), end; !error && it != end; it.increment(error))
      if (fs::exists(it->path() / "exercise.yaml", ignored)) found.push_back(it->path());
  if (error) return invalid_argument(name + ": " + error.message());
  if (found.empty())
    return invalid_argument(name + ": no exercise.yaml in this folder or its subfolders");
  std::ranges::sort(found);
  return found;
}

std::map<std::string, ExerciseFiles> built_in_exercises() {
  std::map<std::string, ExerciseFiles> exercises;
  const nlohmann::json all = nlohmann::json::parse(course::asset("exercises.json"));
  for (const auto& it : all.items()) it.value().at("files").get_to(exercises[it.key()]);
  return exercises;
}

std::map<std::string, std::vector<std::string>> built_in_sets() {
  std::map<std::string, std::vector<std::string>> sets;
  const nlohmann::json all = nlohmann::json::parse(course::asset("sets.json"));
  for (const auto& it : all.items()) it.value().get_to(sets[it.key()]);
  return sets;
}

std::vector<std::string> with_sets_expanded(const std::vector<std::string>& names) {
  const auto sets = built_in_sets();
  std::vector<std::string> expanded;
  for (const std::string& name : names) {
    std::error_code ignored;
    if (sets.contains(name) && !fs::exists(fs::path(name) / "exercise.yaml", ignored))
      std::ranges::copy(sets.at(name), std::back_inserter(expanded));
    else
      expanded.push_back(name);
  }
  return expanded;
}

Result<std::vector<NamedExercise>> load_exercises(const std::vector<std::string>& folders) {
  std::map<std::string, ExerciseFiles> all = built_in_exercises();
  std::set<std::string> given;
  for (const std::string& folder : folders) {
    const Result<std::vector<fs::path>> found = find_exercises(folder);
    if (!found) return found.error();
    for (const fs::path& path : *found) {
      const Result<ExerciseFiles> files = read_exercise_folder(path);
      if (!files) return invalid_argument(path.string() + ": " + files.error().text);
      all[path.filename()] = *files;
      given.insert(path.filename());
    }
  }
  std::vector<NamedExercise> exercises;
  for (const auto& [name, files] : all) {
    Result<Exercise> exercise = parse_exercise(files);
    if (!exercise) return invalid_argument(name + ": " + exercise.error().text);
    exercises.push_back({name, std::move(*exercise), given.contains(name)});
  }
  return exercises;
}

Result<ExerciseFiles> read_folder_or_built_in(const std::string& name) {
  std::error_code ignored;
  if (fs::exists(fs::path(name) / "exercise.yaml", ignored)) return read_exercise_folder(name);
  std::vector<std::string> names;
  for (const auto& [built_in, files] : built_in_exercises()) {
    if (built_in == name) return files;
    names.push_back(built_in);
  }
  return invalid_argument(
      "not an exercise: expected a folder with exercise.yaml, or the name of a built-in exercise" +
      scenario::suggestion(name, names));
}

Result<std::string> read_regular_file(const fs::path& file, std::size_t bytes_max) {
  std::error_code error;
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

#include "tools/scenario/labs/lookup.h"

#include <algorithm>
#include <filesystem>
#include <vector>

#include "protocol/base/nearest.h"
#include "tools/cli/complain.h"
#include "tools/cli/read_input.h"

namespace fencepost::tools {

namespace {

// Twice the parser's limit, which counts CRLF as one byte.
constexpr std::size_t scenario_mebibytes_max = 8;

// Pipes count as files.
bool names_file(const std::string& name) {
  std::error_code ignored;
  const auto status = std::filesystem::status(name, ignored);
  return exists(status) && !is_directory(status);
}

std::string_view similar_built_in(const std::string& stem) {
  std::vector<std::string_view> names;
  for (const BuiltInScenario& it : built_in_scenarios()) {
    if (it.name.starts_with(stem + "-") || it.name.ends_with("/" + stem)) return it.name;
    names.push_back(it.name);
    names.push_back(it.name.substr(0, it.name.rfind('/')));
  }
  return nearest(stem, names);
}

std::vector<std::string> scenario_files_in(const std::string& folder) {
  std::vector<std::string> files;
  std::error_code error;
  for (std::filesystem::directory_iterator it(folder, error), end; it != end; it.increment(error)) {
    const std::filesystem::path& path = it->path();
    if ((path.extension() == ".yaml" || path.extension() == ".yml") &&
        !path.filename().string().starts_with('.'))
      files.push_back(path);
  }
  std::ranges::sort(files);
  return files;
}

std::vector<std::string> built_ins_in(const std::string& folder) {
  const std::string prefix = folder.ends_with('/') ? folder : folder + "/";
  std::vector<std::string> names;
  for (const BuiltInScenario& it : built_in_scenarios())
    if (it.name.substr(0, it.name.rfind('/') + 1) == prefix) names.emplace_back(it.name);
  return names;
}

}  // namespace

const BuiltInScenario* find_built_in(const std::string& name) {
  for (const BuiltInScenario& it : built_in_scenarios())
    if (it.name == name) return &it;
  return nullptr;
}

std::string built_in_hint(const std::string& name) {
  const std::string_view similar = similar_built_in(std::filesystem::path(name).stem());
  if (similar.empty()) return "; `fencepost labs --all` lists the built-in scenarios";
  return "; did you mean the built-in " + std::string(similar);
}

Result<std::vector<std::string>> with_folders_expanded(const std::vector<std::string>& names) {
  std::vector<std::string> all;
  for (const std::string& name : names) {
    if (name == "-" || names_file(name) || find_built_in(name) != nullptr) {
      all.push_back(name);
      continue;
    }
    std::vector<std::string> files = scenario_files_in(name);
    if (files.empty()) files = built_ins_in(name);
    std::error_code ignored;
    if (files.empty() && std::filesystem::is_directory(name, ignored))
      return invalid_argument("found no .yaml file directly in the folder " + name);
    if (files.empty()) files.push_back(name);
    all.insert(all.end(), files.begin(), files.end());
  }
  return all;
}

Result<std::string> read_file_or_built_in(const std::string& name) {
  if (name == "-") return wire::argument_or_stdin(name);
  if (names_file(name)) return wire::read_file(name, scenario_mebibytes_max);
  if (const BuiltInScenario* built_in = find_built_in(name)) {
    if (names_file(name + ".yaml"))
      complain("{0}: using the built-in scenario; name {0}.yaml to use the file\n", name);
    return std::string(built_in->text);
  }
  Result<std::string> text = wire::read_file(name, scenario_mebibytes_max);
  if (text) return text;
  Error error = text.error();
  error.text += built_in_hint(name);
  return error;
}

}  // namespace fencepost::tools

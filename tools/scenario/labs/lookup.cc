#include "tools/scenario/labs/lookup.h"

#include <filesystem>
#include <vector>

#include "protocol/base/nearest.h"
#include "tools/cli/complain.h"
#include "tools/cli/read_input.h"

namespace fencepost::tools {

namespace {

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
  }
  return nearest(stem, names);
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

Result<std::string> read_file_or_built_in(const std::string& name) {
  if (names_file(name)) return wire::read_file(name);
  if (const BuiltInScenario* built_in = find_built_in(name)) {
    if (names_file(name + ".yaml"))
      complain("{0}: using the built-in scenario; name {0}.yaml to use the file\n", name);
    return std::string(built_in->text);
  }
  Result<std::string> text = wire::read_file(name);
  if (text) return text;
  Error error = text.error();
  error.text += built_in_hint(name);
  return error;
}

}  // namespace fencepost::tools

#include "tools/scenario/labs/copy.h"

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <map>
#include <string>

#include "tools/cli/read_input.h"

namespace fencepost::tools {

namespace {

namespace fs = std::filesystem;

Error file_error(const fs::path& path, const std::string& reason) {
  return {ErrorKind::io, path.string() + ": " + reason, 0, {}};
}

bool has_contents(const fs::path& path, std::string_view text) {
  std::error_code ignored;
  if (fs::file_size(path, ignored) != text.size()) return false;
  const Result<std::string> contents = wire::read_file(path);
  return contents && *contents == text;
}

Result<void> write_new_file(const fs::path& path, std::string_view text) {
  std::error_code error;
  fs::create_directories(path.parent_path(), error);
  if (error) return file_error(path.parent_path(), error.message());
  std::FILE* file = std::fopen(path.c_str(), "wbx");
  if (file == nullptr) return file_error(path, std::strerror(errno));
  const bool is_written = std::fwrite(text.data(), 1, text.size(), file) == text.size();
  if (std::fclose(file) == 0 && is_written) return {};
  const std::string reason = std::strerror(errno);
  fs::remove(path, error);
  return file_error(path, reason);
}

}  // namespace

Result<void> copy_scenarios(std::span<const BuiltInScenario> scenarios, const fs::path& folder) {
  std::map<fs::path, std::string_view> missing;
  for (const BuiltInScenario& it : scenarios) {
    const fs::path path = folder / (std::string(it.name) + ".yaml");
    std::error_code ignored;
    if (!fs::exists(fs::symlink_status(path, ignored)))
      missing.emplace(path, it.text);
    else if (!has_contents(path, it.text))
      return file_error(path, "exists with other contents; nothing was copied");
  }
  for (const auto& [path, text] : missing)
    if (Result<void> written = write_new_file(path, text); !written) return written;
  return {};
}

}  // namespace fencepost::tools

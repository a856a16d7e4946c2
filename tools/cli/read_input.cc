#include "tools/cli/read_input.h"

#include <sys/stat.h>

#include <array>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <memory>

namespace fencepost::tools::wire {

namespace {

Result<std::string> read_all(std::FILE* file, const std::string& name, std::size_t mebibytes_max) {
  const std::size_t bytes_max = mebibytes_max << 20;
  const Error too_large = invalid_argument(name + " is too large: it has more than " +
                                           std::to_string(mebibytes_max) + " MiB");
  std::string out;
  if (struct stat status{}; fstat(fileno(file), &status) == 0 && S_ISREG(status.st_mode)) {
    const auto size = static_cast<std::size_t>(status.st_size);
    if (size > bytes_max) return too_large;
    out.reserve(size);
  }
  std::array<char, 1 << 16> chunk{};
  while (true) {
    const std::size_t count = std::fread(chunk.data(), 1, chunk.size(), file);
    if (out.size() + count > bytes_max) return too_large;
    out.append(chunk.data(), count);
    if (count == chunk.size()) continue;
    if (std::ferror(file) == 0) return out;
    return Error{ErrorKind::io, name + ": " + std::strerror(errno), 0, {}};
  }
}

}  // namespace

Result<std::string> argument_or_stdin(const std::string& argument, std::size_t mebibytes_max) {
  if (argument != "-") return argument;
  return read_all(stdin, "standard input", mebibytes_max);
}

Result<std::string> read_file(const std::string& path, std::size_t mebibytes_max) {
  const auto close = [](std::FILE* file) { std::fclose(file); };
  const std::unique_ptr<std::FILE, decltype(close)> file(std::fopen(path.c_str(), "rb"), close);
  if (file == nullptr) return Error{ErrorKind::io, path + ": " + std::strerror(errno), 0, {}};
  return read_all(file.get(), path, mebibytes_max);
}

}  // namespace fencepost::tools::wire

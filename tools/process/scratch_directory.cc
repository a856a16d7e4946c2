#include "tools/process/scratch_directory.h"
#include <cerrno>
#include <cstdlib>
#include <cstring>

namespace fencepost::tools {

Result<std::unique_ptr<ScratchDirectory>> ScratchDirectory::make() {
  const auto failed = [](int code) {
    return Error{ErrorKind::io,
                 std::string("cannot create a directory in TMPDIR: ") + std::strerror(code)};
  };
  std::error_code error;
  std::filesystem::path parent = std::filesystem::temp_directory_path(error);
  if (!error) parent = std::filesystem::absolute(parent, error);
  if (error) return failed(error.value());
  std::string name = parent / "fencepost-kafka-XXXXXX";
  // Kafka would take log.dirs for a list, and write outside the directory.
  if (name.find(',') != std::string::npos)
    return Error{ErrorKind::io, "TMPDIR must not contain a comma"};
  if (mkdtemp(name.data()) == nullptr) return failed(errno);
  std::unique_ptr<ScratchDirectory> directory(new ScratchDirectory());
  directory->path_ = name;
  // The pause lets dying processes finish their last write.
  const char* script = R"(read -r _; [ -d "$0" ] || exit; sleep 1; rm -rf -- "$0")";
  directory->remover_ = std::make_unique<ChildProcess>(
      Launch{.command = {"/bin/sh", "-c", script, name}, .role = ChildRole::guard});
  if (const int code = directory->remover_->start_error(); code != 0) return failed(code);
  return directory;
}

ScratchDirectory::~ScratchDirectory() {
  std::error_code ignored;
  std::filesystem::remove_all(path_, ignored);
}

}  // namespace fencepost::tools

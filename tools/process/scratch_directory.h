// A temporary directory that is removed however this process ends. A small shell process waits for
// its input to end and then removes it, so no signal handler is needed.
#pragma once

#include <filesystem>
#include <memory>
#include "protocol/base/result.h"
#include "tools/process/child_process.h"

namespace fencepost::tools {

class ScratchDirectory {
 public:
  // Creates it in TMPDIR. Error io.
  static Result<std::unique_ptr<ScratchDirectory>> make();
  // Returns when the directory is gone.
  ~ScratchDirectory();
  ScratchDirectory(const ScratchDirectory&) = delete;
  ScratchDirectory& operator=(const ScratchDirectory&) = delete;

  [[nodiscard]] const std::filesystem::path& path() const { return path_; }

 private:
  ScratchDirectory() = default;

  std::filesystem::path path_;
  std::unique_ptr<ChildProcess> remover_;
};

}  // namespace fencepost::tools

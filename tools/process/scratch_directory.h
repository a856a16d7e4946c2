// A temporary directory that is removed however this process ends. A small shell process waits for
// a pipe to close and then removes it, so no signal handler is needed.
#pragma once

#include <filesystem>
#include <memory>
#include "protocol/base/result.h"

namespace fencepost::kafka {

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
  // Returns 0 or an errno.
  int start_remover();

  std::filesystem::path path_;
  int pipe_ = -1;
  int remover_ = -1;
};

}  // namespace fencepost::kafka

// Holds one thread of a program just before it writes to a file, as a slow disk would, while its
// other threads go on. It uses ptrace, and does not see writes through mmap or io_uring.
#pragma once

#include <filesystem>
#include <functional>
#include <mutex>
#include <string>
#include <thread>

namespace fencepost::tools {

struct FileWrite {
  std::filesystem::path file;
  bool is_file_empty = false;
  std::string data;  // its first 64 KiB; empty if they cannot be read, as with sendfile
};

class WriteStall {
 public:
  // It is called on another thread, until it returns true or the WriteStall is destroyed.
  using Choice = std::function<bool(const FileWrite&)>;

  // Traces the process and its descendants until the first chosen write to a regular file. Files
  // directly in `ignored_folder` are not offered. The thread is released when this object is
  // destroyed.
  WriteStall(int process, const std::filesystem::path& ignored_folder, const Choice& is_chosen);

  // The error with which the kernel has refused ptrace, if it has. Writes then go unseen.
  [[nodiscard]] std::error_code refusal() const;
  // The file of the held write. It is empty until there is one.
  [[nodiscard]] std::filesystem::path file() const;

 private:
  mutable std::mutex mutex_;
  std::filesystem::path file_;
  std::error_code refusal_;
  std::jthread tracer_;  // the kernel detaches all traced threads when it ends
};

}  // namespace fencepost::tools

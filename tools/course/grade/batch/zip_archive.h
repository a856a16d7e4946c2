// Reads a zip archive with libzip. Nothing is unpacked to disk, and no declared size is trusted.
#pragma once

#include <filesystem>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/base/result.h"

struct zip;

namespace fencepost::grade {

class ZipArchive {
 public:
  static Result<ZipArchive> open(const std::filesystem::path& file);
  // The bytes must outlive the archive.
  static Result<ZipArchive> view(std::string_view bytes);

  // The members' paths in UTF-8, with '/' between their parts. That of a folder ends with '/'.
  [[nodiscard]] std::vector<std::string> paths() const;
  // True if the archive does not give this path in UTF-8, so that paths() assumes code page 850.
  [[nodiscard]] bool has_legacy_path(std::size_t index) const;

  // Unpacks the member with this index in paths(), but no more than one byte beyond `bytes_max`.
  [[nodiscard]] Result<std::string> read(std::size_t index, std::size_t bytes_max) const;

 private:
  explicit ZipArchive(zip* archive);

  std::shared_ptr<zip> archive_;
};

}  // namespace fencepost::grade

// Reads what students handed in: files, folders and zip archives, in any mixture. Every file is
// returned, with its bytes or with the reason why it was not read. Only system litter is skipped.
#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "protocol/base/result.h"

namespace fencepost::grade {

struct HandedInFile {
  std::string path;  // an archive counts as a folder
  Result<std::string> bytes;
};

// A file, folder or zip archive. It may be one student's, or hold those of several.
struct HandIn {
  std::string name;
  bool is_folder = false;
  // The limits on files, unpacked bytes and nested archives apply to each call.
  std::function<std::vector<HandedInFile>()> read;
  // Lists a folder or zip archive, in the order of the names. It is empty for any other file.
  std::function<Result<std::vector<HandIn>>()> entries = {};
  bool is_repository = false;    // it has a .git or .github folder
  bool has_legacy_path = false;  // its zip archive does not name the encoding of a path in it
};

// Returns true if a part of the path is something that an operating system or Git leaves behind.
bool is_litter(const std::string& path);

// Returns the files at this path, at any depth, in the order of their names.
std::vector<HandedInFile> read_hand_in(const std::filesystem::path& path);

// Describes a path that the lecturer named, so it may be a symbolic link. Listings leave out the
// files in `skipped`.
HandIn open_hand_in(const std::filesystem::path& path,
                    const std::vector<std::filesystem::path>& skipped = {});

}  // namespace fencepost::grade

// The folders and names of one run, and how the program and the user's commands learn them.
#pragma once

#include <array>
#include <filesystem>
#include <string>

#include "tools/check/run/java_options.h"
#include "tools/process/child_process.h"

namespace fencepost::check {

struct Deployment {
  std::filesystem::path folder;  // for logs and scratch directories
  // {instance} of A and B. They are equal if B replaces A rather than sharing its work.
  std::array<int, 2> instance_ids{};
  ClassArchive class_archive = {};

  [[nodiscard]] std::filesystem::path shared_folder() const { return folder / "shared"; }
  // Lower-case letters, digits and underscores, so that it can name a database without quotes.
  [[nodiscard]] std::string run_name() const;

  // Replaces {shared} and {run} in the command, and adds both to its environment.
  [[nodiscard]] tools::Launch program_launch(tools::Launch launch) const;
  // The same for a shell command, whose output goes to NAME.log in the folder.
  [[nodiscard]] tools::Launch shell_launch(const std::string& name, std::string command) const;
};

}  // namespace fencepost::check

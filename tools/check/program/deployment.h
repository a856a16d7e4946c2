// The folders and names of one run, and how the program and the user's commands learn them.
#pragma once

#include <array>
#include <filesystem>
#include <string>

#include "tools/check/options.h"
#include "tools/check/program/java_options.h"
#include "tools/process/child_process.h"

namespace fencepost::check {

using Placeholders = std::map<std::string, std::string>;

struct Deployment {
  std::filesystem::path folder;  // for logs and scratch directories
  // {instance} of A and B. They are equal if B replaces A rather than sharing its work.
  std::array<int, 2> instance_ids{};
  ClassArchive class_archive = {};
  Addresses dependencies = {};  // their own addresses
  std::array<int, 2> ports{};   // {port} of A and B

  [[nodiscard]] std::filesystem::path shared_folder() const { return folder / "shared"; }
  // Lower-case letters, digits and underscores, so that it can name a database without quotes.
  [[nodiscard]] std::string run_name() const;

  // {shared}, {run}, {port} and those of the dependencies.
  [[nodiscard]] Placeholders placeholders(const Addresses& addresses, std::size_t instance) const;
  // For a shell command, which connects directly and gets the {port} of A. Its output goes to
  // NAME.log.
  [[nodiscard]] tools::Launch shell_launch(const std::string& name,
                                           const std::string& command) const;
};

// "${run}" is a variable of the user's shell or framework, and stays.
std::string filled_in(std::string_view text, const Placeholders& values);
void add_variables(tools::Launch& launch, const Placeholders& values);

// "FENCEPOST_DB_HOST" for "db.host".
std::string variable_for(std::string_view placeholder);

}  // namespace fencepost::check

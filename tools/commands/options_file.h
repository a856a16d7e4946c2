// Reads a command's options from a TOML file. CLI11's own reader misreads comments and quotes in
// the release that Debian has, so only its options are used.
#pragma once

#include <CLI/CLI.hpp>
#include <set>
#include <string>

#include "protocol/base/result.h"

namespace fencepost::tools {

// Gives the file's values to the options that the command line has not set, and returns those
// options. Call it before CLI11 evaluates them. Errors name the file and the line.
Result<std::set<const CLI::Option*>> read_options_file(CLI::App& command, const std::string& path);

}  // namespace fencepost::tools

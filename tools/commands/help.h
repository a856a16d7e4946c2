// The layout of --help, and the replies to a missing or mistyped command or option.
// tools/packaging/command_help.py reads this layout for the man page and the completions.
#pragma once

#include <CLI/CLI.hpp>
#include <optional>
#include <string>
#include <vector>

namespace fencepost::tools {

// Call this before adding subcommands, which inherit the layout.
void set_up_help(CLI::App& app);

// Handles `help [COMMAND...]`, and a command that is missing or unknown, and returns the exit code.
// Returns nothing if the arguments are for the parser.
std::optional<int> reply_to_command_name(const CLI::App& app,
                                         const std::vector<std::string>& arguments);

}  // namespace fencepost::tools

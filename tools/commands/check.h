// The subcommand `fencepost check`.
#pragma once

#include <CLI/CLI.hpp>

namespace fencepost::tools {

void add_check(CLI::App& app, int& exit_code);

}  // namespace fencepost::tools

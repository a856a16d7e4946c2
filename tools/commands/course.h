// `fencepost course`: serves the interactive course on loopback.
#pragma once

#include <CLI/CLI.hpp>

namespace fencepost::tools {

void add_course(CLI::App& app, int& exit_code);

}  // namespace fencepost::tools

// `fencepost labs`: lists the built-in scenarios, or copies them to a folder.
#pragma once

#include <CLI/CLI.hpp>

namespace fencepost::tools {

void add_labs(CLI::App& app, int& exit_code);

}  // namespace fencepost::tools

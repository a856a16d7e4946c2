// `fencepost grade`: grades the submissions to one exercise, or marks a class.
#pragma once

#include <CLI/CLI.hpp>

namespace fencepost::tools {

void add_grade(CLI::App& app, int& exit_code);

}  // namespace fencepost::tools

// Runs a Java program to its end, and finds the cause of a failure in its output.
#pragma once

#include <filesystem>
#include <string>
#include "tools/process/child_process.h"
#include "tools/process/scratch_directory.h"

namespace fencepost::kafka {

using tools::ChildProcess;
using tools::Command;
using tools::ScratchDirectory;

// Runs the command and returns its output, which also replaces `log`. Error io with the cause if it
// fails or times out.
Result<std::string> run_command(Command command, const std::filesystem::path& log,
                                Duration timeout);

// The line of a Java program's output that best explains its failure; empty if there is none.
std::string failure_in(const std::filesystem::path& log);

}  // namespace fencepost::kafka

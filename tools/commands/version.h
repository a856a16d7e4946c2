// What `--version` prints. The build generates the definition from version.cc.in.
#pragma once

#include <string>

namespace fencepost::tools {

// Returns "1.2.3 (commit 1a2b3c4)", or the version alone if the sources were not a Git checkout.
// The commit ends with "-dirty" if tracked files were modified.
// The program of `tools/demo --quick` adds ", unoptimized".
std::string version_text();

// Whether `tools/demo --quick` built this program.
bool is_quick_build();

}  // namespace fencepost::tools

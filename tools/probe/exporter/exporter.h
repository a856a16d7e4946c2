// `probe --http`: checks the groups again and again, and serves the last result, so that a scrape
// never waits for the cluster.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tools/cli/cluster_command.h"
#include "tools/probe/group_check.h"

namespace fencepost::tools::txn {

// As on the command line.
struct ExporterOptions {
  std::optional<std::string> http;
  std::string state_file;  // empty: none
  std::vector<std::string> stalled_after;
  bool is_per_partition = false;
};

// Runs until SIGINT or SIGTERM. Errors come only from the start: invalid_argument for an option,
// and io for the port or the state file.
Result<void> run_exporter(ClusterCommand& command, const ExporterOptions& options,
                          GroupCheckOptions checking);

}  // namespace fencepost::tools::txn

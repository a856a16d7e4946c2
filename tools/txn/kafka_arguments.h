// Accepts the command lines of kafka-transactions.sh, whose parser takes connection options before
// the subcommand and any unambiguous prefix of a name.
#pragma once

#include <string>
#include <vector>

namespace fencepost::tools::txn {

// Rewrites the arguments after `fencepost txn`: moves the subcommand to the front and completes
// abbreviations. Only Kafka's names are completed, so --yes and --force must be typed in full.
std::vector<std::string> normalize_arguments(std::vector<std::string> arguments);

}  // namespace fencepost::tools::txn

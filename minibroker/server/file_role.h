// What recovery needs from each file of a data directory, which decides when the file is synced.
#pragma once

#include <string_view>

namespace fencepost::minibroker::server {

enum class FileRole {
  // The metadata log, meta.properties and the offset checkpoints. Recovery checks all other files
  // against these, so a change to one is durable before the next change begins.
  authority,
  transaction_log,  // a segment of __transaction_state
  log,              // any other segment
  derived,          // indexes and leader epochs, which recovery rebuilds from the segments
  other,
};

FileRole role_of_file(std::string_view path);

}  // namespace fencepost::minibroker::server

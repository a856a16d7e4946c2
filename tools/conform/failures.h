// `fencepost conform --kafka`: programs with broker failures on a throw-away real cluster and in
// the simulation.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace fencepost::tools {

struct FailureMatch {
  std::string kafka_folder;
  std::string as_version;  // of the simulation; empty: the real release
  std::uint64_t seed = 1;
  std::optional<int> programs;
  std::string replay_file;  // a scenario to compare instead
  std::string output_file;
  bool is_json = false;
};

// Prints the differences and returns the exit code.
int conform_failures(const FailureMatch& match);

}  // namespace fencepost::tools

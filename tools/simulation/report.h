// The result of a simulation of Processors or of clients.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace fencepost::simulation {

struct Failure {
  std::uint64_t seed = 0;
  std::string world;                  // what the seed drew
  std::string violation;              // with only the faults below
  std::map<int, std::string> faults;  // by number; the run passes without any one of them
};

struct Occurrences {
  std::uint64_t runs = 0;
  std::uint64_t first_seed = UINT64_MAX;
  bool operator==(const Occurrences&) const = default;
};

struct SimulationReport {
  std::uint64_t runs = 0;          // up to and including a failed one
  std::optional<Failure> failure;  // of the lowest failing seed
  // The rest is filled only when every run passed.
  std::map<std::string, Occurrences> paths;      // includes those never reached
  std::map<std::string, Occurrences> permitted;  // harm that Kafka itself allows
  std::uint64_t digest = 0;                      // of the final clusters
  std::vector<std::string> never_ran = {};  // parts of the workload about which ok() says nothing

  [[nodiscard]] bool ok() const { return !failure; }
};

std::string to_string(const SimulationReport& report);

}  // namespace fencepost::simulation

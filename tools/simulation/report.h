// The result of a simulation of Processors or of clients.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace fencepost::simulation {

enum class Symptom {
  wrong_result,  // such as a lost or repeated record; also any violation by a Processor
  stalled,       // the service is running, and does not get through its input
  stopped,       // the service keeps returning or throwing
  unproven,      // nothing was violated, but the test is invalid or too few runs prove anything
};

struct Failure {
  std::uint64_t seed = 0;
  std::string world;                  // what the seed drew
  std::string violation;              // with only the faults below
  std::map<int, std::string> faults;  // by number; the run passes without any one of them
  Symptom symptom = Symptom::wrong_result;
  std::string state = {};                  // how far a service got with its input
  std::vector<std::string> problems = {};  // errors and warnings of its clients, oldest first
};

struct Occurrences {
  std::uint64_t runs = 0;
  std::uint64_t first_seed = UINT64_MAX;
  bool operator==(const Occurrences&) const = default;
};

struct SimulationReport {
  std::uint64_t runs = 0;          // up to and including a failed one
  std::optional<Failure> failure;  // of the lowest failing seed
  // The rest is filled only when no run has failed.
  std::map<std::string, Occurrences> paths;      // includes those never reached
  std::map<std::string, Occurrences> permitted;  // harm that Kafka itself allows
  std::uint64_t digest = 0;                      // of the final clusters
  std::vector<std::string> never_ran = {};  // parts of the workload about which ok() says nothing
  // The moments at which mistakes show, counted in the runs that prove something. It includes those
  // that apply to the workload and were never reached.
  std::map<std::string, Occurrences> situations = {};
  std::map<std::string, Occurrences> excused = {};   // runs that prove nothing, by their reason
  std::map<std::string, Occurrences> warnings = {};  // signs of a mistake that the check ignores
  // Runs with a wrong result that the manual lists as a limit, by its name. They prove nothing, and
  // are not among `excused`.
  std::map<std::string, Occurrences> known_faults = {};

  // Whether no run has failed, and at least half of them prove something.
  [[nodiscard]] bool ok() const { return !failure; }
  [[nodiscard]] std::vector<std::string> never_reached() const;
};

std::string to_string(const SimulationReport& report);

}  // namespace fencepost::simulation

// `fencepost torture --simulated`: the command line and the output of simulation::simulate().
#pragma once

#include <CLI/CLI.hpp>
#include <cstdint>
#include <string>

namespace fencepost::tools {

struct SimulatedTorture {
  bool is_chosen = false;
  std::uint64_t runs = 100;
  int jobs = 1;
  std::string faults;  // "2,5" or "none"; empty: all
  bool traces = false;
  bool shows_all_rows = false;

  // Call it last: --simulated excludes the options for real clusters that were added before.
  void add_to(CLI::App& torture);
  // Returns the exit code.
  [[nodiscard]] int run(std::uint64_t seed, const std::string& fence) const;
};

}  // namespace fencepost::tools

// Scenarios written in a test or in a file, and what a run of them prints.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "tools/scenario/run/engine.h"

namespace fencepost::scenario {

// A text or file that is wrong fails the test with its mistakes.
Scenario parsed(const std::string& text, const std::string& file = "x.yaml");
Scenario from_file(const std::filesystem::path& path);  // from the root of the sources
// With topics in, a and b and few partitions of the coordinators: a world that is quickly copied.
Scenario in_a_small_world(const std::string& head, const std::string& steps);

struct Ran {
  std::string text;
  std::uint64_t digest = 0;
  bool ok = false;
};
Ran run(const Scenario& scenario, RunOptions options = {}, ReportMode mode = ReportMode::text);

// Runs the steps in_a_small_world(), and shows the output when the test fails.
bool is_green(const std::string& head, const std::string& steps);
// The mistakes of a file with the topics a and b and the variants x and y.
std::string errors_of(const std::string& steps, const std::string& head = "");

// Shows the text when the test fails.
bool contains(const std::string& text, const std::string& part);
bool contains(const Ran& ran, const std::string& part);

}  // namespace fencepost::scenario

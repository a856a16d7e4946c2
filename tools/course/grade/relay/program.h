// The relay that students edit, as a list of lines from a palette, and the stage that it is played
// in. Submissions store the names of lines and settings, so their spelling must not change.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "tools/course/grade/relay/harm.h"
#include "tools/scenario/parse/parser_parts.h"

namespace fencepost::grade {

struct RelayProgram {
  std::map<std::string, std::string> settings;  // one that is left out has its first value
  std::vector<std::string> lines;               // the loop begins at "poll"

  [[nodiscard]] std::string setting(const std::string& name) const;
  [[nodiscard]] bool is_transactional() const { return setting("transactional.id") != "none"; }
  // True if it saves a total of the orders instead of copying them.
  [[nodiscard]] bool keeps_state() const;
  [[nodiscard]] std::string output_topic() const { return keeps_state() ? "state" : "out"; }
};

struct RelayStage {
  int number = 0;
  std::vector<std::string> faults;
  int faults_max = 1;             // in one schedule
  std::optional<RelayHarm> goal;  // that a break must cause; without one, any harm counts
  std::vector<std::string> editable_settings;
  std::vector<std::string> editable_lines;  // may be added, removed and moved
  std::string repair_task;
  RelayProgram starter;

  [[nodiscard]] bool has_fault(const std::string& name) const;
};

// The call that a line makes. Lines with one role differ in their arguments or error handling.
enum class LineRole {
  init,
  poll,
  restore,
  begin,
  send,
  send_offsets,
  commit,
  commit_offsets,
  check_offset,
  check_assignment,
};
LineRole role_of(const std::string& line);

// The values of each setting.
const std::map<std::string, std::vector<std::string>>& relay_settings();

// Reads `settings` and `lines` of a submission or starter.
RelayProgram parse_relay_program(const scenario::Node& root, scenario::Mistakes& mistakes);

// Reads the keys of a stage in exercise.yaml.
void parse_relay_stage(const scenario::Node& root, RelayStage& stage, scenario::Mistakes& mistakes);

// Names an edit that the stage forbids, or a call that a real client would refuse without a fault.
std::optional<std::string> why_not_runnable(const RelayStage& stage, const RelayProgram& program);

}  // namespace fencepost::grade

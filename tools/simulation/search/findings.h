// What one simulated run found. Every part of the run writes to it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "tools/simulation/search/kafka_defects.h"
#include "tools/simulation/search/situation.h"

namespace fencepost::simulation {

// Opens the paths that name a part of the user's workload.
inline constexpr std::string_view workload_path_prefix = "workload: ";

struct Findings {
  std::optional<std::string> violation;  // the first
  std::set<std::string> permitted;       // harm that Kafka itself allows
  std::map<std::string, bool> paths;     // whether each rare path was reached
  std::set<std::string> never_ran;       // parts of the workload that this run had to leave out
  int timer_calls = 0;                   // of the workload's callback
  std::uint64_t digest = 0;
  KafkaDefects broker_defects;  // that may have broken a transaction's atomicity
  KafkaDefects offset_defects;  // that may have lost or kept an offset, which changes no state
  bool is_over = false;         // the run stops
  // The workload's records are too large for this plan's limits, so the run proves nothing.
  bool has_outgrown_limits = false;
  std::map<Situation, bool> situations;  // whether each that applies was reached
  std::string excuse;                    // why the run proves nothing; empty if it does
  std::set<std::string> warnings;
  std::string known_fault;  // the first wrong result of a kind that the manual lists as a limit

  void violate(const std::string& text) {
    if (!std::exchange(is_over, true)) violation = text;
  }
  // `defect` is the cause that excuses it; empty if there is none.
  void report_wrong_state(const std::string& text, const std::string& defect) {
    if (defect.empty()) return violate(text);
    end_as_permitted(defect);
  }
  void end_as_permitted(const std::string& cause) {
    permitted.insert(cause);
    end_without_proof(cause);
  }
  void end_without_proof(const std::string& reason) {
    if (!std::exchange(is_over, true)) excuse = reason;
  }
  // The run is no pass. It goes on, because a violation would still count.
  void note_known_fault(std::string_view name) {
    if (known_fault.empty()) known_fault = name;
  }
  // With false, it notes only that the situation applies to this workload.
  void meet(Situation situation, bool is_reached = true) { situations[situation] |= is_reached; }
  void outgrow_limits() {
    if (!std::exchange(is_over, true)) has_outgrown_limits = true;
  }
  void reach_workload(const std::string& part, bool is_reached = true) {
    reach(std::string(workload_path_prefix) + part, is_reached);
  }
  void reach(const std::string& path, bool is_reached = true) {
    bool& known = paths[path];
    known = known || is_reached;
  }
};

}  // namespace fencepost::simulation

// Judges one partition against an independent fold of its input. After each committed transaction,
// the snapshots of all keys must equal the fold of the input up to the record that it names.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "fencing/fold.h"
#include "tools/simulation/findings.h"
#include "tools/simulation/log_history.h"

namespace fencepost::simulation {

// The cluster, the fold and the findings must outlive the checker.
class StateChecker {
 public:
  StateChecker(const minibroker::Cluster& cluster, int partition, const fencing::Fold& fold,
               Findings& findings);

  // Checks the new transactions. Call it after every step of the cluster.
  void update();
  // Checks that the group's offset does not lead the snapshots. Returns whether all input is folded
  // and committed.
  bool check_offset(std::int64_t committed_offset);
  // Whether the snapshots hold all input, whatever the group's offset is.
  bool has_all_input();
  // Reports what a lost tail did to the final state.
  void finish();

  LogHistory& input() { return input_; }
  LogHistory& snapshots() { return snapshots_; }

 private:
  using Table = std::map<std::string, std::string>;

  bool check_commit(const LogHistory::Indexes& commit);
  [[nodiscard]] bool counts(std::size_t index, std::size_t last) const;
  bool fold_into(Table& table, const protocol::Record& record);
  const protocol::Record* first_unwritten(std::int64_t end);
  void apply_and_compare(const LogHistory::Indexes& commit, std::int64_t input_offset);
  [[nodiscard]] bool is_fully_seen(const LogHistory& history) const;

  const minibroker::Cluster& cluster_;
  const fencing::Fold& fold_;
  Findings& findings_;
  LogHistory input_;
  LogHistory snapshots_;
  Table expected_;
  Table actual_;
  std::size_t folded_ = 0;   // input entries in expected_
  std::size_t checked_ = 0;  // commits in actual_
};

}  // namespace fencepost::simulation

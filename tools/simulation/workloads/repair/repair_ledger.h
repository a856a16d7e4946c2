// What the snapshots and the groups must hold after an operator's repairs, and the judge of each
// start. It counts input records by serial numbers, which survive a move, and reads no header.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "fencing/events.h"
#include "fencing/fold.h"

namespace fencepost::simulation {

// A value is an operation and a serial number: "+7" is appended, "-7" removes, and ".7" is ignored.
fencing::NewState fold_serial(fencing::KeyState state, std::string_view value);

struct RepairLedger {
  using Values = std::map<std::string, std::string>;
  struct Snapshots {
    Values values = {};
    Values written = {};      // `values` before keys were lost
    std::int64_t next = 0;    // the first record that they lack
    std::int64_t folded = 0;  // after the last record with an effect
    int input = 0;            // the number of the input topic
    int label = 0;            // the last one of state.adopt that was used
    std::map<Values, std::int64_t> earlier = {{Values(), 0}};  // the last `next` of each state
    bool is_folded_exact = true;  // otherwise `folded` is a lower bound
    bool is_copy_exact = true;    // otherwise the copy of the offset may be as low as `folded`
    bool is_copy_on_tombstone = false;  // the last change was a removal, and other keys are left
  };
  struct Offset {
    std::int64_t next = 0;
    std::optional<Snapshots> committed_with = {};  // nothing after a reset
    int snapshot_topic = 0;
  };
  // What one process did.
  struct Start {
    bool resumes_at_copy = false;                 // by on_missing_offset
    std::optional<std::int64_t> first = {};       // the first record that its fold got
    std::optional<std::int64_t> skipped_to = {};  // by its warning
    bool has_adopted = false;
    bool has_warned = false;  // of its position
    bool is_verified = false;
    bool saw_tombstone = false;  // that of a lost key
  };

  // Null if the group has none.
  [[nodiscard]] const Offset* offset() const;
  [[nodiscard]] bool justifies_stop(fencing::EventCause cause, const Start& start) const;
  // Whether compaction may have removed the newest position of the snapshots with a removed key.
  [[nodiscard]] bool may_look_older() const {
    return compacts && (snapshots.values != snapshots.written || snapshots.is_copy_on_tombstone);
  }
  [[nodiscard]] bool is_label_stored() const;
  [[nodiscard]] std::string judge_older_look(const Start& start) const;
  // For a process that has reached the end of the input. Returns the violation, or is empty.
  [[nodiscard]] std::string judge(const Start& start) const;
  // For a start without a violation: the name of its wrong result, or empty.
  [[nodiscard]] std::string_view known_fault(const Start& start) const;
  void note_loss(const std::string& key);
  void note_expired_tombstone();
  // Folds the input as that process must have done.
  void note_run(const Start& start);

  bool is_sink = false;
  bool compacts = false;
  std::vector<std::pair<std::string, std::string>> records = {};
  std::int64_t log_start = 0;
  Snapshots snapshots = {};
  std::map<int, Offset> offsets = {};  // by group
  // The numbers of what the next process uses.
  int group = 0;
  int input = 0;
  int snapshot_topic = 0;
  int label = 0;
  bool has_lost_key = false;  // ever
};

}  // namespace fencepost::simulation

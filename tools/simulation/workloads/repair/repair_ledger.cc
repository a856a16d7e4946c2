#include "tools/simulation/workloads/repair/repair_ledger.h"

#include <fmt/format.h>
#include <algorithm>

namespace fencepost::simulation {

fencing::NewState fold_serial(fencing::KeyState state, std::string_view value) {
  if (value.starts_with('-')) return std::nullopt;
  if (value.starts_with('.')) return fencing::NewState(state);
  return std::string(state.value_or("")).append(value);
}

const RepairLedger::Offset* RepairLedger::offset() const {
  return offsets.contains(group) ? &offsets.at(group) : nullptr;
}

bool RepairLedger::justifies_stop(fencing::EventCause cause, const Start& start) const {
  using Cause = fencing::EventCause;
  const Offset* const asked = offset();
  const Snapshots* const committed =
      asked != nullptr && asked->committed_with ? &*asked->committed_with : nullptr;
  if (cause == Cause::missing_offset)
    return asked == nullptr &&
           (!start.resumes_at_copy || !snapshots.is_copy_exact || may_look_older());
  if (cause == Cause::no_checksum)
    return asked != nullptr && committed == nullptr &&
           (may_look_older() || snapshots.values != snapshots.written);
  // Only the newest copy and the group's offset may have named the input after its move.
  if (cause == Cause::recreated_input)
    return snapshots.input != input || (input > 0 && committed == nullptr && may_look_older());
  if (cause == Cause::adopted_state)
    return committed != nullptr &&
           (snapshots.input != input ||
            (compacts && has_lost_key && committed->values != snapshots.values));
  if (cause == Cause::recreated_snapshots)
    return committed != nullptr && asked->snapshot_topic != snapshot_topic;
  // Another group does not know that a loss was adopted.
  if (cause == Cause::checksum_mismatch)
    return snapshots.values != snapshots.written || may_look_older() ||
           (has_lost_key && committed != nullptr && committed->values != snapshots.values);
  return cause == Cause::offset_out_of_range &&
         (log_start >
              (may_look_older() || !snapshots.is_copy_exact ? snapshots.folded : snapshots.next) ||
          (asked != nullptr && log_start > std::max(asked->next, snapshots.folded)));
}

// Without the tombstone, the snapshots may pass as an earlier state, or have no checksum left.
std::string RepairLedger::judge_older_look(const Start& start) const {
  std::int64_t next = snapshots.next;
  // Snapshots that have lost every key hold the effect of no record.
  const bool starts_empty =
      snapshots.values.empty() && (start.first <= log_start || start.skipped_to == start.first);
  if (start.is_verified) {
    if (start.saw_tombstone || !snapshots.earlier.contains(snapshots.values))
      return "a key was lost, and the Processor calls the state verified";
    next = snapshots.earlier.at(snapshots.values);
  } else if (label == 0 && start.first < next && !starts_empty) {
    return "records come again on a state that may be newer than they are";
  }
  return start.first > std::max(next, log_start) && start.skipped_to != start.first
             ? "a key was lost, and the records that the snapshots lack are not named"
             : "";
}

// The label is stored with the offset and with its copy, and a lost key can take the copy along.
bool RepairLedger::is_label_stored() const {
  const Offset* const asked = offset();
  return !may_look_older() || (asked != nullptr && asked->committed_with &&
                               asked->committed_with->label == snapshots.label);
}

std::string_view RepairLedger::known_fault(const Start& start) const {
  if (start.first < snapshots.folded) return "records take effect twice under a forgotten label";
  if (start.has_adopted && label == snapshots.label && snapshots.values != snapshots.written)
    return "a forgotten label of state.adopt accepts a lost key";
  return {};
}

std::string RepairLedger::judge(const Start& start) const {
  if (!start.first) return "the Processor reaches the end of its input without the newest record";
  const std::int64_t first = *start.first;
  const Offset* const asked = offset();
  const bool is_followed = asked != nullptr && asked->next == first;
  const bool is_reset = asked != nullptr && !asked->committed_with;
  const auto was_committed_for = [&](const Values& values) {
    return is_followed && asked->committed_with && asked->committed_with->values == values;
  };
  if (start.has_adopted && label == snapshots.label && is_label_stored())
    return "a label of state.adopt is used twice";
  if (start.skipped_to && !is_reset) return "a skip is reported, and nobody has reset the group";
  // Without its label and its copy, that state looks as it did before its input moved. This is a
  // known_fault().
  const bool is_adopted_anew = start.has_adopted && is_followed && !is_label_stored() && input > 0;
  if (first < snapshots.folded && !is_adopted_anew)
    return fmt::format("records {} to {} take effect twice", first, snapshots.folded - 1);
  if (may_look_older())
    return was_committed_for(snapshots.values) || (start.has_adopted && is_followed)
               ? ""
               : judge_older_look(start);
  if (snapshots.values != snapshots.written && !start.has_adopted &&
      !was_committed_for(snapshots.values))
    return "a key was lost, and the Processor runs without saying so";
  // Without any state, another input is a new start.
  const bool is_new = snapshots.folded == 0 && snapshots.input != input;
  if (first > snapshots.next && !is_new && !was_committed_for(snapshots.values) &&
      !was_committed_for(snapshots.written) &&
      !(is_reset && is_followed && start.skipped_to == first))
    return fmt::format("records {} to {} are skipped unasked or unnamed", snapshots.next,
                       first - 1);
  // Only an exact copy shows that the group's offset lies before input without a change of state.
  if (first < snapshots.next && !is_new && !start.has_warned &&
      (snapshots.is_copy_exact || !is_followed))
    return fmt::format("records {} to {} come again without a warning", first, snapshots.next - 1);
  // An adoption may forbid a rewind below its offset.
  if (is_reset && !is_followed &&
      asked->next >= (label > 0 || !snapshots.is_folded_exact ? snapshots.next : snapshots.folded))
    return fmt::format("a reset to record {} resumes at {}", asked->next, first);
  if (asked != nullptr || (!snapshots.is_folded_exact && first == snapshots.next)) return {};
  if (!is_new && snapshots.next > 0 && (!start.resumes_at_copy || !snapshots.is_copy_exact))
    return "a group without an offset resumes, although no exact copy was asked for";
  const std::int64_t expected = is_new ? log_start : snapshots.next;
  return first == expected ? ""
                           : fmt::format("a group without an offset resumes at record {}, not {}",
                                         first, expected);
}

void RepairLedger::note_loss(const std::string& key) {
  snapshots.values.erase(key);
  note_expired_tombstone();
}

void RepairLedger::note_expired_tombstone() {
  has_lost_key = true;
  if (!compacts) return;
  // Only the remaining keys are sure to remember their records.
  snapshots.is_folded_exact = false;
  snapshots.folded = 0;
  for (const auto& [name, value] : snapshots.values)
    snapshots.folded =
        std::max<std::int64_t>(snapshots.folded, std::stoll(value.substr(value.rfind('+'))) + 1);
}

void RepairLedger::note_run(const Start& start) {
  Values& values = snapshots.values;
  for (snapshots.next = start.first.value_or(0); snapshots.next < std::ssize(records);) {
    snapshots.earlier[values] = std::max(snapshots.earlier[values], snapshots.next);
    const auto& [key, value] = records[static_cast<std::size_t>(snapshots.next++)];
    const fencing::KeyState before = values.contains(key) ? values.at(key) : fencing::KeyState();
    const fencing::NewState after = fold_serial(before, value);
    if (after != before) snapshots.folded = snapshots.next;
    snapshots.is_folded_exact |= after != before;
    if (after != before) snapshots.is_copy_on_tombstone = !after;
    values.erase(key);
    if (after) values[key] = *after;
  }
  snapshots.earlier[values] = snapshots.next;
  snapshots.is_copy_exact = start.resumes_at_copy || values.empty();
  snapshots.is_copy_on_tombstone &= !snapshots.is_copy_exact;
  if (compacts && snapshots.is_copy_on_tombstone) note_expired_tombstone();
  snapshots.written = values;
  snapshots.input = input;
  snapshots.label = label;
  offsets[group] = {snapshots.next, snapshots, snapshot_topic};
}

}  // namespace fencepost::simulation

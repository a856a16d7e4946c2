#include "tools/simulation/state_checker.h"

#include <fmt/format.h>
#include <algorithm>

#include "fencing/stored_positions.h"
#include "tools/simulation/plan.h"

namespace fencepost::simulation {

namespace {

using Fate = LogHistory::Fate;

void apply_snapshot(std::map<std::string, std::string>& table, const protocol::Record& snapshot) {
  const std::string key(snapshot.key.value().text());
  if (snapshot.value)
    table[key] = snapshot.value->text();
  else
    table.erase(key);
}

std::string state_text(const std::map<std::string, std::string>& table, const std::string& key) {
  return table.contains(key) ? fmt::format("{:?}", table.at(key)) : "absent";
}

}  // namespace

StateChecker::StateChecker(const minibroker::Cluster& cluster, int partition,
                           const fencing::Fold& fold, Findings& findings)
    : cluster_(cluster),
      fold_(fold),
      findings_(findings),
      input_({input_topic, partition}),
      snapshots_({snapshot_topic, partition}) {}

void StateChecker::update() {
  const bool has_input = input_.update(cluster_);
  const bool has_snapshots = snapshots_.update(cluster_);
  if ((!has_input && !has_snapshots) || snapshots_.has_lost_records()) return;
  while (checked_ < snapshots_.commits().size() && check_commit(snapshots_.commits()[checked_]))
    ++checked_;
}

// Whether that input entry belongs to the log that ends with entry `last`.
bool StateChecker::counts(std::size_t index, std::size_t last) const {
  const LogHistory::Entry& entry = input_.entries()[index];
  return entry.fate == Fate::committed && entry.lost_before > last;
}

// Returns whether the record changed the table.
bool StateChecker::fold_into(Table& table, const protocol::Record& record) {
  const fencing::InputRecord input = fencing::to_input_record(record, input_.partition().partition);
  const std::string key(input.key);
  const fencing::KeyState state =
      table.contains(key) ? fencing::KeyState(table[key]) : std::nullopt;
  fencing::NewState next;
  try {
    next = fold_(state, input);
  } catch (...) {
    findings_.violate(fmt::format("the fold throws at offset {} of {}", record.offset,
                                  to_string(input_.partition())));
  }
  if (next == state) return false;
  if (next)
    table[key] = *next;
  else
    table.erase(key);
  return true;
}

// Returns false when the input that it names has not been seen or decided yet.
bool StateChecker::check_commit(const LogHistory::Indexes& commit) {
  const protocol::Record& newest = snapshots_.entries()[commit.back()].record;
  const Result<fencing::SnapshotSource> source = fencing::source_of(newest);
  if (!source) {
    findings_.violate(to_string(snapshots_.partition()) + ": " + source.error().text);
    return false;
  }
  const std::vector<LogHistory::Entry>& input = input_.entries();
  // After a truncation, one key is rewritten with an earlier position. That must change no state.
  if (folded_ > 0 && input[folded_ - 1].lost_before != SIZE_MAX &&
      source->offset < input_.lost_from()) {
    apply_and_compare(commit, source->offset);
    return true;
  }
  const auto named = std::ranges::find_if(input, [&source](const LogHistory::Entry& it) {
    return it.fate == Fate::open ||
           (it.record.offset == source->offset && it.record.leader_epoch == source->leader_epoch);
  });
  if (named == input.end() || named->fate == Fate::open) return false;
  const auto last = static_cast<std::size_t>(named - input.begin());
  if (last + 1 < folded_)
    findings_.report_wrong_state(
        fmt::format("{} offset {}: the state goes back from input offset {} to {}",
                    to_string(snapshots_.partition()), newest.offset,
                    input[folded_ - 1].record.offset, source->offset));
  for (; folded_ <= last; ++folded_)
    if (counts(folded_, last)) fold_into(expected_, input[folded_].record);
  apply_and_compare(commit, source->offset);
  return true;
}

void StateChecker::apply_and_compare(const LogHistory::Indexes& commit, std::int64_t input_offset) {
  for (const std::size_t index : commit)
    apply_snapshot(actual_, snapshots_.entries()[index].record);
  const protocol::Record& snapshot = snapshots_.entries()[commit.back()].record;
  if (actual_ == expected_) return;
  Table differing;
  std::ranges::set_symmetric_difference(actual_, expected_,
                                        std::inserter(differing, differing.end()));
  const std::string& key = differing.begin()->first;
  findings_.report_wrong_state(
      fmt::format("{} offset {}: key {:?} is {}, but by the input up to offset {} it is {}",
                  to_string(snapshots_.partition()), snapshot.offset, key, state_text(actual_, key),
                  input_offset, state_text(expected_, key)));
}

bool StateChecker::is_fully_seen(const LogHistory& history) const {
  const auto state =
      cluster_.partition(history.partition().topic, history.partition().partition, 0);
  return state->leader_id >= 0 && state->log_end_offset == history.end_offset() &&
         state->last_stable_offset == state->log_end_offset;
}

// The first input record below `end` whose effect no snapshot has; nullptr if there is none.
const protocol::Record* StateChecker::first_unwritten(std::int64_t end) {
  Table table = expected_;
  const std::vector<LogHistory::Entry>& input = input_.entries();
  for (std::size_t i = folded_; i < input.size(); ++i) {
    const protocol::Record& record = input[i].record;
    if (counts(i, input.size()) && record.offset < end && fold_into(table, record)) return &record;
  }
  return nullptr;
}

bool StateChecker::has_all_input() {
  if (!is_fully_seen(snapshots_) || !is_fully_seen(input_)) return false;
  return snapshots_.has_lost_records() || (checked_ == snapshots_.commits().size() &&
                                           first_unwritten(input_.end_offset()) == nullptr);
}

bool StateChecker::check_offset(std::int64_t committed_offset) {
  // The marker of the offset may arrive before that of its snapshots.
  if (!is_fully_seen(snapshots_)) return false;
  const bool is_at_end =
      std::max<std::int64_t>(committed_offset, 0) == input_.end_offset() && is_fully_seen(input_);
  if (snapshots_.has_lost_records()) return is_at_end;
  if (checked_ < snapshots_.commits().size()) return false;
  const protocol::Record* unwritten = first_unwritten(committed_offset);
  if (unwritten == nullptr) return is_at_end;
  // After a truncation the offset may still refer to the lost records.
  if (!input_.has_lost_records())
    findings_.report_wrong_state(
        fmt::format("{}: offset {} is committed, but the record at {} is in no snapshot",
                    to_string(input_.partition()), committed_offset, unwritten->offset));
  return false;
}

void StateChecker::finish() {
  const auto batches =
      protocol::open_batches(cluster_.replicated_batches(snapshots_.partition(), 0));
  std::size_t kept = 0;
  for (const protocol::RecordBatchView& it : *batches)
    if (!it.header().is_control_batch()) kept += static_cast<std::size_t>(it.header().record_count);
  findings_.reach("cluster: snapshots compacted",
                  kept < snapshots_.entries().size() && !snapshots_.has_lost_records());
  if (!input_.has_lost_records() && !snapshots_.has_lost_records()) return;
  Table folded;
  Table stored;
  for (std::size_t i = 0; i < input_.entries().size(); ++i)
    if (counts(i, input_.entries().size())) fold_into(folded, input_.entries()[i].record);
  for (const LogHistory::Entry& it : snapshots_.entries())
    if (it.fate == Fate::committed && it.lost_before == SIZE_MAX) apply_snapshot(stored, it.record);
  if (folded == stored) return;
  findings_.permitted.insert(input_.has_lost_records()
                                 ? "the state keeps the effect of input that all replicas lost"
                                 : "the state lacks snapshots that all replicas lost");
}

}  // namespace fencepost::simulation

// No committed offset of an input partition is ahead of the snapshot that a new owner would load
// from the snapshot partition of the same index: what lies between would be lost for ever.
#include <algorithm>

#include "fencing/stored_positions.h"
#include "tools/scenario/properties/log_cursor.h"
#include "tools/scenario/properties/property.h"
#include "tools/scenario/properties/snapshot_stores.h"
#include "tools/scenario/properties/snapshots.h"

namespace fencepost::scenario {

namespace {

// What a new owner loads from one snapshot partition. A recovery waits for open transactions, so
// this includes what is committed behind them. Batches come in the order of their commits.
struct LoadedSnapshots {
  struct Last {
    std::int64_t base_offset = -1;
    std::optional<std::int64_t> position;
  };
  std::map<std::string, Last> by_key;
  std::multiset<std::int64_t> positions;  // of by_key
  std::string plain;                      // a record without @N that may be the newest snapshot
  bool ends_in_tombstone = false;         // which covers more input, and does not say how much

  std::int64_t end() const { return positions.empty() ? 0 : *positions.rbegin(); }

  void take(const minibroker::BatchSummary& batch) {
    for (const std::string& text : batch.records) {
      const KeyValue record = parse_record(text);
      if (record.key == fencing::position_key) continue;
      Last& last = by_key[record.key.value_or("")];
      if (batch.base_offset < last.base_offset) continue;
      if (last.position) positions.erase(positions.find(*last.position));
      last = {batch.base_offset, snapshot_offset(record.value.value_or(""))};
      ends_in_tombstone = !record.value;
      if (last.position) {
        positions.insert(*last.position);
        plain.clear();
      } else if (record.value && positions.empty()) {
        plain = text;
      }
    }
  }
};

// Whether the input is known to have only markers and aborted records from `begin` to `end`.
bool has_no_input(const minibroker::PartitionState* input, std::int64_t begin, std::int64_t end) {
  if (input == nullptr || begin < input->log_start_offset || end > input->last_stable_offset)
    return false;
  auto batch =
      std::ranges::lower_bound(input->batches, begin, {}, &minibroker::BatchSummary::last_offset);
  if (batch == input->batches.end()) return false;
  for (; batch != input->batches.end() && batch->base_offset < end; ++batch)
    if (is_committed_data(*batch)) return false;
  return true;
}

class CommittedOffsetsNeverLeadSnapshots : public PropertyOf<CommittedOffsetsNeverLeadSnapshots> {
 public:
  void observe(const StepFacts& facts) override {
    broken_ = late_;
    unreadable_.clear();
    std::int64_t offsets = 0;
    for (const SnapshotStore& store : stores_.of(facts)) {
      for (const minibroker::PartitionState& partition : facts.cluster.partitions) {
        if (partition.topic == store.topic) read_on(partition);
      }
      offsets += compare(facts, store);
    }
    offsets_ = std::max(offsets_, offsets);
  }

  std::optional<std::string> broken() const override { return broken_; }

  Evidence evidence() const override {
    Evidence evidence({offsets_, "committed offset", "committed offsets"},
                      "let the writer of the snapshots commit an input offset, or name the group "
                      "with snapshots: {topic: TOPIC, input: TOPIC, group: GROUP}");
    evidence.unreadable = unreadable_;
    return evidence;
  }

  void add_memory(Digest& digest) const override { digest.add(late_.has_value()); }

 private:
  struct Log {
    DecisionCursor cursor;
    LoadedSnapshots loaded;
    std::int64_t covered = 0;  // the last committed offset that the snapshots seemed to cover
    std::int64_t writer = -1;  // the producer id of the newest snapshot
  };

  void read_on(const minibroker::PartitionState& partition) {
    Log& log = logs_.of(partition);
    for (const minibroker::BatchSummary* batch : log.cursor.take_decided(partition)) {
      if (!is_committed_data(*batch)) continue;
      if (batch->producer_id == log.writer)
        for (const std::string& record : batch->records) check_if_late(record, log);
      const std::int64_t end = log.loaded.end();
      log.loaded.take(*batch);
      if (log.loaded.end() > end) log.writer = batch->producer_id;
    }
  }

  // A key with an older position may simply not have changed since. Only its next snapshot shows
  // that it had, and that the offset was ahead of it.
  void check_if_late(const std::string& text, const Log& log) {
    const KeyValue record = parse_record(text);
    const std::int64_t position = snapshot_offset(record.value.value_or("")).value_or(0);
    const auto last = log.loaded.by_key.find(record.key.value_or(""));
    const std::int64_t before =
        last == log.loaded.by_key.end() ? 0 : last->second.position.value_or(0);
    if (position <= before || position > log.covered) return;
    broken_ = "offset " + std::to_string(log.covered) + " was committed before the snapshot " +
              text + ", which a crash in between would lose";
    late_ = broken_;
  }

  // Returns the number of offsets.
  std::int64_t compare(const StepFacts& facts, const SnapshotStore& store) {
    std::int64_t count = 0;
    for (const SnapshotStore::Source& source : store.sources)
      for (const minibroker::GroupState& group : facts.cluster.groups)
        for (const minibroker::CommittedOffset& it : group.offsets) {
          if (it.is_pending || group.group_id != source.group || it.topic != source.input) continue;
          ++count;
          if (!broken_) compare(facts, store, source, it);
        }
    return count;
  }

  void compare(const StepFacts& facts, const SnapshotStore& store,
               const SnapshotStore::Source& source, const minibroker::CommittedOffset& committed) {
    const TopicPartition name{store.topic, committed.partition};
    const TopicPartition input{committed.topic, committed.partition};
    const minibroker::PartitionState* partition = facts.find(name);
    if (partition == nullptr) {
      unreadable_ = "there is no " + to_string(name) + " for the snapshots of " + to_string(input) +
                    "; give both topics the same number of partitions";
      return;
    }
    if (!facts.cluster.is_served(*partition)) return;
    Log& log = logs_.of(*partition);
    if (committed.offset <= log.loaded.end()) {
      if (source.is_certain) log.covered = committed.offset;
      return;
    }
    std::optional<LoadedSnapshots> after_markers;
    for (const auto& [producer_id, batches] : log.cursor.open) {
      if (!may_be_committing(facts.cluster, producer_id)) continue;
      if (!after_markers) after_markers = log.loaded;
      for (const std::size_t index : batches) after_markers->take(partition->batches[index]);
    }
    const LoadedSnapshots& loaded = after_markers ? *after_markers : log.loaded;
    if (committed.offset <= loaded.end() ||
        has_no_input(facts.find(input), loaded.end(), committed.offset))
      return;
    const std::string lead = "group " + source.group + " has committed " + to_string(input) +
                             " at " + std::to_string(committed.offset) + ", but ";
    const std::string end =
        "the snapshot in " + to_string(name) + " ends at " + std::to_string(loaded.end());
    if (!loaded.plain.empty())
      unreadable_ = missing_position_text(name, loaded.plain);
    else if (loaded.ends_in_tombstone)
      unreadable_ =
          lead + to_string(name) +
          " ends in a tombstone, which has no position; write a snapshot with @N after it";
    else if (partition->batches.empty() && !store.has_positions)
      unreadable_ = lead + "no step writes a value such as sum@150 to " + store.topic +
                    "; add one, or name the right topic under `snapshots`";
    else if (!source.is_certain)
      unreadable_ = lead + end +
                    "; say which offsets belong to it, as in snapshots: {topic: " + store.topic +
                    ", input: " + source.input + ", group: " + source.group + "}";
    else
      broken_ = lead + end;
  }

  // While a coordinator is away, its decision is not known. The batch is judged when it is back.
  static bool may_be_committing(const ClusterView& cluster, std::int64_t producer_id) {
    const auto at = std::ranges::find(cluster.transactions, producer_id,
                                      &minibroker::TransactionState::producer_id);
    return at == cluster.transactions.end() ? !cluster.down_brokers.empty()
                                            : at->state == "PrepareCommit";
  }

  SnapshotStores stores_;
  ByPartition<Log> logs_;
  std::int64_t offsets_ = 0;
  std::optional<std::string> late_;  // it stays, because the end of a run cannot show a lost key
  std::string unreadable_;
  std::optional<std::string> broken_;
};

}  // namespace

std::unique_ptr<Property> make_committed_offsets_never_lead_snapshots() {
  return std::make_unique<CommittedOffsetsNeverLeadSnapshots>();
}

}  // namespace fencepost::scenario

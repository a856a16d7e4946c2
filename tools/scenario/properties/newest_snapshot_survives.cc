// The last visible snapshot of a key is its newest: no older state lies on top of it. Newest is the
// one that carries the highest input offset (@N), also after compaction has removed it.
#include "fencing/stored_positions.h"
#include "tools/scenario/properties/log_cursor.h"
#include "tools/scenario/properties/property.h"
#include "tools/scenario/properties/snapshot_stores.h"
#include "tools/scenario/properties/snapshots.h"

namespace fencepost::scenario {

namespace {

class NewestSnapshotSurvives : public PropertyOf<NewestSnapshotSurvives> {
 public:
  void observe(const StepFacts& facts) override {
    broken_.reset();
    std::erase_if(newest_, [&facts](const auto& it) { return facts.is_deleted(it.first); });
    std::int64_t snapshots = 0;
    for (const SnapshotStore& store : stores_.of(facts))
      for (const minibroker::PartitionState& partition : facts.cluster.partitions) {
        if (partition.topic != store.topic) continue;
        Log& log = logs_.of(partition);
        look_at(store, partition, log);
        snapshots += log.snapshots;
      }
    snapshots_ = std::max(snapshots_, snapshots);
  }

  std::optional<std::string> broken() const override { return broken_; }

  Evidence evidence() const override {
    Evidence evidence({snapshots_, "snapshot", "snapshots"},
                      "commit a record with a value such as sum@150 to a compacted topic",
                      {0, "key", "keys"});
    for (const auto& [place, keys] : newest_) evidence.of.count += std::ssize(keys);
    evidence.unreadable = unreadable_;
    return evidence;
  }
  void add_memory(Digest& digest) const override {
    for (const auto& [place, keys] : newest_)
      for (const auto& [key, offset] : keys) {
        digest.add(to_string(place));
        digest.add(key);
        digest.add(offset);
      }
  }

 private:
  struct Log {
    LogCursor cursor;
    std::map<std::string, std::string> stale;  // last values that are not the newest, by key
    std::map<std::string, std::string> plain;  // records without @N, by key
    std::int64_t snapshots = 0;
  };

  void look_at(const SnapshotStore& store, const minibroker::PartitionState& partition, Log& log) {
    const TopicPartition name{partition.topic, partition.index};
    std::map<std::string, std::int64_t>& newest = newest_[name];
    auto& [cursor, stale, plain, snapshots] = log;
    for (const minibroker::BatchSummary& batch : cursor.read_stable(partition)) {
      if (!is_committed_data(batch)) continue;
      for (const std::string& text : batch.records) {
        const KeyValue record = parse_record(text);
        if (!record.key || record.key == fencing::position_key) continue;
        stale.erase(*record.key);
        if (!record.value) continue;
        const auto offset = snapshot_offset(*record.value);
        // Among snapshots, a key with a single plain value has overwritten nothing.
        const bool is_overwrite = plain.contains(*record.key) || newest.contains(*record.key);
        if (!offset) plain.emplace(*record.key, text);
        if (unreadable_.empty() && plain.contains(*record.key) &&
            (is_overwrite || !store.has_positions))
          unreadable_ = missing_position_text(name, plain.at(*record.key));
        if (!offset) continue;
        ++snapshots;
        const auto [at, is_new] = newest.emplace(*record.key, *offset);
        at->second = std::max(at->second, *offset);
        if (*offset < at->second) stale[*record.key] = *record.value;
      }
    }
    if (broken_ || stale.empty()) return;
    const auto& [key, value] = *stale.begin();
    broken_ = "the last visible snapshot of " + key + " in " + partition.topic + "-" +
              std::to_string(partition.index) + " is " + value + "; a newer one, @" +
              std::to_string(newest.at(key)) + ", came before it";
  }

  ByPartition<Log> logs_;
  std::map<TopicPartition, std::map<std::string, std::int64_t>> newest_;  // by key
  SnapshotStores stores_;
  std::int64_t snapshots_ = 0;
  std::string unreadable_;
  std::optional<std::string> broken_;
};

}  // namespace

std::unique_ptr<Property> make_newest_snapshot_survives() {
  return std::make_unique<NewestSnapshotSurvives>();
}

}  // namespace fencepost::scenario

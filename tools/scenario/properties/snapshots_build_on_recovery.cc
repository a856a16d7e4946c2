// An actor that has recovered a partition overwrites only snapshots that it has recovered or
// written itself. This shows a stale state in a script whose snapshots are literal values.
#include <fmt/format.h>

#include "tools/scenario/properties/log_cursor.h"
#include "tools/scenario/properties/property.h"
#include "tools/scenario/properties/snapshots.h"

namespace fencepost::scenario {

namespace {

class SnapshotsBuildOnRecovery : public PropertyOf<SnapshotsBuildOnRecovery> {
 public:
  void observe(const StepFacts& facts) override {
    for (const ReadFact& read : facts.deeds.reads)
      if (read.is_recovery) {
        Known& known = known_[{read.actor, read.partition}] = {};
        for (const KeyValue& it : read.records) known.insert(to_string(it));
      }
    for (const WriteFact& write : facts.deeds.writes) {
      const auto known = known_.find({write.actor, write.partition});
      if (known == known_.end()) continue;
      pending_.emplace_back(write, known->second);
      for (const KeyValue& it : write.records)
        known->second.insert(to_string(KeyValue{it.key, it.value}));
    }
    std::erase_if(pending_, [&](const auto& it) { return judge(facts, it.first, it.second); });
  }

  [[nodiscard]] std::optional<std::string> broken() const override { return broken_; }

  [[nodiscard]] Evidence evidence() const override {
    return {{judged_, "snapshot after a recovery", "snapshots after a recovery"},
            "let an actor `recover` a partition, and then commit a snapshot to it"};
  }

  void add_memory(Digest& digest) const override {
    digest.add(broken_.has_value());
    for (const auto& [owner, known] : known_)
      for (const std::string& it : known) digest.add(owner.first + it);
    for (const auto& [write, known] : pending_)
      for (const std::string& it : known) digest.add(it);
  }

 private:
  using Known = std::set<std::string>;  // "key=value"

  // False while this batch, or one before it, is undecided.
  bool judge(const StepFacts& facts, const WriteFact& write, const Known& known) {
    const minibroker::PartitionState* log = facts.find(write.partition);
    if (log == nullptr || log->last_stable_offset <= write.base_offset) return false;
    const minibroker::BatchSummary* batch = find_batch(*log, write.base_offset);
    if (batch == nullptr || !is_committed_data(*batch)) return true;
    const auto before = committed_state(*log, write.base_offset);
    for (const KeyValue& record : write.records) {
      ++judged_;
      const auto old = before.find(record.key.value_or(""));
      if (!broken_ && old != before.end() &&
          !known.contains(to_string(KeyValue{old->first, old->second})))
        broken_ = fmt::format(
            "{} overwrites {}={} in {} with {}, but its recovery had not seen that snapshot",
            write.actor, old->first, old->second, to_string(write.partition), to_string(record));
    }
    return true;
  }

  std::map<std::pair<std::string, TopicPartition>, Known> known_;  // by actor
  std::vector<std::pair<WriteFact, Known>> pending_;
  std::int64_t judged_ = 0;
  std::optional<std::string> broken_;
};

}  // namespace

std::unique_ptr<Property> make_snapshots_build_on_recovery() {
  return std::make_unique<SnapshotsBuildOnRecovery>();
}

}  // namespace fencepost::scenario

// Progress for any scenario: a design that aborts everything is safe and useless.
#include "tools/scenario/properties/log_cursor.h"
#include "tools/scenario/properties/property.h"

namespace fencepost::scenario {

namespace {

class SomeTransactionCommits : public PropertyOf<SomeTransactionCommits> {
 public:
  void observe(const StepFacts& facts) override {
    for (const minibroker::PartitionState& partition : facts.partitions) {
      if (has_commit_ || partition.batches.empty()) continue;
      LogCursor& cursor = cursors_[{partition.topic, partition.index}];
      if (cursor.is_outdated(partition)) cursor = {};
      for (const minibroker::BatchSummary& batch : cursor.read_stable(partition))
        if (batch.state == minibroker::BatchState::committed) has_commit_ = true;
    }
  }

  [[nodiscard]] std::optional<std::string> broken() const override {
    if (has_commit_) return std::nullopt;
    return "no transaction has committed a record or an offset that consumers can read";
  }

  void add_memory(Digest& digest) const override { digest.add(has_commit_); }

 private:
  std::map<TopicPartition, LogCursor> cursors_;
  bool has_commit_ = false;
};

}  // namespace

std::unique_ptr<Property> make_some_transaction_commits() {
  return std::make_unique<SomeTransactionCommits>();
}

}  // namespace fencepost::scenario

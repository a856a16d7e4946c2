// All of a transaction or nothing of it, and as it was answered: no two batches of one transaction
// end differently, and none ends otherwise than its actor was told.
#include "tools/scenario/properties/log_cursor.h"
#include "tools/scenario/properties/property.h"

namespace fencepost::scenario {

namespace {

using minibroker::BatchState;
using minibroker::BatchSummary;

const char* word_for(bool is_commit) {
  return is_commit ? "committed" : "aborted";
}

class AllOrNothing : public PropertyOf<AllOrNothing> {
 public:
  void observe(const StepFacts& facts) override {
    std::set<Key> changed;
    for (const WriteFact& write : facts.deeds.writes) {
      if (write.producer_id < 0 || write.base_offset < 0) continue;
      const Key key{write.actor, write.transaction};
      transactions_[key].writes.push_back(write);
      logs_[write.partition].undecided[write.producer_id].insert(key);
      if (end_of(write, facts)) changed.insert(key);
    }
    for (const EndFact& end : facts.deeds.ends) {
      transactions_[{end.actor, end.transaction}].answered = end.is_commit;
      changed.emplace(end.actor, end.transaction);
    }
    for (auto& [name, log] : logs_)
      if (const minibroker::PartitionState* partition = facts.find(name))
        follow_markers(*partition, log, changed);
    for (const Key& key : changed)
      if (!broken_) look_at(key.first, transactions_.at(key), facts);
  }

  std::optional<std::string> broken() const override { return broken_; }

  void add_memory(Digest& digest) const override {
    for (const auto& [key, transaction] : transactions_) {
      digest.add(key.first);
      digest.add(key.second);
      digest.add(transaction.answered ? 1 + *transaction.answered : 0);
      for (const WriteFact& write : transaction.writes) add(digest, write);
    }
  }

 private:
  struct Transaction {
    std::vector<WriteFact> writes;
    std::optional<bool> answered;  // true: committed
  };

  using Key = std::pair<std::string, int>;  // actor and transaction
  struct Log {
    LogCursor cursor;
    std::map<std::int64_t, std::set<Key>> undecided;  // by producer id
  };

  // Adds the transactions that new markers may have decided to `changed`.
  void follow_markers(const minibroker::PartitionState& partition, Log& log,
                      std::set<Key>& changed) const {
    if (log.cursor.is_outdated(partition)) {
      log.cursor = {};
      for (const auto& [key, transaction] : transactions_)
        for (const WriteFact& write : transaction.writes)
          log.undecided[write.producer_id].insert(key);
    }
    std::map<std::int64_t, bool> is_ended;  // by producer id: its last batch is a marker
    std::set<std::int64_t> marked;
    for (const BatchSummary& batch : log.cursor.read(partition)) {
      const bool is_marker =
          batch.state == BatchState::commit_marker || batch.state == BatchState::abort_marker;
      is_ended[batch.producer_id] = is_marker;
      if (is_marker) marked.insert(batch.producer_id);
    }
    for (const std::int64_t id : marked) {
      changed.insert(log.undecided[id].begin(), log.undecided[id].end());
      if (is_ended[id]) log.undecided.erase(id);
    }
  }

  // Whether the batch is committed; nothing while it is open, or when it is not there.
  static std::optional<bool> end_of(const WriteFact& write, const StepFacts& facts) {
    const minibroker::PartitionState* partition = facts.find(write.partition);
    if (partition == nullptr) return std::nullopt;
    const BatchSummary* batch = find_batch(*partition, write.base_offset);
    const bool is_it = batch != nullptr && batch->producer_id == write.producer_id &&
                       batch->producer_epoch == write.producer_epoch;
    if (is_it && batch->state == BatchState::committed) return true;
    if (is_it && batch->state == BatchState::aborted) return false;
    return std::nullopt;
  }

  void look_at(const std::string& actor, const Transaction& transaction, const StepFacts& facts) {
    std::optional<bool> first = transaction.answered;
    std::string by = "what " + actor + " was told";
    for (const WriteFact& write : transaction.writes) {
      const std::optional<bool> end = end_of(write, facts);
      if (!end) continue;
      const std::string place =
          "offset " + std::to_string(write.base_offset) + " of " + to_string(write.partition);
      if (first && *first != *end) {
        broken_ = place + " is " + word_for(*end) + "; the transaction is " + word_for(*first) +
                  ", according to " + by;
        return;
      }
      first = end;
      by = place;
    }
  }

  std::map<Key, Transaction> transactions_;
  std::map<TopicPartition, Log> logs_;
  std::optional<std::string> broken_;
};

}  // namespace

std::unique_ptr<Property> make_all_or_nothing() {
  return std::make_unique<AllOrNothing>();
}

}  // namespace fencepost::scenario

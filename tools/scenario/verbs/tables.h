// The tables of a database beside Kafka. They live in this process, also in a run on a real
// cluster. Each is kept as a log of its writes, so that the properties of snapshots can judge it.
#pragma once

#include <memory>

#include "minibroker/events.h"
#include "tools/scenario/language/fold.h"

namespace fencepost::scenario {

// Several rows, which are written all or not at all.
struct TableWrite {
  TopicPartition table;
  std::vector<KeyValue> rows;  // no value deletes the row
  // The compare-and-set: by key, the highest position that the stored row may have.
  std::map<std::string, std::int64_t> positions_max = {};
};

// A copy is independent.
class Tables {
 public:
  using Logs = std::vector<minibroker::PartitionState>;

  [[nodiscard]] std::map<std::string, std::string> rows(const TopicPartition& table) const;
  // Returns the stored row that fails the compare-and-set, if one does. Nothing is written then.
  std::optional<std::string> write(const TableWrite& change);
  [[nodiscard]] const std::shared_ptr<const Logs>& logs() const { return logs_; }

 private:
  std::shared_ptr<const Logs> logs_;
  std::map<TopicPartition, std::map<std::string, std::string>> rows_;
};

}  // namespace fencepost::scenario

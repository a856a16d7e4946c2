// Counts a relay's inputs and outputs. An output belongs to the input with its key and value (less
// the suffix of a `transform`); if there is none, to any input with its key.
#pragma once

#include "tools/scenario/properties/log_cursor.h"
#include "tools/scenario/properties/property.h"

namespace fencepost::scenario {

class RelayLedger {
 public:
  // `relay` must outlive the ledger.
  explicit RelayLedger(const Relay& relay) : relay_(&relay) {}

  void observe(const StepFacts& facts);

  // A committed output that is a duplicate or has no input.
  [[nodiscard]] std::optional<std::string> surplus() const;
  // An input below the committed offset whose output is neither committed nor in an open
  // transaction.
  [[nodiscard]] std::optional<std::string> skipped() const;
  // An input without an output that read_committed consumers can read.
  [[nodiscard]] std::optional<std::string> missing() const;
  void add_to(Digest& digest) const;

 private:
  struct Counts {
    int inputs = 0;
    int consumed = 0;  // inputs below the committed offset
    int written = 0;   // outputs that are not aborted
    int committed = 0;
    int readable = 0;
  };
  struct Log {
    LogCursor appended;
    LogCursor stable;
    std::map<std::int64_t, std::vector<std::size_t>> open;  // indexes of batches, by producer id
    std::int64_t consumed_end = 0;

    // Reads on, and returns the batches whose outcome has become known.
    std::vector<const minibroker::BatchSummary*> take_decided(
        const minibroker::PartitionState& partition);
  };

  [[nodiscard]] bool is_outdated(const StepFacts& facts) const;
  void read_logs(const StepFacts& facts);
  void read_input(const minibroker::PartitionState& partition);
  void read_consumed(const minibroker::PartitionState& partition, std::int64_t end);
  void read_output(const minibroker::PartitionState& partition);
  // Adds to one count of the record's key, and of the input record that it stands for.
  void count(const std::string& record, int Counts::*what, int amount = 1);
  [[nodiscard]] std::string input_of(const std::string& output) const;

  const Relay* relay_;
  std::map<TopicPartition, Log> logs_;
  std::map<std::string, Counts> counts_;     // by "key" and by "key=value"
  std::set<std::string> surplus_, skipped_;  // the entries of counts_ that are wrong
};

}  // namespace fencepost::scenario

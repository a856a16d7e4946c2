// What became of each write and call in a history. For Kafka, the logs at the end of the run decide
// that; for a dependency, its responses do.
#pragma once

#include "tools/check/history/history.h"
#include "tools/check/judge/provenance.h"
#include "tools/check/options.h"

namespace fencepost::check {

enum class Fate {
  stored,
  unconfirmed,  // it took effect, but the program did not learn that
  refused,
  never_arrived,
  rolled_back,  // with its transaction
  truncated,    // a leader took it, and failed before replication
};

// The requests that decide a transaction, in Kafka or in a database. Each may be null.
struct ObservedTransaction {
  SharedEntry rebalance = {};   // between the first write and the offsets
  SharedEntry offsets = {};     // the last TxnOffsetCommit that succeeded
  SharedEntry unanswered = {};  // a commit whose response did not arrive in time
  SharedEntry end = {};

  [[nodiscard]] bool is_committed() const {
    return end && end->request.is_commit == true && end->succeeded();
  }
};

// One record in a Produce request, or one exchange with a dependency.
struct Handoff {
  SharedEntry entry;
  Fate fate = Fate::stored;
  std::string target = {};                    // the topic, or "POST /charges on api"
  TopicRecord record = {};                    // of a Produce request
  std::set<const TopicRecord*> sources = {};  // the input records that are recognised in it
  ObservedTransaction transaction = {};
  bool is_presumed = false;  // in a journey: only its key and its time connect it with the record

  [[nodiscard]] bool took_effect() const { return fate <= Fate::unconfirmed; }
  [[nodiscard]] bool is_call() const { return entry->kind == EntryKind::exchange; }
  [[nodiscard]] bool is_transactional() const { return !entry->request.transactional_id.empty(); }
  // The request whose outcome decided its fate.
  [[nodiscard]] const SharedEntry& decider() const {
    return transaction.end ? transaction.end : entry;
  }
};

struct Handoffs {
  std::vector<Handoff> all;  // in the order of the history
  History commits;           // the offset commits and acknowledgements that took effect
};

// A record that the program has put back into its input counts as the original.
RecordList distinct_input(const Output& topics, const Options& options);
Handoffs handoffs_in(const History& history, const Output& topics, const Provenance& provenance);
std::optional<std::int64_t> offset_for(const TopicPartition& partition,
                                       const minibroker::sim::MessageSummary& message);
// Whether the entry is a Fetch that brought the record to the program.
bool delivers(const Entry& entry, const TopicRecord& record);
// "POST /charges on api".
std::string call_text(const Entry& entry);

}  // namespace fencepost::check

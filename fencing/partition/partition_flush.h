// Commits a partition's steps in one transaction, while further ones may run, and rolls them back
// if that fails.
#pragma once

#include <optional>
#include <string>

#include "fencing/partition/flush_builder.h"
#include "fencing/partition/flush_failures.h"
#include "fencing/partition/state_store.h"

namespace fencepost::fencing {

// Everything that it is given must outlive it.
class PartitionFlusher {
 public:
  PartitionFlusher(const asio::any_io_executor& executor, const TaskContext& context,
                   PartitionFolder& folder, FlushSchedule& schedule, FlushFailures& failures);

  // After a takeover, which tells the outcome of a flush that had none.
  void begin(const TakenOver& taken);

  // Whether steps may run during the next flush.
  [[nodiscard]] bool allows_overlap(const StateStore& store) const;
  [[nodiscard]] bool is_committing() const { return !settled_.is_set(); }

  // Commits the steps, or rolls them and the input back. `is_last` before the partition is given
  // up. `meanwhile`, if valid, runs while is_committing(), whose end interrupts the folder. Its
  // steps belong to the next flush, and are rolled back if this one fails. Errors: those of the
  // output topics' lookup; refused for a write that cannot succeed, a misplaced key, or output that
  // retention would delete at once.
  client::Task<NextAction> flush(StateStore& store, bool is_last, asio::awaitable<void> meanwhile);

 private:
  using Next = NextAction;
  using Counts = FlushBuilder::Counts;

  // A flush with an unknown outcome. It was committed if the next takeover finds its offset.
  struct UnknownFlush {
    std::int64_t offset = 0;
    std::string offset_metadata;
    StepCounts counts;
  };

  struct Commit {
    Checkpoint checkpoint;
    bool is_last = false;
    bool has_call = false;
    WriteOutcome outcome = {};
    Duration elapsed = Duration();
  };

  void check_claims(const Checkpoint& checkpoint) const;
  void begin_partition_check(Checkpoint& checkpoint);
  client::Task<void> end_partition_check();
  asio::awaitable<void> send(StateStore& store, Commit& commit);
  asio::awaitable<void> seal_and_send(StateStore& store, Commit& commit,
                                      asio::awaitable<void> meanwhile);
  [[nodiscard]] FlushBuilder::CopyNeed copy_need(const StateStore& store, bool is_last) const;
  void note_stored(InputPosition position, const CommittedState& committed, bool has_snapshots);
  void log_last_flush(const WriteOutcome& outcome);
  void after_commit(const LastCommit& commit, const FlushSize& size, Duration elapsed);
  Result<Next> after_failure(const StateStore& store, const WriteOutcome& outcome,
                             const Counts& counts, Duration elapsed);
  client::Task<Next> after_denied_partition(const WriteOutcome& outcome, const Counts& counts);
  client::Task<Next> after_misplaced_key();
  client::Task<void> check_retention(const PackedOutput& output);
  Error refuse(const ProcessorEvent& cause);
  Result<Next> after_refusal(Blame blame, const std::string& text);
  void warn_of_slow_flush(const FlushSize& size, Duration elapsed);
  void roll_back();

  const PartitionTaskOptions& options_;
  TaskServices& services_;
  client::Clock& clock_;
  PartitionState& state_;
  PartitionReporter& reporter_;
  PartitionFolder& folder_;
  StepRunner& steps_;
  FlushSchedule& schedule_;
  FlushFailures& failures_;
  asio::any_io_executor executor_;

  FlushBuilder builder_;
  client::Event settled_;  // no commit is under way
  client::Event checked_;  // no check for added partitions is under way
  Result<void> check_;
  std::optional<UnknownFlush> unknown_;
};

}  // namespace fencepost::fencing

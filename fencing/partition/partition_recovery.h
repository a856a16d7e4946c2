// Brings a partition's state up to date at a takeover, and acts on the verdict of takeover_rule.h.
// A state kept from an earlier takeover is extended with the newer snapshots, and trusted only if
// the checksum then matches.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "fencing/partition/partition_job.h"
#include "fencing/partition/state_store.h"

namespace fencepost::fencing {

// Everything that it is given must outlive it.
class PartitionRecovery {
 public:
  // Sets the recovery callbacks of options.owner.
  PartitionRecovery(PartitionTaskOptions& options, TaskServices& services, PartitionState& state,
                    PartitionReporter& reporter, PartitionJob& job,
                    std::function<bool()> is_stopping);

  // Before the first attempt of a takeover; starts the recovery timeout.
  void begin();
  // Before each attempt: returns the options for its store. The table must have no changes.
  const PartitionOwnerOptions& prepare();
  // Returns nothing if the attempt has to be repeated with all snapshots. Errors: refused by the
  // safety policy; malformed for a foreign snapshot; those of StateStore::take_over().
  client::Task<std::optional<TakenOver>> attempt(StateStore& store);
  // The error to end with once there has been no progress for the recovery timeout.
  [[nodiscard]] std::optional<Error> timeout_error() const;
  // Whether an attempt failed for a snapshot that names no input position.
  [[nodiscard]] bool has_foreign_snapshot() const { return has_foreign_snapshot_; }

 private:
  using Check = TakeoverVerdict::Check;

  [[nodiscard]] bool is_overdue() const;
  void note_progress(const RecoveryProgress& progress);
  void note_copy(const protocol::Record& snapshot);
  RestoredState finish_restore();
  void keep_what_was_read();
  void adopt(const TakenOver& taken);
  void report(const TakenOver& taken);
  Result<void> adopt_headerless(const TakenOver& taken);
  [[nodiscard]] Result<void> check_deployment(const TakenOver& taken) const;
  Result<void> check_partitions(const TakenOver& taken);

  PartitionTaskOptions& options_;
  TaskServices& services_;
  PartitionState& state_;
  PartitionReporter& reporter_;
  PartitionJob& job_;
  std::function<bool()> is_stopping_;
  std::optional<RecoveryProgress> read_;  // by this attempt
  bool is_incremental_ = false;
  bool has_foreign_snapshot_ = false;
  bool has_read_key_ = false;         // of the application, with a value or without
  bool has_stray_tombstone_ = false;  // as in RestoredState
  // The newest copy that compaction keeps, and the key that has it.
  std::string lasting_copy_;
  std::optional<std::string> carrier_key_;
  bool has_last_source_ = false;       // that key's record has the header fencepost.last
  std::int64_t furthest_offset_ = -1;  // of all attempts
  Instant progress_at_{};
  std::int64_t restored_ = 0;  // not counted yet
};

}  // namespace fencepost::fencing

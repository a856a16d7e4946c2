// The records that a consumer had polled when abort() was called outside their transaction. They
// come again at the next poll, unless a transaction with output commits them first. Programs rely
// on both, so the consumer is not rewound before the application has shown which it means.
#pragma once

#include <cstdint>
#include <optional>
#include <set>

#include "client/blocking/assignment.h"

namespace fencepost::client {

// All calls need the runtime's lock. An event is a Host::event_number().
class FailedBatch {
 public:
  // Whether the abort was for these records. If it was not, the application may still hold them.
  enum class Blame {
    certain,   // no other consumer is bound
    sole,      // no other has records
    likely,    // another consumer has records too, but this one was bound last
    unlikely,  // so its positions and seeks work as if there had been no abort
  };

  FailedBatch(Runtime& runtime, Assignment& assignment)
      : runtime_(runtime), assignment_(assignment) {}

  // Marks the uncommitted records. `is_demanded`: the abort follows a commit that a consumer
  // refused.
  void mark(std::uint64_t abort, Blame blame, bool is_demanded);
  // The consumer is being bound to a producer, whose last abort() it may have missed.
  void note_binding(std::uint64_t last_abort);
  void note_begin();
  void note_seek(const TopicPartition& id);
  // The whole consumer has been rewound.
  void clear();

  [[nodiscard]] bool is_pending() const { return mark_.has_value(); }
  // The position to report for an assigned partition, if the next poll will rewind it.
  [[nodiscard]] std::optional<Checkpoint::Position> resume_position(const TopicPartition& id) const;
  // Rewinds the marked records, with a warning. A seek since the abort stands.
  void rewind();
  // Gives the marked records to a committing transaction, or rewinds them. `first_output` is the
  // event of its first record, or 0. Fails if the commit could skip or duplicate records.
  Failure settle(std::uint64_t first_output, std::uint64_t output_count);

 private:
  struct Mark {
    std::set<TopicPartition> sought;
    Blame blame = Blame::certain;
    bool may_be_held = false;       // by the application
    bool may_be_collected = false;  // the abort may be that of a scope guard
    bool has_transaction = false;   // one has begun since
  };

  bool has_collected_copies(std::uint64_t output_count);
  void warn_of_claim();
  void keep_seek(Assignment::Partition& partition);

  Runtime& runtime_;
  Assignment& assignment_;
  std::optional<Mark> mark_;
  std::uint64_t marked_abort_ = 0;
  std::uint64_t missed_abort_ = 0;
  std::uint64_t stale_output_before_ = 0;  // earlier output may be for records that were rewound
  std::uint64_t delivered_before_ = 0;     // the last commit or rewind
  double fan_out_max_ = 1;  // output records for each polled one, in earlier transactions
  bool may_hold_copies_ = false;
  bool has_refused_ = false;  // the last transaction with output, for that reason
};

}  // namespace fencepost::client

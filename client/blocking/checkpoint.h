// The resume position of one assigned partition, which is where an abort goes back to: the lowest
// offset that the application has polled or sought since its last commit. A consumer shares it with
// the producers that commit its offsets, so it has a lock of its own.
#pragma once

#include <cstdint>
#include <limits>
#include <mutex>
#include <optional>

#include "protocol/base/time.h"

namespace fencepost::client {

// An event is a Host::event_number().
class Checkpoint {
 public:
  static constexpr std::int64_t nowhere = std::numeric_limits<std::int64_t>::min();

  struct Position {
    std::int64_t offset = nowhere;  // or earliest_timestamp or latest_timestamp, of a seek
    std::int32_t leader_epoch = -1;
  };
  // Consecutive records of one poll.
  struct Delivery {
    std::int64_t first = 0;
    std::int64_t end = 0;
    std::uint64_t poll = 0;  // an event
  };
  // The records that the application has got since the resume position was set.
  struct Work {
    Position resume;
    std::int64_t end = resume.offset;  // after the last, unless a seek has handed that back
    // The records before it are stored, void, or in a commit. A commit counts from its call,
    // because its response may come after a seek back.
    std::int64_t finished_end = std::numeric_limits<std::int64_t>::max();
    std::uint64_t first_poll = 0;  // an event; 0 if no record is uncommitted
    bool is_handed_back = false;   // a seek has set the end
    bool has_polled = false;       // since the last commit, even if an abort has voided the records
    bool is_in_doubt = false;      // a loop that was left early has set the end, at some time

    [[nodiscard]] bool is_uncommitted() const { return first_poll != 0; }
  };
  struct State {
    Work work;
    std::optional<std::int64_t> staged = {};
    bool is_claimed = false;   // since the last commit
    bool was_claimed = false;  // ever
    Instant advanced_at{};     // when the consumer last worked on what is committed now
  };

  // The consumer's calls.

  // Takes the lookup after an assignment or a rewind. Returns where to read, which may be nowhere.
  Position start_from(Position found);
  // The position was set by auto.offset.reset, or after a truncation. `skips`: the reset has passed
  // over the records before it.
  void note_reset(std::int64_t offset, bool skips = false);
  // The application has read the group's offset, and may seek there.
  void note_shown(Position shown);
  // The committed offset or a later start, if a seek to this one goes behind it without a replay.
  [[nodiscard]] std::optional<std::int64_t> passed_commit(std::int64_t target) const;
  void note_seek(std::int64_t target, bool is_replay);
  // A seek to an end of the log has found its offset.
  void note_found(std::int64_t offset);
  // The position may have passed markers and aborted records.
  void note_position(Position position, Instant now);
  void note_delivery(Delivery delivery, std::int32_t leader_epoch, Instant now);
  void note_finished(std::int64_t offset);
  // The first of these records that is not committed, stored, handed back or rewound.
  [[nodiscard]] std::optional<std::int64_t> first_unfinished(Delivery delivery) const;
  // The records from this offset on come again, because a loop has not finished them.
  void note_unfinished(std::int64_t offset);
  // Drops the uncommitted records. Returns where to read, or nowhere if the group must be asked.
  // Without a generation, another consumer may commit, so the next transaction checks the group.
  Position rewind(bool has_generation);
  // The group's offset, if it lies before the resume position with no record in between.
  [[nodiscard]] std::optional<std::int64_t> lagging_group_offset() const;

  // A transaction's calls.

  // A transaction is for the uncommitted records, so rewind() no longer undoes their seek.
  void claim();
  // Whether the position rests on an offset that may be older than this fence.
  [[nodiscard]] bool needs_check(std::uint64_t fence) const;
  // Takes the offset that was true at this event. If it returns false, only a rewind allows a
  // commit.
  bool check(Position actual, std::uint64_t event);
  // As passed_commit(), for the seeks since the last commit.
  [[nodiscard]] std::optional<std::int64_t> passed_commit() const;
  // The offset may commit, until it is replaced by nothing or note_commit() is called.
  void stage(std::optional<std::int64_t> offset);
  void note_abort();
  // A commit outside a transaction has no fence.
  void note_commit(Position position, std::optional<std::uint64_t> fence = {});

  [[nodiscard]] State state() const;

 private:
  struct GroupOffset {
    Position position;        // the offset is -1 if the group has none
    std::uint64_t event = 0;  // it was true after this; 0 if a deposed coordinator may have told it
    bool follows_unknown_commit = false;
    bool is_of_assignment = false;  // no later reading has replaced the first one
  };
  struct Origin {
    Position resume;
    bool is_sought = false;
  };
  enum class Outcome { open, aborted, refuted };

  void apply(std::int64_t target);
  // Whether the target is the group's offset, or where the unclaimed seeks began.
  [[nodiscard]] bool is_way_back(std::int64_t target) const;
  [[nodiscard]] std::optional<std::int64_t> commit_after(std::int64_t offset) const;
  [[nodiscard]] std::int64_t group_offset() const { return group_ ? group_->position.offset : -1; }
  void pass_gap(Position position);
  void follow_group();
  Position resume();

  mutable std::mutex mutex_;
  State state_;
  Work& work_ = state_.work;
  std::optional<GroupOffset> group_;  // as it was last read or committed
  std::optional<GroupOffset> shown_;
  std::int64_t skipped_end_ = -1;       // a seek or a reset has passed over the records before it
  std::optional<std::int64_t> seek_;    // its target, until a record is delivered from there
  std::optional<std::int64_t> replay_;  // the lowest since the last commit
  std::optional<Origin> origin_;        // of the seeks that no transaction has claimed
  bool is_sought_ = false;              // the resume position does not rest on the group's offset
  Outcome outcome_ = Outcome::open;     // until the next commit or rewind
  Instant worked_at_{};
};

}  // namespace fencepost::client

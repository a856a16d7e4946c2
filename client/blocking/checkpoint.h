// The resume position of one assigned partition, which is where an abort goes back to. An
// assignment sets it and each commit advances it; client/TRANSACTIONS.md has the rule for seeks. A
// consumer shares it with the producers that commit its offsets, so it has a lock of its own.
#pragma once

#include <cstdint>
#include <limits>
#include <mutex>
#include <optional>
#include <vector>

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
  struct Seek {
    std::int64_t target = 0;
    std::int64_t origin = nowhere;  // the position before it
    std::uint64_t event = 0;
    std::uint64_t next_poll = std::numeric_limits<std::uint64_t>::max();  // an event
  };
  // The records that the application has got since the resume position was set.
  struct Work {
    Position resume;
    std::int64_t end = resume.offset;  // after the last, unless a seek has handed that back
    std::int64_t stored_end = end;     // by store_offset()
    std::uint64_t first_poll = 0;      // an event; 0 if no record is uncommitted
    bool is_handed_back = false;       // a seek has set the end
    Position lookup = {};              // the lowest, if the work itself began at a seek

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
  // The position was set by auto.offset.reset, or after a truncation.
  void note_reset(std::int64_t offset);
  // The application has read the group's offset, and may seek there.
  void note_shown(Position shown);
  void note_seek(Seek seek);
  // Call it at least for the first poll after a seek.
  void note_poll(std::uint64_t event);
  // A seek to an end of the log has found its offset.
  void note_found(std::int64_t offset);
  // The position may have passed markers and aborted records.
  void note_position(Position position, Instant now);
  void note_delivery(Position first, std::int64_t end, std::uint64_t poll, Instant now);
  void note_stored(std::int64_t offset);
  // Drops the uncommitted records. Returns where to read, or nowhere if the group must be asked.
  Position rewind(std::uint64_t last_poll);
  // Another consumer may have committed, so the next transaction checks the group's offset.
  void distrust_group_offset();
  // The group's offset, if it lies before the resume position with no record in between.
  [[nodiscard]] std::optional<std::int64_t> lagging_group_offset() const;

  // A transaction's calls.

  // The transaction that began at this event is for the uncommitted records.
  void claim(std::uint64_t begin, std::uint64_t first_output, std::uint64_t last_poll);
  // Whether the position rests on an offset that may be older than this fence.
  [[nodiscard]] bool needs_check(std::uint64_t fence) const;
  // Takes the offset that was true at this event. If it returns false, only a rewind allows a
  // commit.
  bool check(Position actual, std::uint64_t event);
  // The offset may commit, until it is replaced by nothing or note_commit() is called.
  void stage(std::optional<std::int64_t> offset);
  void note_abort();
  // A commit outside a transaction has no fence.
  void note_commit(Position position, std::optional<std::uint64_t> fence = {});

  // Whether records are uncommitted, apart from those of a finished warm-up.
  [[nodiscard]] bool awaits_commit() const;
  [[nodiscard]] State state() const;

 private:
  struct GroupOffset {
    Position position;        // the offset is -1 if the group has none
    std::uint64_t event = 0;  // it was true after this; 0 if a deposed coordinator may have told it
    bool follows_unknown_commit = false;
    bool is_of_assignment = false;  // no later reading has replaced the first one
  };
  // A seek has led away from this work. That of the first detour rests on the group's offset.
  struct Detour {
    Work left;
    std::int64_t origin = nowhere;
    bool is_claimed = false;
  };
  enum class Outcome { open, aborted, refuted };

  void apply(const Seek& seek);
  void begin_detour(std::int64_t origin);
  // The index of the detour that a seek to this target would end.
  [[nodiscard]] std::optional<std::size_t> detour_from(std::int64_t target) const;
  void finish_detour();
  void pass_gap(Position position);
  void follow_group();
  Position resume();

  mutable std::mutex mutex_;
  State state_;
  Work& work_ = state_.work;
  std::optional<GroupOffset> group_;  // as it was last read or committed
  std::optional<GroupOffset> shown_;
  std::optional<Seek> seek_;  // until a record is delivered from there
  std::vector<Detour> detours_;
  std::optional<Seek> way_back_;     // it ends a warm-up, unless a transaction is for those records
  Outcome outcome_ = Outcome::open;  // until the next commit or rewind
  Instant worked_at_{};
};

}  // namespace fencepost::client
